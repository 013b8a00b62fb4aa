package machines

import (
	"context"
	"crypto/rand"
	"net/http"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"sync/atomic"
	"syscall"
	"testing"

	"github.com/posnet/posnet/node/httpapi/client"
)

// Files that posnet makes by default, relative to the directory of a machine.
const (
	AccountFile  = "posnet-data/account.pem"
	IdentityFile = "posnet-data/identity.json"
)

// TokenFile is the file that [Machine.CreateToken] writes, for --api-token-file.
const TokenFile = "tokens"

// Machine is a host that runs posnet commands and one node, with the default ports and data directory.
type Machine struct {
	*Host
	// Client reaches the node on loopback, also while the machine is disconnected.
	Client *client.Client

	program  string
	flags    []string
	node     *os.Process
	exited   chan struct{}
	stopping atomic.Bool
}

// New makes a machine with the posnet program at this path. If the test fails, it shows the end of the node's log.
func New(t *testing.T, program, name string) *Machine {
	t.Helper()
	m := &Machine{Host: NewHost(t, name), program: program}
	var err error
	m.Client, err = client.New("127.0.0.1:8050", &http.Client{Transport: &http.Transport{DialContext: m.Dial}})
	m.must(err)
	t.Cleanup(func() {
		m.Kill()
		m.Client.Close()
		if log, err := os.ReadFile(m.logFile()); err == nil && t.Failed() {
			lines := slices.DeleteFunc(strings.Split(string(log), "\n"), routine.MatchString)
			t.Logf("log of %s:\n%s", name, strings.Join(lines[max(0, len(lines)-25):], "\n"))
		}
	})
	return m
}

// routine matches the log lines that would hide the others.
var routine = regexp.MustCompile(`request (answered|refused)|block final`)

func (m *Machine) logFile() string { return filepath.Join(m.Dir, "node.log") }

func (m *Machine) must(err error) {
	m.t.Helper()
	if err != nil {
		m.t.Fatalf("on %s: %v", m.Name, err)
	}
}

// Posnet runs a command, and fails the test if it fails.
func (m *Machine) Posnet(args ...string) (stdout, stderr string) {
	m.t.Helper()
	return m.run(m.program, args...)
}

// Install replaces the posnet program with the one at this path. A running node keeps the old one until its next start.
func (m *Machine) Install(program string) { m.program = program }

// CreateToken writes a new API token to [TokenFile]. The machine's client and commands send it from then on.
func (m *Machine) CreateToken() {
	m.t.Helper()
	token := rand.Text()
	m.Write(TokenFile, token+"\n")
	m.Client.Token = token
	m.env = append(m.env, "POSNET_API_TOKEN="+token)
}

// Send runs `posnet tx` with the machine's own account, and waits until the transaction is final. It returns the
// command's standard error, which has its warnings.
func (m *Machine) Send(args ...string) (stderr string) {
	m.t.Helper()
	own := []string{"--key-file", AccountFile, "--wait", "--timeout", patience.String()}
	_, stderr = m.Posnet(slices.Concat([]string{"tx"}, args, own)...)
	return stderr
}

// Read returns a file of the machine.
func (m *Machine) Read(name string) string {
	m.t.Helper()
	content, err := os.ReadFile(filepath.Join(m.Dir, name))
	m.must(err)
	return string(content)
}

// Write puts a file on the machine.
func (m *Machine) Write(name, content string) {
	m.t.Helper()
	m.must(os.WriteFile(filepath.Join(m.Dir, name), []byte(content), 0o600))
}

// Start runs `posnet node` with these flags, or with those of its last start. The test fails if the node exits by itself.
func (m *Machine) Start(flags ...string) {
	m.t.Helper()
	if len(flags) > 0 {
		m.flags = flags
	}
	log, err := os.OpenFile(m.logFile(), os.O_CREATE|os.O_APPEND|os.O_WRONLY, 0o600)
	m.must(err)
	defer log.Close()
	c := m.command(context.Background(), m.program, append([]string{"node", "--log-format", "text"}, m.flags...)...)
	c.Stdout, c.Stderr = log, log
	m.must(m.inside(c.Start))
	m.node, m.exited = c.Process, make(chan struct{})
	m.stopping.Store(false)
	go func() {
		defer close(m.exited)
		if err := c.Wait(); !m.stopping.Load() {
			m.t.Errorf("the node of %s exited by itself: %v", m.Name, err)
		}
	}()
}

// Stop ends the node with SIGTERM.
func (m *Machine) Stop() { m.end(syscall.SIGTERM) }

// Kill ends the node with SIGKILL.
func (m *Machine) Kill() { m.end(syscall.SIGKILL) }

func (m *Machine) end(signal os.Signal) {
	if m.node == nil {
		return
	}
	m.stopping.Store(true)
	_ = m.node.Signal(signal) // it may have exited
	<-m.exited
	m.node = nil
}
