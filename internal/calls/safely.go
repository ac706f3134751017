package calls

import (
	"fmt"
	"log/slog"
	"runtime/debug"
)

// Safely runs work, and reports whether it came to its end. A panic is logged with what was being done.
func Safely(log *slog.Logger, doing string, work func()) (finished bool) {
	defer func() {
		if cause := recover(); cause != nil {
			log.Error("a panic was caught, and the bot goes on", "doing", doing, "panic", fmt.Sprint(cause), "stack", string(debug.Stack()))
		}
	}()

	work()
	return true
}
