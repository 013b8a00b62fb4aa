package e2e

import (
	"context"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	corev1 "k8s.io/api/core/v1"
	apimeta "k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/posnet/posnet/api/v1alpha1"
	"github.com/posnet/posnet/node/httpapi/api"
	nodeclient "github.com/posnet/posnet/node/httpapi/client"
	"github.com/posnet/posnet/node/keys"
)

// Lines of the spec. Every test sets replaceLostAfter, because [statusWatch.nextGeneration] changes it.
const (
	replaceSoon = "validators: {replaceLostAfter: 10s}"
	replaceLate = "validators: {replaceLostAfter: 1h}"
)

// As in a cluster upgrade, each machine is drained, restarted and uncordoned, and the next drain begins at once.
func TestMachinesInZonesAreDrainedInTurn(t *testing.T) {
	o := beginOutage(t, replaceLate)
	c, z := o.company, o.zones

	for _, machine := range z.machines {
		ordinal := o.validatorOn(machine)
		z.kubectl("drain", machine, "--ignore-daemonsets", "--timeout=10m")
		o.othersRun(ordinal)
		o.watch.isDown(ordinal, false) // its volume is local, so it waits for this machine
		o.paysWithThree()

		must(t, z.kill(machine))
		must(t, z.start(machine))
		z.awaitMachine(machine, corev1.ConditionTrue)
		o.watch.mayReturn()
		z.kubectl("uncordon", machine)
	}

	o.hasFourValidators()
	c.reports(v1alpha1.ConditionFaultTolerant, v1alpha1.ReasonSurvivesOneLoss)
	o.deskHasItsRequest()
	o.end("every machine is drained in turn")
}

// The machine has a validator and all pods beside the nodes. Its owner follows the manual.
func TestMachinesInZonesHealAfterOneDiesWithItsDisk(t *testing.T) {
	o := beginOutage(t, replaceSoon)
	c, z := o.company, o.zones
	machine := o.gatherCompanions()
	ordinal := o.validatorOn(machine)
	lost, volume := c.addressOf(ordinal).String(), c.volumeOf(ordinal)

	o.payers.resetTimes()
	must(t, z.killWithDisk(machine))
	o.watch.isDown(ordinal, true)
	o.doubts(v1alpha1.ConditionBackedUp) // first, because the writer soon moves
	o.paysWithThree()
	z.awaitMachine(machine, corev1.ConditionUnknown)
	o.doubts(v1alpha1.ConditionBooksCurrent, v1alpha1.ConditionDesksReady)
	o.companionsLeave(machine)
	c.status("has a warning", func(s *v1alpha1.PoSNetworkStatus) bool { return s.Warning != "" })

	taint := scripts(t, "operations.md", "### A machine that died")[0]
	c.typed(c.dir, strings.Replace(taint, "MACHINE", machine, 1))
	c.status("has a successor", func(s *v1alpha1.PoSNetworkStatus) bool {
		return slices.ContainsFunc(s.Validators, func(v v1alpha1.ValidatorStatus) bool {
			return int(v.Ordinal) == ordinal && v.Address != "" && v.Address != lost
		})
	})
	o.hasFourValidators()
	c.prints(c.dir, "kubectl get pv "+volume.Name, "Retain")

	// The operator replaces no volume of a webhook or a desk.
	c.typed(c.dir, "kubectl delete pvc company-webhook-erp company-desk-finance --wait=false")
	c.condition(v1alpha1.ConditionDesksReady, metav1.ConditionTrue)
	if links := o.desk.waiting(); links != "" {
		t.Errorf("the desk has lost its disk, and lists %q", links)
	}

	// The successor's volume keeps it on a machine that has another validator.
	z.repairAll()
	z.awaitMachine(machine, corev1.ConditionTrue)
	c.status("names the shared machine", func(s *v1alpha1.PoSNetworkStatus) bool {
		tolerant := apimeta.FindStatusCondition(s.Conditions, v1alpha1.ConditionFaultTolerant)
		return tolerant.Status == metav1.ConditionFalse && tolerant.Reason == v1alpha1.ReasonSharedMachine
	})
	o.end("a machine dies with its disk, and its validator is replaced")
}

