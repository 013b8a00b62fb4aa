//go:build unix

package process

import (
	"context"
	"errors"
	"fmt"
	"io"
	"net/http"
	"os"
	"slices"
	"strconv"
	"strings"

	"github.com/posnet/posnet/node/httpapi/api"
)

func (n *Node) logFile() string { return n.Dir + ".log" }

// Log is the output of all the node's processes so far.
func (n *Node) Log() string {
	log, _ := os.ReadFile(n.logFile()) // there is none before the first start
	return string(log)
}

// logTail is the end of the log, without the lines about requests.
func (n *Node) logTail() string {
	isRequest := func(line string) bool {
		return strings.Contains(line, "request answered") || strings.Contains(line, "request refused")
	}
	lines := slices.DeleteFunc(strings.Split(n.Log(), "\n"), isRequest)
	first := max(0, len(lines)-15)
	if panicked := slices.IndexFunc(lines, func(line string) bool { return strings.HasPrefix(line, "panic: ") }); panicked >= 0 {
		first = min(first, panicked) // the cause is at the top of the stack
	}
	return strings.Join(lines[first:], "\n")
}

// Private reads a path of the private port. Without an answer, the status is 0 and the body is the error.
func (n *Node) Private(ctx context.Context, path string) (status int, body string) {
	ctx, cancel := context.WithTimeout(ctx, Patience)
	defer cancel()
	request, err := http.NewRequestWithContext(ctx, http.MethodGet, "http://"+n.PrivateAddress()+path, nil)
	if err != nil {
		return 0, err.Error()
	}

	response, err := http.DefaultClient.Do(request)
	if err != nil {
		return 0, err.Error()
	}
	defer response.Body.Close()

	content, err := io.ReadAll(response.Body)
	if err != nil {
		return 0, err.Error()
	}
	return response.StatusCode, string(content)
}

// Metrics returns the node's metrics by name. Series that differ only in their labels are added up.
func (n *Node) Metrics(ctx context.Context) (map[string]float64, error) {
	status, body := n.Private(ctx, "/metrics")
	if status != http.StatusOK {
		return nil, fmt.Errorf("read the metrics of %s: status %d: %s", n.Name, status, body)
	}

	metrics := map[string]float64{}
	for line := range strings.Lines(body) {
		fields := strings.Fields(line)
		if len(fields) < 2 || fields[0] == "#" {
			continue
		}
		value, err := strconv.ParseFloat(fields[len(fields)-1], 64)
		if err != nil {
			return nil, fmt.Errorf("read the metrics of %s: %w", n.Name, err)
		}
		name, _, _ := strings.Cut(fields[0], "{")
		metrics[name] += value
	}
	return metrics, nil
}

// alarms never appear in the log of a node among honest validators, however they are killed. Every report of
// damage, to the database, the state or a log, has the word "damaged"; the torn tail that a kill leaves is not reported.
var alarms = []string{
	"equivocation detected", api.ReasonDoubleIdentity, api.ReasonStateDiverged, "refused by the sign-state",
	"panic", "damaged",
	"fatal error:", // of Go's runtime; without the colon it is any error that ends a node, such as a refused flag
}

// CheckIntegrity returns an error if a running node has ever panicked, diverged, called its data damaged, or seen a
// validator contradict itself.
func (n *Node) CheckIntegrity(ctx context.Context) error {
	return errors.Join(n.checkEquivocations(ctx), n.checkLog())
}

func (n *Node) checkEquivocations(ctx context.Context) error {
	const name = "posnet_consensus_equivocations_total"
	metrics, err := n.Metrics(ctx)
	if err != nil {
		return err
	}

	count, found := metrics[name]
	switch {
	case !found:
		return fmt.Errorf("%s has no metric %s", n.Name, name)
	case count > 0:
		return fmt.Errorf("%s counts %v equivocations", n.Name, count)
	}
	return nil
}

func (n *Node) checkLog() error {
	for line := range strings.Lines(n.Log()) {
		if slices.ContainsFunc(alarms, func(alarm string) bool { return strings.Contains(line, alarm) }) {
			return fmt.Errorf("%s logged %s", n.Name, line)
		}
	}
	return nil
}
