package e2e

import (
	"context"
	"fmt"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"syscall"
	"testing"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/posnet/posnet/api/v1alpha1"
	"github.com/posnet/posnet/hack/testing/machines"
	"github.com/posnet/posnet/node/invitation"
)

// Machines begin a chain. A PoSNetwork joins it without a Service of its own, receives one transfer, validates, and leaves again.
func TestAPoSNetworkJoinsTheChainOfMachinesAndLeaves(t *testing.T) {
	onlyInFullOrOnOtherKubernetes(t)
	parallel(t)
	e := clusterWithMachines(t)
	acme, globex := e.machine(t, "acme"), e.machine(t, "globex")
	beginTogether(t, []machine{acme, globex}, nil, "5000")
	acme.Reaches(3)

	n := e.trade(t, "initech", "join: {invitation: trade}, validators: {replicas: 2, stake: 1000}")
	file, fingerprint := acme.Fingerprint("invite", "--name", "trade")
	n.applyFile(file)
	var request []string
	n.status("names the sum that the treasury needs", func(s *v1alpha1.PoSNetworkStatus) bool {
		return slices.ContainsFunc(s.Conditions, func(c metav1.Condition) bool {
			request = treasuryNeeds.FindStringSubmatch(c.Message)
			return c.Reason == v1alpha1.ReasonTreasuryEmpty && request != nil
		})
	})
	if got := n.get().Status.Fingerprint; got != fingerprint {
		t.Errorf("the inviter sees the fingerprint %s, and the status has %q", fingerprint, got)
	}
	acme.Send("transfer", request[1], request[2], "--asset", "POS")
	n.votes(0, 1)
	n.condition(v1alpha1.ConditionStakeSynced, metav1.ConditionTrue)
	n.ready()
	n.hasOwners("acme 1/1", "globex 1/1", "initech 2/2")
	globex.Transfer(1)
	n.sameBlockAs(globex, 2)

	n.edit(func(o *v1alpha1.PoSNetwork) { o.Spec.Validators.Stake = "0" })
	n.condition(v1alpha1.ConditionStakeSynced, metav1.ConditionTrue)
	// StakeSynced is the signal that deleting is safe, so nothing may wait here. Like the operator, ask the node that is ahead.
	ahead := 0
	if n.height(0) < n.height(1) {
		ahead = 1
	}
	set, err := n.node(ahead).Validators(t.Context(), 0)
	must(t, err)
	if uint64(set.TotalStake) != pos(t, "10000") {
		t.Errorf("the stake is synced, but the pods are still in the set: %+v", set)
	}
	n.delete()
	globex.Transfer(1)
}

var treasuryNeeds = regexp.MustCompile(`treasury (pos1\w+) .*needs ([0-9.]*[0-9])`)

// A PoSNetwork invites through node ports. Two machines join, one of which cannot be dialled.
func TestMachinesJoinTheChainOfAPoSNetwork(t *testing.T) {
	onlyInFull(t)
	parallel(t)
	e := clusterWithMachines(t)
	n := e.trade(t, "acme", "validators: {replicas: 2}, params: {maxIdle: 500ms}, faucet: {enabled: true}, "+e.peering(t, 1))
	n.ready()
	_, faucet := n.faucet()
	var file string
	eventually(t, "posnet invite finds the node port", func(ctx context.Context) (err error) {
		file, err = run(ctx, e.posnet, "invite", "--node", n.url(1))
		return err
	})

	globex, initech := e.machine(t, "globex"), e.machine(t, "initech")
	for m, flag := range map[machine]string{globex: "--announce=" + globex.announce, initech: "--ip=127.0.0.1"} {
		m.Write("trade.yaml", file)
		m.Start("--invitation", "trade.yaml", "--register", "--owner", m.Name, flag)
	}
	for _, m := range []machine{globex, initech} {
		m.Reaches(1)
		n.cli(nil, 0, "tx", "transfer", m.Address().String(), "1001", "--key-file", faucet, "--outbox", t.TempDir(), "--wait")
		m.Registered()
		m.Send("stake", machines.AccountFile, "1000")
	}
	globex.Votes()
	initech.Votes()
	n.hasOwners("acme 2/2", "globex 1/1", "initech 1/1")

	// Without the pod behind the node port, every block needs the other pod and both machines.
	resume := n.pause(0)
	initech.TimeTransfers("the only pod with a node port is paused")
	resume()
	n.sameBlockAs(initech, 2)
	n.ready()
}

