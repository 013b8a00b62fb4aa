package e2e

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
	"syscall"
	"testing"
	"time"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/resource"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/posnet/posnet/api/v1alpha1"
	"github.com/posnet/posnet/node/chain"
	"github.com/posnet/posnet/node/httpapi/api"
	"github.com/posnet/posnet/node/keys"
)

// last is the validator that things happen to.
const last = 3

// onePaused is a node that hangs: the chain goes on, and somebody should see to it in the morning.
func onePaused(n *network, p *prometheus) {
	goOn := n.pause(last)
	p.fires("PosnetNodeDown(web-3)", "PosnetNotFaultTolerant")
	n.runbook("PosnetNodeDown")
	n.runbook("PosnetNotFaultTolerant")
	goOn()
	n.well(p)
}

func twoPaused(n *network, p *prometheus, senders []keys.PrivateKey) {
	goOn := n.pause(2, last)
	p.fires("PosnetNoQuorum")
	end := n.flood(senders)
	n.runbook("PosnetNoQuorum")
	n.runbook("PosnetChainHalted")
	n.condition(v1alpha1.ConditionStalled, metav1.ConditionTrue) // the operator knows too, and no further alert says so
	p.fires("PosnetNoQuorum", "PosnetNodeDown(web-2)", "PosnetNodeDown(web-3)", "PosnetPoolFull")
	n.runbook("PosnetPoolFull")
	end()
	goOn()
	n.well(p)
}

// senders makes accounts that can pay for transfers.
func (n *network) senders(count int) (all []keys.PrivateKey) {
	n.t.Helper()
	faucet, _ := n.faucet()
	for range count {
		key, err := keys.Generate(nil)
		must(n.t, err)
		_, err = pay(n.t.Context(), n.node(0), faucet, key.Public(), 10*chain.UnitsPerPOS)
		must(n.t, err)
		all = append(all, key)
	}
	return all
}

// flood sends a thousand transfers of each sender to a node, which is more than its pool takes, and then goes on with the last ones.
func (n *network) flood(senders []keys.PrivateKey) (end func()) {
	n.t.Helper()
	c := n.node(0)
	g, _, err := c.Genesis(n.t.Context())
	must(n.t, err)
	var raws [][]byte
	for _, from := range senders {
		raws = nil
		for nonce := range uint64(1000) {
			tx := chain.Tx{
				Kind: chain.TxTransfer, From: from.Public(), Nonce: nonce + 1, To: senders[0].Public(), Amount: 1, Fee: g.Params.MinFee, Memo: []byte{},
			}
			raws = append(raws, chain.Encode(&chain.SignedTx{Tx: tx, Signature: from.Sign(chain.TxMessage(g.Hash(), &tx))}))
		}
		_, err := c.SubmitBatch(n.t.Context(), raws)
		must(n.t, err)
	}
	ctx, cancel := context.WithCancel(n.t.Context())
	done := make(chan struct{})
	go func() {
		defer close(done)
		for tick := time.NewTicker(time.Second); ctx.Err() == nil; <-tick.C {
			_, _ = c.SubmitBatch(ctx, raws[:1]) // refused
		}
	}()
	return func() { cancel(); <-done }
}

func allPaused(n *network, p *prometheus) {
	goOn := n.pause(0, 1, 2, last)
	p.fires("PosnetNetworkDown")
	n.runbook("PosnetNetworkDown")
	goOn()
	n.well(p)
}

// slowDown gives validators the processor for a fifth of the time, as a limit that is too low does, until end is called.
func (n *network) slowDown(ordinals ...int) (end func()) {
	uids := n.uids(ordinals...)
	ctx, cancel := context.WithCancel(n.t.Context())
	done := make(chan struct{})
	go func() {
		defer close(done)
		for tick := time.NewTicker(400 * time.Millisecond); ctx.Err() == nil; {
			signal(uids, syscall.SIGSTOP)
			for range 4 {
				<-tick.C
			}
			signal(uids, syscall.SIGCONT)
			<-tick.C
		}
	}()
	end = func() { cancel(); <-done }
	n.t.Cleanup(end)
	return end
}

// probesCut drops what the kubelet asks the pods, as a firewall between machines and pods does: they take part in finality, and the
// network's Service leads nowhere.
func probesCut(n *network, p *prometheus) {
	var ips []string
	for ordinal := range last + 1 {
		pod, err := n.getPod(n.t.Context(), ordinal)
		must(n.t, err)
		ips = append(ips, pod.Status.PodIP)
	}
	rule := func(ctx context.Context, do string) error {
		return inCluster(ctx, "iptables", "-w", do, "OUTPUT", "-d", strings.Join(ips, ","), "-p", "tcp", "--dport", "9464",
			"-m", "string", "--algo", "bm", "--string", "GET /readyz", "-j", "DROP")
	}
	must(n.t, rule(n.t.Context(), "-I"))
	n.t.Cleanup(func() { _ = rule(context.Background(), "-D") }) // where the test fails
	p.fires("PosnetNoAPI")
	n.runbook("PosnetNoAPI")
	must(n.t, rule(n.t.Context(), "-D"))
	n.well(p)
}

