//go:build !race || full

package main

import (
	"encoding/json"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/posnet/posnet/cmd/posnet/cli"
	"github.com/posnet/posnet/cmd/posnet/internal/commands"
	"github.com/posnet/posnet/hack/testing/clitest"
	"github.com/posnet/posnet/node/httpapi/client"
	"github.com/posnet/posnet/node/invitation"
)

func TestTheDoctorKnowsANodeThatRuns(t *testing.T) {
	t.Parallel()
	dir := t.TempDir()
	d := startDevnet(t, dir, 2)
	port := func(url string) string { return url[strings.LastIndex(url, ":")+1:] }
	args := []string{"doctor", "--data-dir", filepath.Join(dir, "n0"), "--ip", "127.0.0.1", "--api-port", port(d.urls[0]),
		"--node-port", "0", "--private-port", "-1", "--peers", "127.0.0.1:" + port(d.urls[1]), "--timeout", "1m"}
	clitest.Shows(t, clitest.Must(t, commands.New(), args...), "it runs, height", "answered by the node", "found 1 other node", "devnet")

	// A machine that was invited, before its first start.
	c, err := client.New(d.urls[1], nil)
	if err != nil {
		t.Fatal(err)
	}
	defer c.Close()
	n, err := c.Node(t.Context())
	if err != nil {
		t.Fatal(err)
	}
	g, _, err := c.Genesis(t.Context())
	if err != nil {
		t.Fatal(err)
	}
	file, err := (&invitation.Invitation{Genesis: g, Peers: []string{fmt.Sprintf("/ip4/127.0.0.1/tcp/%d/p2p/%s", n.P2pPort, n.PeerID)}}).Marshal()
	invited := filepath.Join(t.TempDir(), "invitation.yaml")
	if err := errors.Join(err, os.WriteFile(invited, file, 0o600)); err != nil {
		t.Fatal(err)
	}
	clitest.Shows(t, clitest.Must(t, commands.New(), "doctor", "--invitation", invited, "--data-dir", t.TempDir(), "--ip", "127.0.0.1",
		"--api-port", "0", "--node-port", "0", "--private-port", "-1", "--timeout", "1m"), "found 1 other node", "devnet")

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
	advice := map[string]string{}
	for _, c := range report.Checks {
		advice[c.Check] = c.Do
	}
	if report.Result != "fault" || advice["genesis"] == "" {
		t.Errorf("%+v", report)
	}
}
