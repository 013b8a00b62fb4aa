package e2e

import (
	"context"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	corev1 "k8s.io/api/core/v1"
	apimeta "k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/posnet/posnet/api/v1alpha1"
	"github.com/posnet/posnet/node/chain"
	"github.com/posnet/posnet/node/keys"
	"github.com/posnet/posnet/node/recovery"
)

// One of three equal owners is deleted with its volumes while payments run. The other two follow the runbook.
func TestTwoOfThreeOwnersRecoverTheChain(t *testing.T) {
	onlyInFull(t)
	parallel(t)
	e := cluster(t)
	const spec = "join: {invitation: trade}, validators: {replicas: 1, stake: 1000}, podTemplate: {shutdownDelaySeconds: 1}"
	reachable := spec + ", " + e.peering(t, 1)
	acme, globex, initech := e.trade(t, "acme", reachable), e.trade(t, "globex", reachable), e.trade(t, "initech", spec)
	payer, err := keys.Generate(nil)
	must(t, err)
	e.beginWithoutMachines(t, payer.Public(), acme, globex, initech)
	lost := initech.addressOf(0).String()
	survivors := func() []string { return slices.Concat(acme.podsAndVolumes(), globex.podsAndVolumes()) }
	before := survivors()

	invoices := acme.payInvoices(payer)
	invoices.awaitMore(10)
	must(t, e.api.Delete(t.Context(), &corev1.Namespace{Name: initech.namespace}))
	initech.gone(&corev1.PersistentVolumeClaim{}, "data-"+initech.pod(0))

	// The status leads to the plan, and the books can be read.
	dir := t.TempDir()
	runbook := scripts(t, "recovery.md", "## On Kubernetes")
	look, plan, take, adopt, wait := runbook[0], runbook[1], runbook[2], runbook[3], runbook[4]
	acme.status("names the lost validator and the command", func(s *v1alpha1.PoSNetworkStatus) bool {
		return slices.ContainsFunc(s.Conditions, func(c metav1.Condition) bool {
			return strings.Contains(c.Message, lost) && strings.Contains(c.Message, "kubectl posnet recovery plan")
		})
	})
	acme.prints(dir, look, lost, "kubectl posnet recovery plan")
	books := scripts(t, "recovery.md", "### Read the books during the halt")[0]
	acme.typed(dir, strings.ReplaceAll(books, "ACCOUNT", invoices.payee.String()))
	acme.prints(dir, "head -n 3 statement.csv", "invoice-")
	halted := max(acme.height(0), globex.height(0))

	planned := acme.prints(dir, strings.ReplaceAll(plan, "ADDRESS", lost), lost)
	list, err := recovery.ReadFile(filepath.Join(dir, "recovery.json"))
	must(t, err)
	fingerprint := list.Fingerprint().String()
	adopt = strings.NewReplacer("FFFFFFFF", fingerprint[:8], "FINGERPRINT", fingerprint).Replace(adopt)
	if !strings.Contains(planned, adopt) {
		t.Errorf("the plan does not print the runbook's command\n%s", adopt)
	}
	globex.prints(dir, take, adopt)
	globex.typed(dir, take) // it is safe to repeat

	globex.typed(dir, strings.ReplaceAll(adopt, fingerprint, strings.Repeat("ab", 32)))
	globex.isUnreadyFor(v1alpha1.ReasonRecoveryRefused)
	globex.prints(dir, look, "#recoveryrefused")
	who, err := globex.node(0).Node(t.Context())
	must(t, err)
	if who.Recovery != nil {
		t.Fatalf("the fingerprint is wrong, but the node has adopted %+v", who.Recovery)
	}

	// One owner alone makes no block.
	acme.typed(dir, adopt)
	awaited := []string{who.Address.String()}
	acme.status("waits for globex", func(s *v1alpha1.PoSNetworkStatus) bool {
		return s.Recovery != nil && slices.Equal(s.Recovery.WaitingFor, awaited)
	})
	acme.isUnreadyFor(v1alpha1.ReasonRecovering)
	acme.prints(dir, look, fingerprint, awaited[0])
	if height := max(acme.height(0), globex.height(0)); height != halted {
		t.Fatalf("the chain halted at %d, and is at %d before both owners have adopted the record", halted, height)
	}

	globex.typed(dir, adopt)
	for _, n := range []*network{globex, acme} {
		n.typed(dir, wait)
		n.ready()
		n.hasOwners("acme 1/1", "globex 1/1")
	}
	acme.prints(dir, look, fingerprint)
	invoices.awaitMore(10)
	invoices.arePaidOnce(globex)
	if after := survivors(); !slices.Equal(before, after) {
		t.Errorf("the survivors' pods and volumes were %q, and are %q", before, after)
	}
}

// beginWithoutMachines starts a chain of networks with equal stakes, on which one more account has POS.
func (e *env) beginWithoutMachines(t *testing.T, account chain.Address, networks ...*network) {
	t.Helper()
	dir := t.TempDir()
	invitation := filepath.Join(dir, "trade.yaml")
	args := []string{
		"genesis", "create", "--private-chain=false", "--time", "2026-01-05T09:00:00Z", "--invitation", invitation, "--chain-id", "trade",
		"--max-idle", "1s", "--account", account.String() + "=5000",
	}
	for _, n := range networks {
		file := filepath.Join(dir, n.namespace+".json")
		must(t, os.WriteFile(file, []byte(n.identityFile()), 0o600))
		args = append(args, "--validator", file+"=1000", "--account", file+"=5000")
	}
	_, err := run(t.Context(), e.posnet, args...)
	must(t, err)

	text, err := os.ReadFile(invitation)
	must(t, err)
	for _, n := range networks {
		n.applyFile(string(text))
	}
	for _, n := range networks {
		n.ready()
	}
}

// prints runs a script of the manual, and fails unless its output has all the parts.
func (n *network) prints(dir, script string, parts ...string) string {
	n.t.Helper()
	out := n.typed(dir, script)
	n.t.Logf("$ %s\n%s", script, out)
	for _, part := range parts {
		if !strings.Contains(out, part) {
			n.t.Errorf("that output lacks %q", part)
		}
	}
	return out
}

// isUnreadyFor waits until Ready is False for a reason.
func (n *network) isUnreadyFor(reason string) {
	n.t.Helper()
	eventually(n.t, "Ready has the reason "+reason, func(context.Context) error {
		c := apimeta.FindStatusCondition(n.get().Status.Conditions, v1alpha1.ConditionReady)
		if c == nil || c.Status != metav1.ConditionFalse || c.Reason != reason {
			return fmt.Errorf("it is %+v", c)
		}
		return nil
	})
}

// podsAndVolumes identifies the processes and the volume of a network with one validator.
func (n *network) podsAndVolumes() []string {
	n.t.Helper()
	return append(n.pods(), string(n.volumeOf(0).UID))
}