// invalidSpec is a mistake that only its author can put right; the pods stay as they are and the chain goes on.
func invalidSpec(n *network, p *prometheus) {
	good := n.get().Spec.Resources
	n.edit(func(o *v1alpha1.PoSNetwork) { o.Spec.Resources = limits("512m") }) // millibytes
	p.fires("PosnetActionNeeded(InvalidSpec)")
	n.runbook("PosnetActionNeeded")
	n.edit(func(o *v1alpha1.PoSNetwork) { o.Spec.Resources = good })
	n.ready()
	p.fires()
}

// diskFull fills the disk of a validator until it signs nothing.
func diskFull(n *network, p *prometheus) {
	empty := n.fill(last)
	p.fires("PosnetDiskFull(web-3)", "PosnetNotFaultTolerant")
	for _, alert := range []string{"PosnetDiskFull", "PosnetDiskFillsUp", "PosnetNodeBehind"} {
		n.runbook(alert)
	}
	empty()
	n.well(p)
}

// disksFull does so with two at once, and the chain stands.
func disksFull(n *network, p *prometheus) {
	first, second := n.fill(last), n.fill(last-1)
	p.fires("PosnetDisksFull", "PosnetDiskFull(web-2)", "PosnetDiskFull(web-3)", "PosnetNoQuorum")
	n.runbook("PosnetDisksFull")
	first()
	second()
	n.well(p)
}

// fill takes nearly all room of a validator's disk, until empty is called.
func (n *network) fill(ordinal int) (empty func()) {
	n.t.Helper()
	disk := smallDisk(ordinal)
	filler := filepath.Join(disk, "filler")
	must(n.t, inCluster(n.t.Context(), "bash", "-c", `fallocate -l $(( $(df --output=avail -B1 "$0" | tail -n 1) - (32 << 20) )) "$0/filler"`, disk))
	n.t.Cleanup(func() { _ = inCluster(context.Background(), "rm", "-f", filler) })
	return func() { must(n.t, inCluster(n.t.Context(), "rm", filler)) }
}

// copySigns runs a validator from a copy of its volume while it is away itself, as after a restore that nobody should do.
func copySigns(n *network, p *prometheus) {
	goOn := n.pause(last)
	paused := n.awaitValidator(last, "is offline", func(v api.Validator) bool { return !v.Online })
	dir := filepath.Join(n.t.TempDir(), "node")
	must(n.t, inCluster(n.t.Context(), "cp", "-a", filepath.Join(smallDisk(last), "node"), dir))
	var peers []string
	for ordinal := range last {
		pod, err := n.getPod(n.t.Context(), ordinal)
		must(n.t, err)
		peers = append(peers, pod.Status.PodIP+":8050")
	}
	ctx, end := context.WithCancel(n.t.Context())
	defer end()
	twin := exec.CommandContext(ctx, os.Getenv("POSNET_E2E_LOCALKUBE"), "exec", "--", n.posnet, "node", "--data-dir", dir, "--ip", "127.0.0.1",
		"--api-port", "0", "--private-port", "-1", "--node-port", "0", "--peers", strings.Join(peers, ","), "--log-format", "json")
	twin.Cancel = func() error { return twin.Process.Signal(os.Interrupt) }
	var said bytes.Buffer
	twin.Stdout, twin.Stderr = &said, &said
	must(n.t, twin.Start())
	// Being online proves no signature, and a certificate may omit the copy's votes. A block of its own stays in the chain.
	n.awaitValidator(last, "has forged a block", func(v api.Validator) bool { return v.Forged > paused.Forged })
	n.reaches(0, n.height(0)+5)
	end()
	_ = twin.Wait()
	goOn()
	p.fires("PosnetNodeStopped(web-3)", "PosnetNotFaultTolerant")
	n.runbook("PosnetNodeStopped")
	// The copy is gone for good, so the validator may sign again.
	n.typed(n.t.TempDir(), strings.Replace(scripts(n.t, "troubleshooting.md", "### NodeStopped")[0], "ORDINAL=2", fmt.Sprintf("ORDINAL=%d", last), 1))
	n.ready()
	p.fires()
}

// awaitValidator waits until what node 0 says of a validator satisfies a condition, and returns it.
func (n *network) awaitValidator(ordinal int, what string, satisfies func(api.Validator) bool) (found api.Validator) {
	n.t.Helper()
	c, who := n.node(0), n.get().Status.Validators[ordinal].Address
	eventually(n.t, fmt.Sprintf("validator %d %s", ordinal, what), func(ctx context.Context) error {
		all, err := c.Validators(ctx, 0)
		if err != nil {
			return err
		}
		for _, v := range all.Validators {
			if v.Address.String() == who && satisfies(v) {
				found = v
				return nil
			}
		}
		return errors.New("not yet")
	})
	return found
}

// well waits until all is as it should be, and no alert is left.
func (n *network) well(p *prometheus) {
	n.t.Helper()
	n.ready()
	p.fires()
}

