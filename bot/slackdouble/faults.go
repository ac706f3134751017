package slackdouble

import (
	"math"
	"net/http"
	"strconv"
	"strings"
	"time"
)

// Fault makes the next calls of a method fail. Exactly one of the ways should be
// set; Accept combines with Status, Hang or Cut: the call takes effect first.
type Fault struct {
	Method string
	// Blocks limits the fault to calls whose blocks contain this text, such as a block's type.
	Blocks string
	// Times is how many calls fail; 1 if zero, and all of them if it is [Always].
	Times int
	// RetryAfter answers 429.
	RetryAfter time.Duration
	// Status answers with a status and an HTML body.
	Status int
	// Word answers ok:false with this error.
	Word string
	// Hang gives no answer until the client hangs up.
	Hang bool
	// Cut breaks the connection.
	Cut bool
	// Accept lets the call take effect before the answer is lost.
	Accept bool
}

// Always is the Times of a fault that never ends.
const Always = math.MaxInt

type fault struct {
	Fault
	left int
}

// Inject adds a fault; faults of a method are used up in order.
func (d *Double) Inject(f Fault) {
	d.mu.Lock()
	defer d.mu.Unlock()
	d.faults = append(d.faults, &fault{Fault: f, left: max(f.Times, 1)})
}

// UnusedFaults names the methods whose faults were never met, so that a test can
// see that it tested something.
func (d *Double) UnusedFaults() []string {
	d.mu.Lock()
	defer d.mu.Unlock()
	var out []string
	for _, f := range d.faults {
		isMet := f.left == 0 || (f.Times == Always && f.left < Always)
		if !isMet {
			out = append(out, f.Method)
		}
	}
	return out
}

func (d *Double) takeFault(c *call) *fault {
	for _, f := range d.faults {
		if f.Method == c.method && f.left > 0 && strings.Contains(c.args["blocks"], f.Blocks) {
			f.left--
			return f
		}
	}
	return nil
}

// before answers instead of the method, unless the call is to take effect. It
// then lets go of d.mu.
func (f *fault) before(d *Double, c *call, w http.ResponseWriter, r *http.Request) bool {
	if f.Accept {
		return false
	}
	switch {
	case f.RetryAfter > 0:
		d.paused[c.limit()] = d.opts.Now().Add(f.RetryAfter)
		d.note(Entry{Kind: Called, Detail: c.method + " 429"})
	case f.Word != "":
		d.note(Entry{Kind: Called, Detail: c.method + " " + f.Word})
	default:
		d.note(Entry{Kind: Called, Detail: c.method + " fault"})
	}
	d.mu.Unlock()
	switch {
	case f.RetryAfter > 0:
		w.Header().Set("Retry-After", strconv.Itoa(int(f.RetryAfter.Seconds())))
		writeJSON(w, http.StatusTooManyRequests, fail("ratelimited"))
	case f.Word != "":
		writeJSON(w, http.StatusOK, fail(f.Word))
	default:
		f.after(w, r)
	}
	return true
}

// after loses the answer.
func (f *fault) after(w http.ResponseWriter, r *http.Request) bool {
	switch {
	case f.Hang:
		<-r.Context().Done()
	case f.Cut:
		panic(http.ErrAbortHandler)
	case f.Status != 0:
		w.Header().Set("Content-Type", "text/html")
		w.WriteHeader(f.Status)
		_, _ = w.Write([]byte("<html><body>Server Error</body></html>"))
	default:
		return false
	}
	return true
}
