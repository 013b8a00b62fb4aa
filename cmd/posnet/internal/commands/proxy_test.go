package commands_test

import (
	"context"
	"encoding/base64"
	"encoding/binary"
	"encoding/pem"
	"io"
	"net"
	"net/http"
	"net/http/httptest"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"

	"golang.org/x/net/dns/dnsmessage"

	"github.com/posnet/posnet/hack/testing/clitest"
	"github.com/posnet/posnet/hack/testing/httpapitest"
	"github.com/posnet/posnet/hack/testing/require"
	"github.com/posnet/posnet/node/httpapi"
)

const (
	// allNamesAreLocal is an environment variable with which the program resolves every name to 127.0.0.1. The tests
	// need names, because net/http uses no proxy for a loopback address.
	allNamesAreLocal = "POSNET_TEST_LOCAL_NAMES"

	nodeHost = "web-0.web-p2p.shop.svc.cluster.local."
	inPod    = "KUBERNETES_SERVICE_HOST=127.0.0.1"
)

func TestAPodUsesTheProxyForBucketsAndReceiversButNotForItsNodes(t *testing.T) {
	t.Parallel()
	for name, secure := range map[string]bool{"HTTP": false, "TLS and a token": true} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			env, payment := serveAsPod(t, secure)
			env = append(env, inPod, "AWS_ENDPOINT_URL=https://bucket.example", "AWS_REGION=us-east-1",
				"AWS_ACCESS_KEY_ID=id", "AWS_SECRET_ACCESS_KEY=secret")
			key := "whsec_" + base64.StdEncoding.EncodeToString(make([]byte, 32))
			secret := filepath.Join(writeDirectory(t, map[string]string{"secret": key}), "secret")
			follow := "follow --from 1 --asset POS --post https://erp.example --cursor-file cursor --secret-file " + secret

			for _, c := range []struct{ command, proxied, says string }{
				{command: "query status", says: "height"},
				// This node lacks the writer's routes, but only the node itself can say so.
				{command: "archive write archive --once --unencrypted", says: "this node serves no raw blocks"},
				{command: "archive write s3://books/web --once --unencrypted", proxied: "bucket.example"},
				// It has read an entry from the node before it posts.
				{command: follow, proxied: "erp.example"},
				{command: payment, says: "pending"},
			} {
				proxied, out := runBehindProxy(t, env, c.command)
				if proxied != c.proxied {
					t.Errorf("%s asked the proxy for %q, want %q:\n%s", c.command, proxied, c.proxied, out)
				}
				clitest.Shows(t, out, c.says)
			}
		})
	}
}

func TestOutsideAPodRequestsToNodesUseTheProxy(t *testing.T) {
	t.Parallel()
	env, _ := serveAsPod(t, false)
	for _, command := range []string{"query status", "archive write archive --once"} {
		if proxied, out := runBehindProxy(t, env, command); proxied != nodeHost {
			t.Errorf("%s asked the proxy for %q, want %q:\n%s", command, proxied, nodeHost, out)
		}
	}
}

// serveAsPod serves a chain with one payment. It returns the environment of a program that reaches it as nodeHost, and
// the command for another payment.
func serveAsPod(t *testing.T, secure bool) (env []string, payment string) {
	t.Helper()
	solo, _, faucet := clitest.Served(t)
	solo.Commit(solo.Transfer(1, 5))

	files := map[string]string{"genesis-hash": solo.GenesisHash().String()}
	var options httpapi.Options
	if secure {
		files["token"] = "of-the-pod"
		options = httpapi.Options{PrivateChain: true, Tokens: httpapitest.Tokens(files["token"])}
	}
	server, err := httpapi.New(solo, options)
	require.NoError(t, err)

	web := httptest.NewUnstartedServer(server.Handler())
	t.Cleanup(web.Close)
	if secure {
		web.StartTLS()
		files["ca.crt"] = string(pem.EncodeToMemory(&pem.Block{Type: "CERTIFICATE", Bytes: web.Certificate().Raw}))
		files["server-name"] = web.Certificate().DNSNames[0]
	} else {
		web.Start()
	}
	files["url"] = strings.Replace(web.URL, "127.0.0.1", nodeHost, 1)

	env = []string{"POSNET_CONNECTION_DIR=" + writeDirectory(t, files)}
	return env, "tx transfer " + solo.Spare.String() + " 5 --outbox outbox --key-file " + faucet
}

// runBehindProxy runs a command until it ends, or first asks the proxy for a host. It returns that host or "", and the
// output. Each command has its own process, because net/http reads the proxy's variables only once.
func runBehindProxy(t *testing.T, env []string, command string) (proxied, output string) {
	t.Helper()
	ctx, stop := context.WithCancel(t.Context())
	defer stop()

	hosts := make(chan string, 1)
	proxy := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		select {
		case hosts <- r.URL.Hostname():
		default:
		}
		stop()
		w.WriteHeader(http.StatusBadGateway)
	}))
	defer proxy.Close()

	program, err := os.Executable()
	require.NoError(t, err)
	cmd := exec.CommandContext(ctx, program, strings.Fields(command)...)
	cmd.Dir = t.TempDir()
	cmd.Env = append([]string{
		clitest.AsPosnet + "=1", allNamesAreLocal + "=1", "HOME=" + cmd.Dir,
		"HTTP_PROXY=" + proxy.URL, "https_proxy=" + proxy.URL, "NO_PROXY=localhost,10.0.0.0/8",
	}, env...)
	out, err := cmd.CombinedOutput()
	if cmd.ProcessState == nil {
		t.Fatal(err) // it has not started
	}

	select {
	case proxied = <-hosts:
	default:
	}
	return proxied, string(out)
}

// dialLoopbackDNS connects a resolver to a server in memory, which answers one question.
func dialLoopbackDNS(context.Context, string, string) (net.Conn, error) {
	resolver, server := net.Pipe()
	go func() {
		defer server.Close()
		_ = answerWithLoopback(server) // the lookup fails too
	}()
	return resolver, nil
}

// answerWithLoopback speaks DNS over a stream, where each message follows its length.
func answerWithLoopback(conn net.Conn) error {
	var length uint16
	if err := binary.Read(conn, binary.BigEndian, &length); err != nil {
		return err
	}
	query := make([]byte, length)
	if _, err := io.ReadFull(conn, query); err != nil {
		return err
	}
	var m dnsmessage.Message
	if err := m.Unpack(query); err != nil {
		return err
	}

	m.Response, m.Authoritative = true, true
	if q := m.Questions[0]; q.Type == dnsmessage.TypeA {
		m.Answers = []dnsmessage.Resource{{
			Header: dnsmessage.ResourceHeader{Name: q.Name, Class: q.Class},
			Body:   &dnsmessage.AResource{A: [4]byte{127, 0, 0, 1}},
		}}
	}
	answer, err := m.Pack()
	if err != nil {
		return err
	}
	_, err = conn.Write(append(binary.BigEndian.AppendUint16(nil, uint16(len(answer))), answer...))
	return err
}