// smallDisk is where the file system of a validator is, on the machine of the embedded cluster.
func smallDisk(ordinal int) string {
	return fmt.Sprintf("/var/lib/posnet-localkube/volumes/e2e-small-%d", ordinal)
}

// smallVolume makes a volume for the claim of a validator that holds 200 MiB, and no more.
func (e *env) smallVolume(t *testing.T, namespace, network string, ordinal int) {
	t.Helper()
	disk := smallDisk(ordinal)
	undo := func() { _ = inCluster(context.Background(), "umount", disk); _ = os.Remove(disk) }
	undo()
	must(t, inCluster(t.Context(), "mkdir", "-p", disk))
	must(t, inCluster(t.Context(), "mount", "-t", "tmpfs", "-o", "size=200m,mode=2777,gid=65532", "e2e-small", disk))
	nodes := &corev1.NodeList{}
	must(t, e.api.List(t.Context(), nodes))
	volume := &corev1.PersistentVolume{
		GenerateName: "e2e-small-",
		Spec: corev1.PersistentVolumeSpec{
			Capacity:         corev1.ResourceList{corev1.ResourceStorage: resource.MustParse("1Gi")},
			AccessModes:      []corev1.PersistentVolumeAccessMode{corev1.ReadWriteOncePod},
			StorageClassName: "local", PersistentVolumeReclaimPolicy: corev1.PersistentVolumeReclaimRetain,
			ClaimRef:               &corev1.ObjectReference{Namespace: namespace, Name: fmt.Sprintf("data-%s-%d", network, ordinal)},
			PersistentVolumeSource: corev1.PersistentVolumeSource{Local: &corev1.LocalVolumeSource{Path: disk}},
			NodeAffinity: &corev1.VolumeNodeAffinity{Required: &corev1.NodeSelector{NodeSelectorTerms: []corev1.NodeSelectorTerm{{
				MatchExpressions: []corev1.NodeSelectorRequirement{{
					Key: corev1.LabelHostname, Operator: corev1.NodeSelectorOpIn, Values: []string{nodes.Items[0].Labels[corev1.LabelHostname]},
				}},
			}}}},
		},
	}
	must(t, e.api.Create(t.Context(), volume))
	t.Cleanup(func() {
		_ = e.api.Delete(context.Background(), volume)
		undo()
	})
}

// inCluster runs a program of this machine with the network and the mounts of the embedded cluster.
func inCluster(ctx context.Context, command ...string) error {
	_, err := run(ctx, os.Getenv("POSNET_E2E_LOCALKUBE"), append([]string{"exec", "--"}, command...)...)
	return err
}

// pause stops the processes of nodes, which are processes of this machine, until goOn is called. Kubernetes ends a container that does not
// answer for a minute: its next process is stopped too.
func (n *network) pause(ordinals ...int) (goOn func()) {
	n.t.Helper()
	uids := n.uids(ordinals...)
	// A node may be restarting: its liveness probe ends it after a pause of a minute.
	eventually(n.t, fmt.Sprint("the nodes ", ordinals, " are paused"), func(context.Context) error {
		if stopped := signal(uids, syscall.SIGSTOP); stopped != len(uids) {
			return fmt.Errorf("%d of their processes are on this machine", stopped)
		}
		return nil
	})
	ctx, cancel := context.WithCancel(context.Background())
	done := make(chan struct{})
	go func() {
		defer close(done)
		for tick := time.NewTicker(200 * time.Millisecond); ctx.Err() == nil; <-tick.C {
			signal(uids, syscall.SIGSTOP)
		}
		signal(uids, syscall.SIGCONT)
	}()
	goOn = func() { cancel(); <-done }
	n.t.Cleanup(goOn)
	return goOn
}

// uids are those of the pods of nodes.
func (n *network) uids(ordinals ...int) (uids []string) {
	n.t.Helper()
	for _, ordinal := range ordinals {
		pod, err := n.getPod(n.t.Context(), ordinal)
		must(n.t, err)
		uids = append(uids, string(pod.UID))
	}
	return uids
}

// signal sends a signal to the nodes in the pods with these UIDs, and says to how many.
func signal(uids []string, what syscall.Signal) (sent int) {
	processes, _ := filepath.Glob("/proc/[0-9]*") // the pattern is right
	for _, process := range processes {
		command, err := os.ReadFile(process + "/cmdline")
		if err != nil || !bytes.HasPrefix(command, []byte("/usr/local/bin/posnet\x00node")) {
			continue
		}
		group, err := os.ReadFile(process + "/cgroup")
		if err != nil || !slices.ContainsFunc(uids, func(uid string) bool {
			return bytes.Contains(group, []byte(uid)) || bytes.Contains(group, []byte(strings.ReplaceAll(uid, "-", "_")))
		}) {
			continue
		}
		if pid, err := strconv.Atoi(filepath.Base(process)); err == nil && syscall.Kill(pid, what) == nil {
			sent++
		}
	}
	return sent
}