// The machine has a validator and all pods beside the nodes, and they all keep running. It stays away for longer than
// replaceLostAfter, which must not replace a validator that may be alive.
func TestMachinesInZonesTakeBackOneThatWasCutOff(t *testing.T) {
	o := beginOutage(t, replaceSoon)
	c, z := o.company, o.zones
	machine := o.gatherCompanions()
	ordinal := o.validatorOn(machine)

	o.payers.resetTimes()
	must(t, z.isolate(machine))
	o.watch.isDown(ordinal, false)
	o.paysWithThree()
	z.awaitMachine(machine, corev1.ConditionUnknown)
	o.doubts(v1alpha1.ConditionBooksCurrent, v1alpha1.ConditionDesksReady)

	// Kubernetes would delete the validator's pod after five minutes.
	z.kubectl("delete", "pod", c.pod(ordinal), "--namespace", c.namespace, "--wait=false")
	o.companionsLeave(machine)
	c.reports(v1alpha1.ConditionDegraded, v1alpha1.ReasonPodStuck) // a minute after the grace period of its pod
	c.condition(v1alpha1.ConditionFaultTolerant, metav1.ConditionFalse)

	// A returning kubelet confirms the deletion of the pod up to a minute before it reports its Node as Ready. The next pod
	// is unschedulable for that time, which rightly counts as lost with a limit of seconds.
	c.edit(func(n *v1alpha1.PoSNetwork) { n.Spec.Validators.ReplaceLostAfter.Duration = time.Hour })
	o.watch.mayReturn()
	must(t, z.reconnect(machine))
	z.awaitMachine(machine, corev1.ConditionTrue)
	o.hasFourValidators()
	c.reports(v1alpha1.ConditionFaultTolerant, v1alpha1.ReasonSurvivesOneLoss)
	o.deskHasItsRequest()
	o.end("a machine is cut off, and returns")
}

// The machine also has a validator, which returns with its disk. No person helps the operator to move.
func TestMachinesInZonesLoseThatOfTheOperator(t *testing.T) {
	o := beginOutage(t, replaceLate)
	c, z := o.company, o.zones
	machine := z.machineOf(system, "operator")
	ordinal := o.validatorOn(machine)

	must(t, z.kill(machine))
	o.payers.awaitMore(30)
	z.awaitMachine(machine, corev1.ConditionUnknown)
	o.watch.isDown(ordinal, false) // only another operator can write a newer status
	o.paysWithThree()

	o.watch.mayReturn()
	must(t, z.start(machine))
	z.awaitMachine(machine, corev1.ConditionTrue)
	o.hasFourValidators()
	c.reports(v1alpha1.ConditionFaultTolerant, v1alpha1.ReasonSurvivesOneLoss)
	o.deskHasItsRequest()
	o.end("the operator's machine dies, and returns")
}

// outage is the company of the sample with one validator in each zone. Its payers pay, and its status is watched.
type outage struct {
	*companyDrill
	zones *zones
	watch *statusWatch

	desk    *deskClient
	request string // the link of the desk's open request
}

// deskNames are the payments of the desk. One is paid before the outage, and the other one waits for its approval.
var deskNames = []string{"rent", "power"}

// beginOutage adds lines to the spec of the sample.
func beginOutage(t *testing.T, spec ...string) *outage {
	z := clusterWithZones(t)

	// The timeout lengthens the pauses of payments, so the table in docs/performance.md is measured with the default.
	var edits []string
	if os.Getenv("E2E_DEFAULT_TIMEOUTS") == "" {
		edits = []string{"params: {", fmt.Sprintf("params: {timeouts: {propose: %s}, ", longProposeTimeout)}
	}
	o := &outage{companyDrill: z.beginDrill(t, spec, edits...), zones: z}
	t.Cleanup(z.repairAll) // before the namespace is deleted
	c := o.company

	o.hasFourValidators()
	c.condition(v1alpha1.ConditionSpareStake, metav1.ConditionTrue)
	if tolerant := c.condition(v1alpha1.ConditionFaultTolerant, metav1.ConditionTrue); !strings.Contains(tolerant.Message, "zone") {
		t.Errorf("FaultTolerant knows no zones: %s", tolerant.Message)
	}

	o.desk = c.deskClient("finance", o.payers.gateway)
	o.payAtDesk(deskNames[0])
	o.openRequest()
	o.watch = c.watchStatus()
	o.payers.resetTimes()
	return o
}

