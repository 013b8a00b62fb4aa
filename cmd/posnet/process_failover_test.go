package main

import (
	"cmp"
	"context"
	"encoding/json"
	"flag"
	"fmt"
	"io"
	"maps"
	"net"
	"net/http"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"github.com/posnet/posnet/hack/testing/process"
	"github.com/posnet/posnet/hack/testing/require"
	"github.com/posnet/posnet/node/httpapi/api"
)

var failoverClient = flag.String("failover-client", "", "the posnet that pays and follows, such as a released one")

// Each test logs how long the clients take, counted from the first failure of /readyz.
func TestProcessClientsLeaveAPodWhoseDiskFails(t *testing.T) {
	t.Parallel()
	if testing.Short() {
		t.Skip("fills and freezes real disks: run make process-test as root")
	}

	t.Run("full", func(t *testing.T) {
		t.Parallel()
		f := newFailover(t)
		free := fill(t, f.disk)
		f.awaitClients("DiskFull")
		f.awaitBehind(true)
		free()
		f.awaitReadiness(`"ok"`)
		f.awaitBehind(false)
	})
	t.Run("hanging", func(t *testing.T) {
		t.Parallel()
		f := newFailover(t)
		thaw := freeze(t, f.disk)
		f.awaitClients("LoopStuck")
		f.awaitBehind(true) // although its loop reads no claim
		f.Until(patience, "its log and its status report it", func(ctx context.Context) error {
			s, err := f.pod.Client.Status(ctx)
			if err == nil && (s.FaultTolerant || !strings.Contains(f.pod.Log(), "LoopStuck")) {
				return fmt.Errorf("fault tolerant: %v, warnings: %v", s.FaultTolerant, s.Warnings)
			}
			return err
		})
		thaw()
		f.awaitReadiness(`"ok"`)
		f.awaitBehind(false)
	})
}

// failover is four validators, with a stream and a follower that a Service has connected to the one that will fail.
type failover struct {
	*processNet
	pod      *process.Node
	disk     string                       // of pod
	service  string                       // its URL
	endpoint atomic.Pointer[process.Node] // where the Service sends new connections

	stream, follower lockedBuffer
}

func newFailover(t *testing.T) *failover {
	t.Helper()
	dir := filepath.Join(t.TempDir(), "net")
	f := &failover{disk: mountSmallDisk(t, filepath.Join(dir, "n3"))}
	f.processNet = newProcessNet(t, dir, 4)
	f.pod = f.Nodes[3]
	for _, p := range f.Nodes {
		f.above(p, 2, patience)
	}
	f.endpoint.Store(f.pod)
	f.startService()

	go f.readStream(t.Context())
	f.startClient(&f.follower, "follow", "--accounts", f.payee().String(), "--from", "1", "-o", "json")
	f.awaitPayment("before-the-failure", f.pay("before-the-failure"))
	return f
}

// awaitClients pays through the failed pod, and takes it out of the Service as Kubernetes does.
func (f *failover) awaitClients(reason string) {
	const threeProbes = 3 * time.Second
	failedAt := time.Now()
	payer := f.pay("after-the-failure")

	f.awaitReadiness(reason)
	f.t.Logf("/readyz fails %.1f s after the disk, and the pod leaves the Service %s later",
		time.Since(failedAt).Seconds(), threeProbes)
	time.AfterFunc(threeProbes, func() { f.endpoint.Store(f.Nodes[0]) })

	took := f.awaitPayment("after-the-failure", payer)
	for _, name := range slices.Sorted(maps.Keys(took)) {
		f.t.Logf("the %s has the payment %.1f s after /readyz failed", name, took[name].Seconds())
	}
}

func (f *failover) awaitReadiness(text string) {
	f.Until(patience, "/readyz says "+text, func(ctx context.Context) error {
		if _, body := f.pod.Private(ctx, "/readyz"); !strings.Contains(body, text) {
			return fmt.Errorf("it says %s", body)
		}
		return nil
	})
}

