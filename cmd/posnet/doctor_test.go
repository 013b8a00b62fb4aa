//go:build !race || full

package main

import (
	"encoding/json"
	"errors"
	"path/filepath"
	"strings"
	"testing"

	"github.com/posnet/posnet/cmd/posnet/cli"
	"github.com/posnet/posnet/cmd/posnet/internal/commands"
	"github.com/posnet/posnet/hack/testing/clitest"
)

func TestTheDoctorKnowsANodeThatRuns(t *testing.T) {
	t.Parallel()
	dir := t.TempDir()
	d := startDevnet(t, dir, 2)
	port := func(url string) string { return url[strings.LastIndex(url, ":")+1:] }
	args := []string{"doctor", "--data-dir", filepath.Join(dir, "n0"), "--ip", "127.0.0.1", "--api-port", port(d.urls[0]),
		"--node-port", "0", "--private-port", "-1", "--peers", "127.0.0.1:" + port(d.urls[1]), "--timeout", "1m"}
	clitest.Shows(t, clitest.Must(t, commands.New(), args...), "it runs, height", "answered by the node", "found 1 other node", "devnet")

	out, err := clitest.Run(t, commands.New(), append(args, "-o", "json", "--genesis", filepath.Join(dir, "nowhere.json"))...)
	if err == nil || !strings.Contains(err.Error(), "1 fault found") {
		t.Errorf("a missing genesis: %v", err)
	}
	if exit, ok := errors.AsType[*cli.ExitError](err); !ok || exit.Code != 1 || !exit.Answered {
		t.Errorf("the report must be the only JSON document, with exit code 1: %#v", err)
	}
	var report struct {
		Result string
		Checks []struct{ Check, Result, Found, Do string }
	}
	if err := json.Unmarshal([]byte(out), &report); err != nil {
		t.Fatalf("%v:\n%s", err, out)
	}
	if last := report.Checks[len(report.Checks)-1]; report.Result != "fault" || last.Check != "genesis" || last.Do == "" {
		t.Errorf("%+v", report)
	}
}