func (o *outage) openRequest() {
	o.propose(deskNames[1])
	o.request = o.desk.waiting()
}

func (o *outage) propose(name string) {
	o.desk.propose(name, companyAccount.Public(), o.payers.each[0].key.Public(), "1")
}

// payAtDesk also approves what was proposed earlier.
func (o *outage) payAtDesk(names ...string) {
	keyFile := filepath.Join(o.t.TempDir(), "account.pem")
	must(o.t, keys.SavePrivateFile(keyFile, companyAccount))

	for _, name := range names {
		o.propose(name)
	}
	for link := range strings.FieldsSeq(o.desk.waiting()) {
		o.desk.run("a request is approved", fmt.Sprintf(`"$0" tx approve %s --key-file %s`, link, keyFile))
	}
	o.desk.hasSentAll()
}

func (o *outage) deskHasItsRequest() {
	o.t.Helper()
	if links := o.desk.waiting(); links == "" || links != o.request {
		o.t.Errorf("the desk has listed %q, and now lists %q", o.request, links)
	}
}

// gatherCompanions moves all pods beside the nodes to one machine, and the operator to another. It returns the first.
func (o *outage) gatherCompanions() (machine string) {
	z, namespace := o.zones, o.company.namespace
	machine = z.machineOf(namespace, "webhook-erp")
	z.move(system, "operator", z.allBut(machine)[0])
	z.move(namespace, "backup", machine)
	z.move(namespace, "export-books", machine)
	z.move(namespace, "desk-finance", machine, "company-desk-finance")

	o.company.isCurrent()
	o.openRequest() // the desk may have a new volume
	return machine
}

// companionsLeave waits until the writer and the exporter, which have no volume, continue without a machine that
// Kubernetes has found silent, and until the desk names the remedy for its volume.
func (o *outage) companionsLeave(machine string) {
	o.t.Helper()
	c, paid := o.company, int64(o.payers.highest())
	c.status("has the payments in the backup and the export", func(s *v1alpha1.PoSNetworkStatus) bool {
		return min(s.Backup.Height, s.Exports[0].Height) >= paid
	})

	node := &corev1.Node{}
	must(o.t, c.api.Get(o.t.Context(), client.ObjectKey{Name: machine}, node))
	for _, condition := range node.Status.Conditions {
		if condition.Type == corev1.NodeReady {
			o.t.Logf("backup and export continue %.0f s after Kubernetes has noticed",
				time.Since(condition.LastTransitionTime.Time).Seconds())
		}
	}

	c.status("says how to free the desk's volume", func(s *v1alpha1.PoSNetworkStatus) bool {
		return strings.Contains(s.Desks[0].Message, "kubectl -n "+c.namespace+" taint node "+machine)
	})
}

// validatorOn returns the ordinal of the validator whose volume is on a machine.
func (o *outage) validatorOn(machine string) int {
	o.t.Helper()
	for ordinal := range companyPods {
		claim := &corev1.PersistentVolumeClaim{}
		must(o.t, o.company.api.Get(o.t.Context(), o.company.key("data-"+o.company.pod(ordinal)), claim))
		if claim.Annotations["volume.kubernetes.io/selected-node"] == machine {
			return ordinal
		}
	}
	o.t.Fatalf("no validator has its volume on %s", machine)
	return 0
}