// awaitBehind waits until the status, its header and the lag metric of the pod agree on whether it is behind.
func (f *failover) awaitBehind(want bool) {
	f.Until(patience, fmt.Sprintf("the pod is behind: %t", want), func(ctx context.Context) error {
		request, err := http.NewRequestWithContext(ctx, http.MethodGet, "http://"+f.pod.Address()+"/api/v1/status", http.NoBody)
		require.NoError(f.t, err)
		response, err := http.DefaultClient.Do(request)
		if err != nil {
			return err
		}
		defer response.Body.Close()
		var status api.Status
		if err := json.NewDecoder(response.Body).Decode(&status); err != nil {
			return err
		}

		_, metrics := f.pod.Private(ctx, "/metrics")
		hasLag := regexp.MustCompile(`(?m)^posnet_catchup_lag_blocks [1-9]`).MatchString(metrics)
		isSynced := response.Header.Get(api.HeaderSynced) == "true"
		if status.CatchingUp != want || hasLag != want || isSynced == want {
			return fmt.Errorf("catching up: %t, lag in the metrics: %t, synced: %t", status.CatchingUp, hasLag, isSynced)
		}
		return nil
	})
}

// awaitPayment returns how long each client takes to report a payment as final.
func (f *failover) awaitPayment(memo string, payer *lockedBuffer) map[string]time.Duration {
	began, took := time.Now(), map[string]time.Duration{}
	f.Until(patience, "all clients have the payment "+memo, func(context.Context) error {
		done := map[string]bool{
			"payer":    strings.Contains(payer.String(), `"final"`),
			"stream":   strings.Contains(f.stream.String(), memo),
			"follower": strings.Contains(f.follower.String(), memo),
		}
		for name, isDone := range done {
			if isDone && took[name] == 0 {
				took[name] = time.Since(began)
			}
		}
		if len(took) < len(done) {
			return fmt.Errorf("%v; the payer says %q, and the follower %q", done, payer, &f.follower)
		}
		return nil
	})
	return took
}

func (f *failover) pay(memo string) *lockedBuffer {
	var output lockedBuffer
	f.startClient(&output, "tx", "transfer", f.payee().String(), "1", "--memo", memo, "--key-file", f.faucetFile(),
		"--outbox", filepath.Join(f.Dir, "outbox"), "--wait", "--timeout", patience.String(), "-o", "json")
	return &output
}

func (f *failover) startClient(output io.Writer, args ...string) {
	program := cmp.Or(*failoverClient, f.Program)
	cmd := process.Command(f.t.Context(), slices.Concat([]string{program}, args, []string{"--node", f.service})...)
	cmd.Stdout, cmd.Stderr = output, output
	if err := cmd.Start(); err != nil {
		f.t.Fatal(err)
	}
	f.t.Cleanup(func() { _ = cmd.Wait() })
}

// readStream reads all entries of the payee, and reconnects after the delay of a browser.
func (f *failover) readStream(ctx context.Context) {
	url := f.service + "/api/v1/entries?since=2000-01-01T00:00:00Z&accounts=" + f.payee().String()
	for ; ctx.Err() == nil; pause(ctx, 3*time.Second) {
		request, err := http.NewRequestWithContext(ctx, http.MethodGet, url, http.NoBody)
		if err != nil {
			return
		}
		request.Header.Set("Accept", "text/event-stream")
		if response, err := http.DefaultClient.Do(request); err == nil {
			_, _ = io.Copy(&f.stream, response.Body)
			_ = response.Body.Close()
		}
	}
}

// startService forwards TCP connections. Like a Kubernetes Service, it leaves open ones where they are.
func (f *failover) startService() {
	ctx := f.t.Context()
	l, err := new(net.ListenConfig).Listen(ctx, "tcp", "127.0.0.1:0")
	if err != nil {
		f.t.Fatal(err)
	}
	f.t.Cleanup(func() { _ = l.Close() })
	f.service = "http://" + l.Addr().String()

	pipe := func(to, from net.Conn) {
		_, _ = io.Copy(to, from)
		_ = to.Close()
	}
	go func() {
		for {
			client, err := l.Accept()
			if err != nil {
				return
			}
			pod, err := new(net.Dialer).DialContext(ctx, "tcp", f.endpoint.Load().Address())
			if err != nil {
				_ = client.Close()
				continue
			}
			go pipe(client, pod)
			go pipe(pod, client)
		}
	}()
}

// freeze makes all writes to a disk of mountSmallDisk hang.
func freeze(t *testing.T, disk string) (thaw func()) {
	t.Helper()
	if !isMounted(t, disk) { // fsfreeze would stop the file system around it
		t.Fatalf("%s is not mounted", disk)
	}
	if err := process.Run("fsfreeze", "--freeze", disk); err != nil {
		require.Unavailable(t, "needs fsfreeze and a loop device")
	}
	t.Cleanup(func() { unfreeze(disk) }) // a process that hangs on it cannot be killed
	return func() { unfreeze(disk) }
}

func unfreeze(disk string) {
	_ = process.Run("fsfreeze", "--unfreeze", disk) // it fails if the disk is not frozen
}
