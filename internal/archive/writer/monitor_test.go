package writer

import (
	"sync/atomic"
	"testing"
	"time"
)

// lastResult is a [Monitor].
type lastResult struct{ failed atomic.Bool }

func (r *lastResult) Failed(error) { r.failed.Store(true) }
func (r *lastResult) Succeeded()   { r.failed.Store(false) }

func TestTheMonitorLearnsOfAnOutageAndOfItsEnd(t *testing.T) {
	t.Parallel()
	h := grown(t, 12)
	for name, setDown := range map[string]func(*world, bool){
		"the bucket": func(w *world, down bool) { w.bucket.set(down, nil) },
		"the nodes":  func(w *world, down bool) { w.setAll(func(b *behaviour) { b.down = down }) },
	} {
		inWorld(t, h, 6, 2, func(w *world) {
			monitor := &lastResult{}
			w.cfg.Monitor = monitor
			w.start()
			w.pass(time.Second / 2)

			for _, down := range []bool{true, false} {
				setDown(w, down)
				w.pass(2 * time.Minute)
				if monitor.failed.Load() != down {
					w.t.Errorf("with %s down: %t; the monitor has the opposite", name, down)
				}
			}
		})
	}
}
