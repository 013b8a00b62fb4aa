//go:build unix

package conformance

import (
	"encoding/json"
	"fmt"
	"io"
	"path/filepath"
	"slices"
	"sync"

	"github.com/posnet/posnet/hack/testing/process"
)

// driver is the process through which the suite calls a library.
type driver struct {
	input io.Writer
	ended chan struct{}
	last  report // for the operations that have no answer when the process has ended

	mu      sync.Mutex
	replies []chan report // by ID, from 1
}

func (c *caller) startDriver() *driver {
	s := c.scene
	argument, err := json.Marshal(c.settings)
	s.must(err)

	cmd := process.Command(c.ctx, slices.Concat(c.client.command, []string{string(argument)})...)
	// Python compiles its modules once for all drivers, and outside the checkout.
	cmd.Env = append(cmd.Env, "PYTHONDONTWRITEBYTECODE=", "PYTHONPYCACHEPREFIX="+filepath.Join(shared.dir, "bytecode"))
	cmd.Env = append(cmd.Env, c.environment()...)
	cmd.Stderr = &c.stderr
	input, err := cmd.StdinPipe()
	s.must(err)
	output, err := cmd.StdoutPipe()
	s.must(err)
	s.must(cmd.Start())

	d := &driver{input: input, ended: make(chan struct{}), last: report{Result: killed}}
	c.running.Go(func() {
		defer close(d.ended)
		readErr := d.read(output)
		wasKilled := c.ctx.Err() != nil
		c.cancel()
		exitErr := cmd.Wait()
		if !wasKilled {
			d.last = report{Result: crashed, Message: fmt.Sprintf("%v, %v: %s", readErr, exitErr, &c.stderr)}
		}
	})
	return d
}

// read distributes the answers until the output ends.
func (d *driver) read(output io.Reader) error {
	lines := json.NewDecoder(output)
	for {
		var r report
		if err := lines.Decode(&r); err != nil {
			return err
		}

		d.mu.Lock()
		replies := d.replies
		d.mu.Unlock()
		if r.ID < 1 || r.ID > len(replies) {
			return fmt.Errorf("an answer has the unknown id %d", r.ID)
		}
		replies[r.ID-1] <- r
	}
}

func (d *driver) perform(op operation) report {
	reply := make(chan report, 1)
	d.mu.Lock()
	d.replies = append(d.replies, reply)
	op.ID = len(d.replies)
	_ = json.NewEncoder(d.input).Encode(op) // fails if the process has ended, which is reported below
	d.mu.Unlock()

	select {
	case r := <-reply:
		return r
	case <-d.ended:
		return d.last
	}
}