// Two PoSNetworks and two machines begin together, with a quarter of the stake each.
func TestAnyOneOfFourEqualOwnersMayVanish(t *testing.T) {
	onlyInFull(t)
	parallel(t)
	e := clusterWithMachines(t)
	const spec = "join: {invitation: trade}, validators: {replicas: 1, stake: 1000}"
	acme, globex := e.trade(t, "acme", spec+", "+e.peering(t, 1)), e.trade(t, "globex", spec)
	initech, umbrella := e.machine(t, "initech"), e.machine(t, "umbrella")
	beginTogether(t, []machine{initech, umbrella}, []*network{acme, globex}, "1000")
	for _, n := range []*network{acme, globex} {
		n.ready()
		n.condition(v1alpha1.ConditionStakeSynced, metav1.ConditionTrue)
	}
	allOnline := func() { acme.hasOwners("acme 1/1", "globex 1/1", "initech 1/1", "umbrella 1/1") }
	allOnline()
	initech.TimeTransfers("all four run")

	for _, turn := range []struct {
		owner  string
		vanish func() (comeBack func())
		payer  machine
	}{
		{"initech", initech.disconnect, umbrella},
		{"umbrella", umbrella.disconnect, initech},
		{"globex", func() func() { return globex.pause(0) }, initech},
	} {
		comeBack := turn.vanish()
		turn.payer.TimeTransfers(turn.owner + " is silent")
		comeBack()
		height := turn.payer.Height()
		initech.Reaches(height)
		umbrella.Reaches(height)
		globex.reaches(0, height)
		allOnline()
	}

	// The pod is frozen before the deletion, so that it cannot end its connections.
	uids := acme.uids(0)
	signal(uids, syscall.SIGSTOP)
	t.Cleanup(func() { signal(uids, syscall.SIGKILL) })
	must(t, e.api.Delete(t.Context(), &corev1.Namespace{Name: acme.namespace}))
	umbrella.TimeTransfers("acme is deleted")
	globex.hasOwners("acme 0/1", "globex 1/1", "initech 1/1", "umbrella 1/1")
	globex.ready()
	globex.sameBlockAs(umbrella, 1)
}

// trade applies the PoSNetwork of an owner in a namespace of its own. The rest of the spec is YAML on one line.
func (e *env) trade(t *testing.T, owner, spec string) *network {
	t.Helper()
	n := &network{env: e, t: t, namespace: e.namespace(t), name: "trade", urls: map[int]string{}}
	n.applyFile(fmt.Sprintf(`
apiVersion: posnet.dev/v1alpha1
kind: PoSNetwork
metadata: {name: trade}
spec: {owner: %s, private: false, storage: {size: 1Gi, retention: Delete}, resources: {requests: {cpu: 10m, memory: 64Mi}}, %s}`, owner, spec))
	return n
}

// peering is the part of a spec that gives pods node ports.
func (e *env) peering(t *testing.T, pods int) string {
	t.Helper()
	return fmt.Sprintf("peering: {type: NodePort, pods: %d, host: %s}", pods, e.nodeIP(t))
}

func (n *network) applyFile(content string) {
	n.t.Helper()
	file := filepath.Join(n.t.TempDir(), "manifest.yaml")
	must(n.t, os.WriteFile(file, []byte(content), 0o600))
	_, err := kubectl("apply", "--server-side", "--namespace", n.namespace, "-f", file)
	must(n.t, err)
}