// othersRun fails if a validator was evicted before the previous one had returned.
func (o *outage) othersRun(evicted int) {
	o.t.Helper()
	for ordinal := range companyPods {
		if ordinal == evicted {
			continue
		}
		pod, err := o.company.getPod(o.t.Context(), ordinal)
		must(o.t, err)
		if pod.Status.Phase != corev1.PodRunning {
			o.t.Errorf("validator %d is evicted while %s is %s", evicted, pod.Name, pod.Status.Phase)
		}
	}
}

// paysWithThree waits until payments are final without one validator, and the status says that no other one may fail.
func (o *outage) paysWithThree() {
	o.t.Helper()
	o.company.status("has a quorum and no spare", func(s *v1alpha1.PoSNetworkStatus) bool {
		return s.ReadyValidators == "3/4" && apimeta.IsStatusConditionTrue(s.Conditions, v1alpha1.ConditionReady) &&
			apimeta.IsStatusConditionFalse(s.Conditions, v1alpha1.ConditionFaultTolerant)
	})
	o.payers.awaitMore(30)
	o.watch.isMissed()
}

// doubts waits until some conditions are not True.
func (o *outage) doubts(conditions ...string) {
	o.t.Helper()
	for _, kind := range conditions {
		o.company.status("does not say "+kind, func(s *v1alpha1.PoSNetworkStatus) bool {
			return !apimeta.IsStatusConditionTrue(s.Conditions, kind)
		})
	}
}

func (o *outage) hasFourValidators() {
	o.t.Helper()
	o.company.settles("has four validators", func(s *v1alpha1.PoSNetworkStatus) bool {
		return s.ReadyValidators == "4/4" && s.TotalStake == "4000"
	})
}

// end logs a row for the table in docs/performance.md, and checks what every outage must keep. No time fails a test, but
// a block that needs too many rounds does.
func (o *outage) end(event string) {
	t, c := o.t, o.company
	o.payers.awaitMore(30)
	c.isCurrent()
	o.payers.stop()
	times := o.payers.times
	t.Logf("pause of payments: | %s | %.1f s | %.1f s | %d |",
		event, times.longestPause.Seconds(), times.slowest.Seconds(), times.payments)

	o.payAtDesk(deskNames...)
	names := o.payers.repeatAll(c.network)
	c.hasBooksOf(names)
	c.isCurrent()
	c.status("has no warning", func(s *v1alpha1.PoSNetworkStatus) bool { return s.Warning == "" })
	o.backupIsCurrent()
	o.watch.stop()

	node := o.payers.connect(c.network).RetryingNode()
	height := max(o.watch.highest(), o.noValidatorSignedTwice(node))
	c.quickBetween(node, times.afterHeight+1, height)
	entries := c.chainEntries(node, height)
	o.deskPaidOnce(entries)
	c.booksEqual(entries, height)
	o.watch.wasNeverAhead(node, entries)
}

// noValidatorSignedTwice checks that all nodes follow one chain, which has jailed no validator. It returns its height.
func (o *outage) noValidatorSignedTwice(node *nodeclient.Client) (height uint64) {
	t, c := o.t, o.company
	var set *api.Validators
	eventually(t, "a node lists the validators", func(ctx context.Context) (err error) {
		set, err = node.Validators(ctx, 0)
		return err
	})
	for _, v := range set.Validators {
		if v.Jailed {
			t.Errorf("%s has signed twice, and was jailed in block %d", v.Address, v.JailedAt)
		}
	}

	for _, one := range c.all(companyPods) {
		eventually(t, "every node runs, and has the last block", func(ctx context.Context) error {
			who, err := one.Node(ctx)
			if err == nil && (who.State != api.StateRunning || who.Height < set.Height) {
				err = errors.New(who.State + ": " + who.Message)
			}
			return err
		})
	}
	return set.Height
}

func (o *outage) deskPaidOnce(entries []api.Entry) {
	o.t.Helper()
	sent := 0
	for _, entry := range entries {
		if entry.Account == companyAccount.Public() && entry.Kind == "sent" {
			sent++
		}
	}
	if sent != len(deskNames) {
		o.t.Errorf("the desk has made %d payments for the names %q", sent, deskNames)
	}
}
