package bot

import (
	"context"
	"time"
)

// kill ends the server without letting anything finish: what it was doing is
// cancelled, nothing more is written.
func kill(r *rig) {
	EnvOf(r.server).Loops.Cancel()
	ctx, cancel := context.WithTimeout(context.Background(), time.Millisecond)
	defer cancel()
	_ = r.server.Stop(ctx)
}