// beginTogether has each machine compute the invitation from the identities of all owners, and starts everyone with it.
func beginTogether(t *testing.T, all []machine, networks []*network, stake string) {
	t.Helper()
	identities := map[string]string{}
	for _, m := range all {
		m.Posnet("init", "--announce", m.announce)
		identities[m.Name+".json"] = m.Read(machines.IdentityFile)
	}
	for _, n := range networks {
		identities[n.namespace+".json"] = n.identityFile()
	}
	var fingerprints []string
	for _, m := range all {
		args := []string{"genesis", "create", "--private-chain=false", "--time", "2026-01-05T09:00:00Z", "--invitation", "trade.yaml", "--chain-id", "trade", "--max-idle", "500ms"}
		for file, content := range identities {
			m.Write(file, content)
			args = append(args, "--validator", file+"="+stake, "--account", file+"=5000")
		}
		_, fingerprint := m.Fingerprint(args...)
		fingerprints = append(fingerprints, fingerprint)
		m.Start("--invitation", "trade.yaml", "--announce", m.announce, "--owner", m.Name)
	}
	if len(slices.Compact(fingerprints)) != 1 {
		t.Fatalf("the owners computed different fingerprints: %q", fingerprints)
	}
	for _, n := range networks {
		n.applyFile(all[0].Read("trade.yaml"))
		n.status("has the same fingerprint", func(s *v1alpha1.PoSNetworkStatus) bool { return s.Fingerprint == fingerprints[0] })
	}
}

// identityFile waits for what a PoSNetwork without an invitation gives to the other owners.
func (n *network) identityFile() string {
	n.t.Helper()
	identity := &corev1.ConfigMap{}
	eventually(n.t, "the identity of "+n.name+" is published", func(ctx context.Context) error {
		return n.api.Get(ctx, n.key(n.name+"-identity"), identity)
	})
	file := identity.Data[invitation.IdentityKey]
	list, err := invitation.ParseIdentities([]byte(file))
	must(n.t, err)
	if reachable := n.get().Spec.Peering != nil; reachable != (list[0].Announce != "") {
		n.t.Errorf("spec.peering is set: %t, but the identity announces %q", reachable, list[0].Announce)
	}
	return file
}

// status waits until the status meets a condition.
func (n *network) status(what string, wanted func(*v1alpha1.PoSNetworkStatus) bool) {
	n.t.Helper()
	eventually(n.t, "the status "+what, func(context.Context) error {
		if s := n.get().Status; !wanted(&s) {
			return fmt.Errorf("%+v", s)
		}
		return nil
	})
}

// hasOwners waits until the status lists these owners, each as "NAME ONLINE/VALIDATORS", in alphabetical order.
func (n *network) hasOwners(want ...string) {
	n.t.Helper()
	n.status("lists "+strings.Join(want, ", "), func(s *v1alpha1.PoSNetworkStatus) bool {
		var got []string
		for _, o := range s.Owners {
			got = append(got, fmt.Sprintf("%s %d/%d", o.Name, o.Online, o.Validators))
		}
		slices.Sort(got)
		return slices.Equal(got, want)
	})
}

// votes waits until pods have signed a final block.
func (n *network) votes(ordinals ...int) {
	n.t.Helper()
	for _, ordinal := range ordinals {
		c := n.node(ordinal)
		eventually(n.t, n.pod(ordinal)+" votes", func(ctx context.Context) error {
			who, err := c.Node(ctx)
			if err == nil && (who.Signed == nil || *who.Signed == 0) {
				err = fmt.Errorf("it is %s at height %d: %s; %+v", who.State, who.Height, who.Message, n.get().Status.Conditions)
			}
			return err
		})
	}
}

// sameBlockAs checks that the first pods have the newest block of a machine.
func (n *network) sameBlockAs(m machine, pods int) {
	n.t.Helper()
	want, err := m.Client.Block(n.t.Context(), "latest")
	must(n.t, err)
	if got := n.sameBlock(want.Height, pods); got.Hash != want.Hash {
		n.t.Fatalf("block %d is %s on %s, and %s in the pods", want.Height, want.Hash, m.Name, got.Hash)
	}
}
