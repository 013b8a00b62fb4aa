//go:build smoke

package smoke

import (
	"errors"
	"net"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/posnet/posnet/hack/localkube/internal/cgroup"
)

// The machine of web-1 is broken in every way, while web-0 watches from another.
func TestSeveralMachines(t *testing.T) {
	w := newWorld(t)
	before := w.begin()

	w.localkube("up", "--machines=3")
	if out := w.localkube("up", "--machines=3"); !strings.Contains(out, "nothing to do") {
		t.Errorf("a second up did something:\n%s", out)
	}
	if out := w.refuse(w.command(w.repo, w.tool, "up")); !strings.Contains(out, "--machines 3, not 1") {
		t.Errorf("up with another number of machines: %s", out)
	}
	w.image()
	w.run(w.kubectl("apply", "-f", filepath.Join(w.repo, "hack/localkube/smoke/testdata.yaml")))
	w.run(w.kubectl("-n", "smoke", "rollout", "status", "statefulset/web", "--timeout=90s"))

	// A helper that fails ends the whole test, so these are no subtests.
	for _, check := range []func(*testing.T){
		w.zones, w.names, w.services, w.noWayOut, w.logs, w.portForward, w.volumeStays, w.isolate, w.powerLoss, w.diskLoss,
	} {
		check(t)
	}

	// One worker is off now, one is isolated, and one runs.
	w.localkube("machine", "isolate", w.field("pod/web-0", ".spec.nodeName"))
	w.localkube("down")
	if after := machine(t); after != before {
		t.Errorf("the machine is not as it was before\nbefore:\n%s\nafter:\n%s", before, after)
	}
}

// field returns a value of an object.
func (w *world) field(object, path string) string {
	w.t.Helper()
	return w.run(w.kubectl("-n", "smoke", "get", object, "-o", "jsonpath={"+path+"}"))
}

// nodeIs waits until the condition Ready of a node has that status.
func (w *world) nodeIs(node, status string) {
	w.t.Helper()
	w.run(w.kubectl("wait", "--for=condition=Ready="+status, "node/"+node, "--timeout=3m"))
}

// reaches reports whether web-0 can connect to web-1.
func (w *world) reaches() bool {
	address := net.JoinHostPort(w.field("pod/web-1", ".status.podIP"), "8080")
	out, _ := w.kubectl("-n", "smoke", "exec", "web-0", "--", "/agent", "dial", address).CombinedOutput()
	return strings.Contains(string(out), "error: connected")
}

// processes lists what runs on a worker.
func (w *world) processes(node string) []int {
	w.t.Helper()
	trees, err := cgroup.Detect()
	if err != nil {
		w.t.Fatal(err)
	}
	return trees.Processes(w.layout.Of(node).Cgroup())
}

func (w *world) zones(t *testing.T) {
	const want = "zone-1 zone-2 zone-3"
	if got := w.field("nodes", `.items[*].metadata.labels.topology\.kubernetes\.io/zone`); got != want {
		t.Errorf("the zones are %q, want %q", got, want)
	}
	nodes := strings.Fields(w.field("pods", ".items[*].spec.nodeName"))
	if len(nodes) != 2 || nodes[0] == nodes[1] || strings.Contains(nodes[0]+nodes[1], "localkube") {
		t.Fatalf("the pods run on %q, want two workers", nodes)
	}
	if !w.reaches() {
		t.Fatal("a pod does not reach that of another worker")
	}
}

func (w *world) isolate(t *testing.T) {
	node := w.field("pod/web-1", ".spec.nodeName")
	const container = ".status.containerStatuses[0].containerID"
	before := w.field("pod/web-1", container)

	w.localkube("machine", "isolate", node)
	if w.reaches() {
		t.Error("a pod of an isolated worker answers")
	}
	w.nodeIs(node, "Unknown")

	w.localkube("machine", "reconnect", node)
	w.nodeIs(node, "True")
	w.until("web-1 answers again", w.reaches)
	if after := w.field("pod/web-1", container); after != before {
		t.Errorf("the container was %s and is %s", before, after)
	}
}

func (w *world) powerLoss(t *testing.T) {
	node := w.field("pod/web-1", ".spec.nodeName")
	w.agent("web-1", "write", "/data/kept", "treasure")
	conn, err := net.Dial("tcp", net.JoinHostPort(w.field("pod/web-1", ".status.podIP"), "8080"))
	if err != nil {
		t.Fatal(err)
	}
	defer conn.Close()

	for range 2 {
		w.localkube("machine", "kill", node)
	}
	if left := w.processes(node); len(left) > 0 {
		t.Errorf("the processes %v have survived", left)
	}
	w.nodeIs(node, "Unknown")
	_ = conn.SetReadDeadline(time.Now().Add(100 * time.Millisecond))
	if _, err := conn.Read(make([]byte, 1)); !errors.Is(err, os.ErrDeadlineExceeded) {
		t.Errorf("a connection to the dead worker ends with %v, want silence", err)
	}
	w.refuse(w.command(w.repo, w.tool, "status"))

	for range 2 {
		w.localkube("machine", "start", node)
	}
	w.nodeIs(node, "True")
	w.until("web-1 answers again", w.reaches)
	if got := w.agent("web-1", "read", "/data/kept"); got != "treasure" {
		t.Errorf("the volume holds %q, want what was written", got)
	}
}

func (w *world) diskLoss(t *testing.T) {
	w.localkube("machine", "kill", "--disk", w.field("pod/web-1", ".spec.nodeName"))
	for pod, want := range map[string]int{"web-0": 1, "web-1": 0} {
		volumes, err := os.ReadDir(w.layout.Of(w.field("pod/"+pod, ".spec.nodeName")).Volumes())
		if err != nil || len(volumes) != want {
			t.Errorf("the worker of %s has the volumes %v (%v), want %d", pod, volumes, err, want)
		}
	}
}
