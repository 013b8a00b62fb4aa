package fakecluster

import (
	"bytes"
	"encoding/json"
	"log/slog"
	"slices"
	"strings"
	"testing"

	"github.com/posnet/posnet/controllers"
	"github.com/posnet/posnet/pkg/telemetry"
)

// OperatorLog collects what an operator writes through the real pipeline.
type OperatorLog struct {
	t      *testing.T
	Output bytes.Buffer
}

// LoggedNetwork returns a network that is Ready, with its operator and the log so far.
func LoggedNetwork(t *testing.T, spec string) (*Cluster, *controllers.Reconciler, *OperatorLog) {
	t.Helper()
	w, log := New(t, spec), &OperatorLog{t: t}
	r := w.Operator()
	r.Log = log.logger()
	w.UntilReady(r)
	w.Rounds(r, 2)
	return w, r, log
}

// Take returns the lines since the last call, each as its level, reason, pod and message.
func (l *OperatorLog) Take() (lines []string) {
	l.t.Helper()
	for text := range bytes.Lines(l.Output.Bytes()) {
		var line struct{ Status, Reason, Pod, Message, Namespace, Name string }
		if err := json.Unmarshal(text, &line); err != nil {
			l.t.Fatalf("%v: %s", err, text)
		}
		if line.Namespace != Namespace || line.Name != Name || line.Reason == "" {
			l.t.Errorf("want the namespace, the name and a reason in %s", text)
		}
		lines = append(lines, strings.TrimSpace(line.Status+" "+line.Reason+" "+line.Pod)+": "+line.Message)
	}
	l.Output.Reset()
	return lines
}

// WantInOrder takes the lines, and requires some with these texts.
func (l *OperatorLog) WantInOrder(texts ...string) {
	l.t.Helper()
	all := l.Take()
	rest := all
	for _, text := range texts {
		i := slices.IndexFunc(rest, func(line string) bool { return strings.Contains(line, text) })
		if i < 0 {
			l.t.Fatalf("want %q, after the earlier texts, in:\n%s", text, strings.Join(all, "\n"))
		}
		rest = rest[i+1:]
	}
}

// WantNo requires that no line since the last call of take has a text.
func (l *OperatorLog) WantNo(text string) {
	l.t.Helper()
	if strings.Contains(l.Output.String(), text) {
		l.t.Errorf("want no %q in:\n%s", text, &l.Output)
	}
}

func (l *OperatorLog) logger() *slog.Logger {
	return telemetry.NewLogging(telemetry.LogOptions{Output: &l.Output}).Logger
}
