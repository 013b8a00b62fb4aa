package plugin

import (
	"bytes"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"slices"
	"sync"
	"time"

	"github.com/spf13/cobra"

	"github.com/posnet/posnet/cmd/posnet/cli"
	"github.com/posnet/posnet/pkg/pause"
)

// podLog buffers the output of kubectl logs for one pod.
type podLog struct {
	pod        string
	partial    []byte
	seen, last time.Time // of the newest line: before this call of kubectl, and overall
	mu         sync.Mutex
	lines      []logLine
}

func (p *podLog) Write(b []byte) (int, error) {
	p.mu.Lock()
	defer p.mu.Unlock()
	lines := bytes.Split(slices.Concat(p.partial, b), []byte("\n"))
	p.partial = lines[len(lines)-1]
	for _, line := range lines[:len(lines)-1] {
		stamp, text, _ := bytes.Cut(line, []byte(" "))
		// --since-time is rounded down to seconds, so a new call repeats lines.
		if at, err := time.Parse(time.RFC3339Nano, string(stamp)); err == nil && at.After(p.seen) {
			p.lines, p.last = append(p.lines, logLine{at, p.pod, string(text)}), at
			if json.Valid(text) {
				p.lines[len(p.lines)-1].Log = json.RawMessage(text)
			}
		}
	}
	return len(b), nil
}

// read calls kubectl logs, and continues after the last line if there is one.
func (p *podLog) read(ctx context.Context, c *cluster, tail int, follow bool) error {
	from := fmt.Sprint("--tail=", tail)
	p.seen = p.last
	p.partial = nil
	if !p.seen.IsZero() {
		from = "--since-time=" + p.seen.Format(time.RFC3339)
	}

	args := append(changed(&c.flags), "logs", p.pod, "--container=node", "--timestamps", from, fmt.Sprint("--follow=", follow))
	if follow {
		return c.run(ctx, p, args)
	}
	return c.runBounded(ctx, p, args)
}

func newLogs(c *cluster) *cobra.Command {
	cmd := &cobra.Command{
		Use: "logs [NETWORK | POD]", Short: "Show the logs of all nodes, merged by time",
		Long: `Show the logs of all nodes, merged by time. A terminal gets time, pod, level, message and attributes.
A pipe gets the pod's name and the node's JSON. With -o json each line is one JSON object.`,
		Example: "  kubectl posnet logs -f", Args: cobra.MaximumNArgs(1),
	}
	follow := cmd.Flags().BoolP("follow", "f", false, "stream new lines until Ctrl-C, and reconnect to pods that restart")
	tail := cmd.Flags().Int("tail", 20, "number of recent lines from each pod; -1 for all")
	cmd.RunE = func(cmd *cobra.Command, args []string) error {
		n, pod, err := c.find(cmd.Context(), args)
		if err != nil {
			return err
		}
		if len(n.Status.Validators) == 0 || n.Status.Reason == reasonStopped {
			return errors.New("the network has no pods; see " + c.hint(append([]string{"status"}, args...)...))
		}

		var logs []*podLog
		for _, v := range n.Status.Validators {
			if pod == "" || pod == v.Pod {
				logs = append(logs, &podLog{pod: v.Pod})
			}
		}

		ctx := cmd.Context()
		err = c.showRecent(ctx, cmd.OutOrStdout(), logs, *tail)
		if !*follow {
			return err
		}
		if err != nil && ctx.Err() == nil {
			cli.Warn(cmd, "retrying: "+err.Error())
		}
		c.follow(ctx, cmd.OutOrStdout(), logs, *tail)
		return nil
	}
	return cmd
}

// showRecent writes the last lines of all pods that answer, and returns the errors of the others.
func (c *cluster) showRecent(ctx context.Context, w io.Writer, logs []*podLog, tail int) error {
	var readers sync.WaitGroup
	failed := make([]error, len(logs))
	for i, p := range logs {
		readers.Go(func() { failed[i] = p.read(ctx, c, tail, false) })
	}
	readers.Wait()

	c.merge(w, logs)
	return errors.Join(failed...)
}

// follow writes new lines until ctx ends.
func (c *cluster) follow(ctx context.Context, w io.Writer, logs []*podLog, tail int) {
	var readers sync.WaitGroup
	for _, p := range logs {
		readers.Go(func() {
			for {
				_ = p.read(ctx, c, tail, true) // fails while the pod is replaced
				if !pause.For(ctx, 2*time.Second) {
					return
				}
			}
		})
	}

	for again := true; again; {
		again = pause.For(ctx, 250*time.Millisecond) // lines that arrive within this time are sorted
		c.merge(w, logs)
	}
	readers.Wait()
}

// merge empties the buffers into w, in order of time.
func (c *cluster) merge(w io.Writer, logs []*podLog) {
	var lines []logLine
	for _, p := range logs {
		p.mu.Lock()
		lines, p.lines = append(lines, p.lines...), nil
		p.mu.Unlock()
	}
	slices.SortStableFunc(lines, func(a, b logLine) int { return a.Time.Compare(b.Time) })

	format := logLine.asLogged
	if c.output == "json" {
		format = logLine.asJSON
	} else if c.atTerminal {
		format = logLine.asText
	}
	for _, l := range lines {
		fmt.Fprintln(w, format(l))
	}
}
