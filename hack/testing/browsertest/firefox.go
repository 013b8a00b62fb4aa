//go:build unix

package browsertest

import (
	"bufio"
	"cmp"
	"context"
	"encoding/json"
	"fmt"
	"io"
	"net"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/posnet/posnet/hack/testing/process"
	"github.com/posnet/posnet/hack/testing/require"
)

// firefoxSettings keep Firefox on loopback: it sends all else to a proxy at a port of the test on which nothing listens.
const firefoxSettings = `
user_pref("marionette.port", %d);
user_pref("network.proxy.type", 1);
user_pref("network.proxy.socks", "127.0.0.1");
user_pref("network.proxy.socks_port", %d);
user_pref("network.proxy.socks5_remote_dns", true);
user_pref("network.proxy.failover_direct", false);
user_pref("network.proxy.allow_bypass", false);
user_pref("network.connectivity-service.enabled", false);
`

// Firefox is a headless Firefox that is driven through Marionette, its own protocol. Elements are named by CSS selectors,
// and each method waits for its element.
type Firefox struct {
	t       *testing.T
	conn    net.Conn
	answers *bufio.Reader
}

// OpenFirefox starts the program that FIREFOX names, or firefox-esr. Without one the test is skipped, except in CI.
func OpenFirefox(t *testing.T) *Firefox {
	t.Helper()
	program := cmp.Or(os.Getenv("FIREFOX"), "firefox-esr")
	if _, err := exec.LookPath(program); err != nil {
		require.Missing(t, "this test needs Firefox (on Debian: apt-get install firefox-esr)")
	}

	port := process.Ports(t, 2)
	startFirefox(t, program, fmt.Sprintf(firefoxSettings, port, port+1))
	f := &Firefox{t: t}
	require.NoError(t, process.Poll(t.Context(), actionTimeout, func(ctx context.Context) (err error) {
		f.conn, err = new(net.Dialer).DialContext(ctx, "tcp", process.Loopback(port))
		return err
	}))
	t.Cleanup(func() { _ = f.conn.Close() })

	f.answers = bufio.NewReader(f.conn)
	f.receive() // the greeting
	f.call("WebDriver:NewSession", map[string]any{"timeouts": map[string]any{"implicit": (actionTimeout / 2).Milliseconds()}})
	return f
}

func startFirefox(t *testing.T, program, settings string) {
	t.Helper()
	profile, err := os.MkdirTemp("", "posnet-firefox") // not t.TempDir, which fails if a late child process writes into it
	require.NoError(t, err)
	t.Cleanup(func() { _ = os.RemoveAll(profile) })
	require.NoError(t, os.WriteFile(filepath.Join(profile, "user.js"), []byte(settings), 0o600))

	cmd := exec.CommandContext(t.Context(), program, "--headless", "--marionette", "--no-remote", "--profile", profile)
	cmd.Env = append(os.Environ(), "HOME="+profile)
	require.NoError(t, cmd.Start())
	t.Cleanup(func() { _ = cmd.Wait() }) // the end of the context has killed it
}

// Visit loads a URL.
func (f *Firefox) Visit(url string) {
	f.t.Helper()
	f.call("WebDriver:Navigate", map[string]any{"url": url})
}

// Click clicks an element.
func (f *Firefox) Click(selector string) {
	f.t.Helper()
	f.call("WebDriver:ElementClick", map[string]any{"id": f.find(selector)})
}

// Fill types into a field. A field for a file takes its path.
func (f *Firefox) Fill(selector, text string) {
	f.t.Helper()
	f.call("WebDriver:ElementSendKeys", map[string]any{"id": f.find(selector), "text": text})
}

// find returns the reference of an element, which is the one value of an object.
func (f *Firefox) find(selector string) string {
	f.t.Helper()
	var found struct{ Value map[string]string }
	answer := f.call("WebDriver:FindElement", map[string]any{"using": "css selector", "value": selector})
	require.NoError(f.t, json.Unmarshal(answer, &found))
	for _, reference := range found.Value {
		return reference
	}
	return ""
}

// call sends a command, and returns its result. Every message is JSON after its length and a colon.
func (f *Firefox) call(command string, parameters map[string]any) json.RawMessage {
	f.t.Helper()
	message, err := json.Marshal([]any{0, 1, command, parameters})
	require.NoError(f.t, err)
	_, err = fmt.Fprintf(f.conn, "%d:%s", len(message), message)
	require.NoError(f.t, err)

	var answer [4]json.RawMessage // type, ID, error, result
	require.NoError(f.t, json.Unmarshal(f.receive(), &answer))
	if failure := string(answer[2]); strings.HasPrefix(failure, "{") {
		f.t.Fatalf("%s %v: %s", command, parameters, failure)
	}
	return answer[3]
}

func (f *Firefox) receive() []byte {
	f.t.Helper()
	require.NoError(f.t, f.conn.SetReadDeadline(time.Now().Add(actionTimeout)))
	var length int
	_, err := fmt.Fscanf(f.answers, "%d:", &length)
	require.NoError(f.t, err)

	message := make([]byte, length)
	_, err = io.ReadFull(f.answers, message)
	require.NoError(f.t, err)
	return message
}
