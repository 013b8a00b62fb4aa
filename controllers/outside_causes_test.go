package controllers

import (
	"cmp"
	"context"
	"errors"
	"os"
	"regexp"
	"slices"
	"strings"
	"testing"
	"time"

	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/api/resource"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/client/interceptor"

	"github.com/posnet/posnet/api/v1alpha1"
	"github.com/posnet/posnet/controllers/desired"
	"github.com/posnet/posnet/controllers/internal/problem"
)

// outsideCause is something outside the operator that stalls a network.
type outsideCause struct {
	spec         string // empty: one validator
	running      bool   // the network is Ready before
	reason, says string
	grace        time.Duration // for how long it must not be Stalled
	rollsOut     bool          // the image changes to v2 while the cause lasts
	apply        applyCause
}

// applyCause makes a cause, and returns what its message asks a person to do.
type applyCause func(w *fakeCluster, r *Reconciler) (remove func())

var errQuota = apierrors.NewForbidden(corev1.Resource("objects"), testName, errors.New("status unknown for quota"))

var outsideCauses = map[string]outsideCause{
	"a quota on Secrets": {
		reason: v1alpha1.ReasonObjectRefused, says: "quota", grace: problem.GracePeriod,
		apply: failingCalls("create *v1.Secret", errQuota),
	},
	"a quota on claims": {
		reason: v1alpha1.ReasonObjectRefused, says: "quota", grace: problem.GracePeriod,
		apply: failingCalls("create *v1.PersistentVolumeClaim", errQuota),
	},
	"a quota on Services and ConfigMaps": {
		reason: v1alpha1.ReasonObjectRefused, says: "quota", grace: problem.GracePeriod,
		apply: failingCalls("apply", errQuota),
	},
	"a quota on pods": {
		spec:   `{validators: {replicas: 2}}`,
		reason: v1alpha1.ReasonPodsNotCreated, says: "quota", grace: problem.GracePeriod,
		apply: func(w *fakeCluster, _ *Reconciler) func() {
			w.quota = 1
			return func() { w.quota = 0 }
		},
	},
	"a policy that demands a label": {
		spec: `{validators: {replicas: 1}, faucet: {enabled: true}, api: {clients: [{name: shop}]},
webhooks: [{name: erp, assets: [POS], url: "https://erp.example"}]}`,
		reason: v1alpha1.ReasonObjectRefused, says: "spec.metadata", apply: demandLabelOfObjects,
	},
	"a webhook that is down": {
		reason: v1alpha1.ReasonReconcileFailing, says: "failed calling webhook", grace: time.Minute,
		apply: failingCalls("apply", apierrors.NewInternalError(errors.New("failed calling webhook"))),
	},
	"no default storage class": {
		reason: v1alpha1.ReasonVolumePending, says: "no default storage class", grace: problem.GracePeriod,
		apply: claimWithoutVolume(""),
	},
	"a missing storage class": {
		spec:   `{validators: {replicas: 1}, storage: {storageClassName: ssd}}`,
		reason: v1alpha1.ReasonVolumePending, says: `storage class "ssd" does not exist`, grace: problem.GracePeriod,
		apply: claimWithoutVolume(`storageclass.storage.k8s.io "ssd" not found`),
	},
	"a provisioner that times out": {
		spec:   `{validators: {replicas: 1}, storage: {storageClassName: ssd}}`,
		reason: v1alpha1.ReasonVolumePending, says: "DeadlineExceeded", grace: 70 * time.Second,
		apply: claimWithoutVolume("DeadlineExceeded"),
	},
	"a quota on larger volumes": {
		running: true, reason: v1alpha1.ReasonVolumeCannotGrow, says: "quota",
		apply: func(w *fakeCluster, r *Reconciler) func() {
			w.edit(func(n *v1alpha1.PoSNetwork) { n.Spec.Storage.Size = new(resource.MustParse("20Gi")) })
			return failingCalls("patch *v1.PersistentVolumeClaim", errQuota)(w, r)
		},
	},
	"a registry that is down": {
		reason: v1alpha1.ReasonPodStuck, says: "kubectl delete pod demo-0", grace: problem.GracePeriod,
		apply: func(w *fakeCluster, _ *Reconciler) func() {
			w.noImage["posnet:v1"] = true
			return func() {
				clear(w.noImage)
				w.must(w.api.Delete(w.t.Context(), &w.pods()[0]))
			}
		},
	},
	"a registry that is down in a rollout": {
		spec: `{}`, running: true, rollsOut: true,
		reason: v1alpha1.ReasonRolloutBlocked, says: "cannot pull", grace: problem.GracePeriod,
		apply: func(w *fakeCluster, _ *Reconciler) func() {
			w.noImage["posnet:v2"] = true
			return func() { clear(w.noImage) }
		},
	},
	"a long backoff in a rollout": {
		spec: `{}`, running: true, rollsOut: true,
		reason: v1alpha1.ReasonRolloutBlocked, grace: problem.GracePeriod,
		says: "kubectl -n default delete pod demo-3 && kubectl -n default annotate statefulset demo posnet.dev/templates-",
		apply: func(w *fakeCluster, _ *Reconciler) func() {
			w.noImage["posnet:v2"] = true
			return func() {
				w.must(w.api.Delete(w.t.Context(), &w.pods()[3]))
				clear(w.noImage)
				w.kubernetes()
				w.retryTemplate()
			}
		},
	},
	"a quota in a rollout": {
		spec: `{}`, running: true, rollsOut: true,
		reason: v1alpha1.ReasonPodsNotCreated, grace: problem.GracePeriod, // the reverted pod is refused too
		says: "raise the ResourceQuota",
		apply: func(w *fakeCluster, _ *Reconciler) func() {
			w.limitMemory("1536Mi")
			return func() { w.limitMemory("2Gi") }
		},
	},
	"a policy on the labels of pods in a rollout": {
		spec: `{}`, running: true, rollsOut: true,
		reason: v1alpha1.ReasonPodsNotCreated, grace: problem.GracePeriod, // the reverted pod is refused too
		says: "spec.metadata",
		apply: func(w *fakeCluster, _ *Reconciler) func() {
			w.requireTeamLabel()
			return func() { w.declareTeam("books") }
		},
	},
	"a missing PriorityClass in a rollout": {
		spec: `{}`, running: true, rollsOut: true,
		reason: v1alpha1.ReasonRolloutBlocked, grace: problem.GracePeriod,
		says: "no PriorityClass",
		apply: func(w *fakeCluster, _ *Reconciler) func() {
			w.refused = "posnet:v2"
			return func() { w.refused = "" }
		},
	},
	"a missing Secret in a rollout": {
		spec: `{}`, running: true, rollsOut: true,
		reason: v1alpha1.ReasonRolloutBlocked, grace: problem.GracePeriod,
		says: "Secret tokens does not exist",
		apply: func(w *fakeCluster, _ *Reconciler) func() {
			w.edit(func(n *v1alpha1.PoSNetwork) { n.Spec.API.TokenSecret = "tokens" })
			return func() { w.putSecret("tokens", map[string]string{"token": "the-first-token-0123456789"}) }
		},
	},
	"a missing pull Secret in a rollout": {
		spec: `{}`, running: true, rollsOut: true,
		reason: v1alpha1.ReasonStartAtRisk, grace: problem.GracePeriod,
		says: "Secret registry does not exist",
		apply: func(w *fakeCluster, _ *Reconciler) func() {
			w.edit(func(n *v1alpha1.PoSNetwork) { n.Spec.Image.PullSecrets = []string{"registry"} })
			return func() { w.putSecret("registry", map[string]string{corev1.DockerConfigJsonKey: "{}"}) }
		},
	},
	"a policy on the labels of pods": {
		reason: v1alpha1.ReasonPodsNotCreated, says: "spec.metadata", grace: problem.GracePeriod,
		apply: func(w *fakeCluster, _ *Reconciler) func() {
			w.requireTeamLabel()
			return func() { w.declareTeam("books") }
		},
	},
	"a backup that denies access": {
		reason: v1alpha1.ReasonBackupNotChecked, says: "kubectl delete pod demo-", grace: problem.GracePeriod,
		apply: func(w *fakeCluster, _ *Reconciler) func() {
			w.declareSurveyedBackup(v1alpha1.OtherChainsRefuse, surveyEnd(1, "posnet: access denied"))
			return func() { w.survey = surveyEnd(0, `{"chains":[]}`) }
		},
	},
	"a missing service account": {
		spec:   `{validators: {replicas: 1}, podTemplate: {serviceAccountName: chain}}`,
		reason: v1alpha1.ReasonStartAtRisk, says: "ServiceAccount chain", grace: time.Minute,
		apply: func(w *fakeCluster, _ *Reconciler) func() { return func() { w.createServiceAccount("chain") } },
	},
	"a deleted Secret of the treasury": {
		running: true, reason: v1alpha1.ReasonTreasuryMissing, apply: deletedSecret(desired.TreasuryName(testName)),
	},
	"a deleted Secret of the faucet": {
		spec:    `{validators: {replicas: 1}, faucet: {enabled: true}}`,
		running: true, reason: v1alpha1.ReasonFaucetMissing, apply: deletedSecret(desired.FaucetName(testName)),
	},
	"an empty Secret of the ceremony": {
		reason: v1alpha1.ReasonCeremonySecretInvalid, says: "kubectl delete secret demo-ceremony ",
		apply: objectInTheWay(&corev1.Secret{}, desired.CeremonyName(testName)),
	},
	"an empty ConfigMap of the genesis": {
		reason: v1alpha1.ReasonGenesisInvalid, says: "kubectl delete configmap demo-genesis ",
		apply: objectInTheWay(&corev1.ConfigMap{}, desired.GenesisName(testName)),
	},
	"a Service of the same name": {
		reason: v1alpha1.ReasonConflict, apply: objectInTheWay(&corev1.Service{}, desired.APIServiceName(testName)),
	},
	"a full disk": {
		running: true, reason: v1alpha1.ReasonDiskFull,
		apply: func(w *fakeCluster, _ *Reconciler) func() {
			w.full[desired.ClaimName(testName, 0)] = true
			return func() { clear(w.full) }
		},
	},
	"a halted chain": {
		running: true, reason: v1alpha1.ReasonChainHalted,
		apply: func(w *fakeCluster, _ *Reconciler) func() {
			w.stuck = true
			return func() { w.stuck = false }
		},
	},
}

// The reasons without a row in outsideCauses.
const (
	// A person decides about the spec, keys, money or the ledger.
	reasonsForAPerson = `InvalidSpec TemplateChanged UpgradeRefused DiskNearlyFull AddressChanged GenesisMissing
		GenesisMismatch GenesisConflict IdentityRefused TreasuryMismatch TreasuryEmpty TreasuryKeysChanged FeeRefillsCapped
		NodeStopped DataDamaged NodesDisagree KeysAtRisk ValidatorLost ValidatorExcluded ChainLost OtherChain Recovering
		RecoveryRefused Restored RestoreRefused InvitationInvalid InvitationMismatch InvitationTooOld NotAdmitted
		PeerNotPrivate OldVolumes ForeignClaim`
	// These need the fixtures of their own tests, or more than two minutes.
	reasonsTestedApart = `CertificateMissing CertificateInvalid CertificateExpired RestoreFailed
		WaitingForAddress ObjectContested NodeTrouble NoProgress WrongClusterDomain`
	// These are only declared beside reasons of Degraded.
	reasonsThatNeverStall = `Restoring Held Rehearsal SkippingBlocks WaitingForInvitation CertificateValid
		WaitingForCertificate CertificateExpiring IngressCertificateMissing IngressNeedsHTTPS`
)

func TestEveryReasonOfDegradedHasAnOutsideCauseOrNeedsAPerson(t *testing.T) {
	t.Parallel()
	known := strings.Fields(reasonsForAPerson + " " + reasonsTestedApart + " " + reasonsThatNeverStall)
	for _, cause := range outsideCauses {
		known = append(known, cause.reason)
	}
	source, err := os.ReadFile("../api/v1alpha1/conditions.go")
	if err != nil {
		t.Fatal(err)
	}

	stalls, constant := regexp.MustCompile(`//.*(Degraded|Stalled)`), regexp.MustCompile(`Reason\w+ += "(\w+)"`)
	checked := 0
	for group := range strings.SplitSeq(string(source), "\n\n") {
		if !stalls.MatchString(group) {
			continue
		}
		for _, match := range constant.FindAllStringSubmatch(group, -1) {
			checked++
			if !slices.Contains(known, match[1]) {
				t.Errorf("%s needs a row in outsideCauses, or an entry in reasonsForAPerson", match[1])
			}
		}
	}
	if checked < 50 {
		t.Errorf("only %d reasons were found", checked)
	}
}

func TestTheOperatorNamesAnOutsideCauseAndContinuesWhenItIsGone(t *testing.T) {
	t.Parallel()
	for name, cause := range outsideCauses {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			w := newFakeCluster(t, cmp.Or(cause.spec, `{validators: {replicas: 1}}`))
			r := w.operator()
			is := func(kind string) bool { return w.condition(kind).Status == metav1.ConditionTrue }
			if cause.running {
				w.untilReady(r)
			}
			if cause.rollsOut {
				w.rounds(r, 1)
				w.declareTag("v2")
			}

			began, remove := w.clock, cause.apply(w, r)
			w.followRequeues(r, 90*time.Second, func() bool { return is(v1alpha1.ConditionStalled) })
			w.wantStalled(cause.reason, cause.says)
			if after := w.condition(v1alpha1.ConditionStalled).LastTransitionTime.Sub(began); after < cause.grace {
				t.Errorf("it is Stalled after %s, want at least %s", after, cause.grace)
			}

			healthy := w.readyPods()
			remove()
			w.followRequeues(r, 2*time.Minute, func() bool { return is(v1alpha1.ConditionReady) && !is(v1alpha1.ConditionStalled) })
			if cause.rollsOut {
				w.followRequeues(r, 2*time.Minute, func() bool { return strings.Contains(w.tags(), "v2") })
				w.followRequeues(r, 5*time.Minute, func() bool { return w.tags() == "v2 v2 v2 v2" })
				return
			}
			for _, uid := range healthy {
				if !slices.Contains(w.readyPods(), uid) {
					t.Error("a healthy validator was stopped")
				}
			}
		})
	}
}

func TestAProblemIsNamedInItsGracePeriodWhichOnlyANewSpecRepeats(t *testing.T) {
	t.Parallel()
	w := newFakeCluster(t, `{validators: {replicas: 1}}`)
	r := w.operator()
	claimWithoutVolume("")(w, r)
	w.rounds(r, 2)
	w.wantCondition(v1alpha1.ConditionReady, metav1.ConditionFalse, v1alpha1.ReasonProgressing, "no default storage class")

	w.outlastGrace(r)
	w.must(w.reconcile(w.operator()))
	w.wantStalled(v1alpha1.ReasonVolumePending, "kubectl get storageclass")

	w.edit(func(*v1alpha1.PoSNetwork) {})
	w.must(w.reconcile(r))
	w.wantCondition(v1alpha1.ConditionStalled, metav1.ConditionFalse, v1alpha1.ReasonAsExpected, "")
}

// followRequeues reconciles until done, and never sooner than Reconcile asks for: no watch event helps.
func (w *fakeCluster) followRequeues(r *Reconciler, limit time.Duration, done func() bool) {
	w.t.Helper()
	for end := w.clock.Add(limit); !w.clock.After(end); {
		result, err := r.Reconcile(w.t.Context(), request)
		if err != nil {
			result.RequeueAfter = 30 * time.Second // the manager's longest backoff
		}
		if result.RequeueAfter == 0 {
			w.t.Fatal("no further reconcile is planned")
		}

		w.kubernetes()
		for _, pod := range w.pods() {
			if pod.Status.StartTime == nil {
				pod.Status.StartTime = new(metav1.NewTime(w.clock))
				w.must(w.api.Status().Update(w.t.Context(), &pod))
			}
		}
		w.clock = w.clock.Add(max(result.RequeueAfter, 10*time.Second)) // shorter steps only cost time
		if done() {
			return
		}
	}
	w.t.Fatalf("after %s: %+v", limit, w.network().Status.Conditions)
}

// outlastGrace reconciles when the problems that the operator has seen no longer count as passing.
func (w *fakeCluster) outlastGrace(r *Reconciler) {
	w.t.Helper()
	w.clock = w.clock.Add(problem.GracePeriod)
	w.must(w.reconcile(r))
}

func failingCalls(prefix string, err error) applyCause {
	return func(w *fakeCluster, _ *Reconciler) func() {
		w.before = func(call string) error {
			if strings.HasPrefix(call, prefix) {
				return err
			}
			return nil
		}
		return func() { w.before = nil }
	}
}

// demandLabelOfObjects refuses each object without a label. Once spec.metadata has it, such an object fails the test.
func demandLabelOfObjects(w *fakeCluster, r *Reconciler) func() {
	admit := func(o metav1.Object, write func() error) error {
		if o.GetLabels()["team"] != "" {
			return write()
		}
		if w.network().Spec.Metadata != nil {
			w.t.Errorf("spec.metadata does not reach %s", o.GetName())
		}
		return apierrors.NewBadRequest(`admission webhook "policy" denied the request: the label team is required`)
	}
	r.Client = interceptor.NewClient(r.Client.(client.WithWatch), interceptor.Funcs{
		Create: func(ctx context.Context, c client.WithWatch, o client.Object, opts ...client.CreateOption) error {
			return admit(o, func() error { return c.Create(ctx, o, opts...) })
		},
		Apply: func(ctx context.Context, c client.WithWatch, o runtime.ApplyConfiguration, opts ...client.ApplyOption) error {
			return admit(o.(metav1.Object), func() error { return c.Apply(ctx, o, opts...) })
		},
	})
	return func() { w.declareTeam("books") }
}

// claimWithoutVolume keeps the first claim pending. Its warning, if it has one, outlives the cause.
func claimWithoutVolume(warning string) applyCause {
	return func(w *fakeCluster, r *Reconciler) func() {
		setPhase := func(phase corev1.PersistentVolumeClaimPhase) {
			claim := w.claimAt(0)
			claim.Status.Phase = phase
			w.must(w.api.Status().Update(w.t.Context(), claim))
		}
		w.must(w.reconcile(r))
		setPhase(corev1.ClaimPending)
		w.unplaced[0] = true
		if warning != "" {
			w.warn(w.claimAt(0).UID, "ProvisioningFailed", warning)
		}
		return func() { setPhase("") } // it is provisioned like a new one
	}
}

func deletedSecret(name string) applyCause {
	return func(w *fakeCluster, _ *Reconciler) func() {
		saved := &corev1.Secret{}
		w.get(name, saved)
		w.must(w.api.Delete(w.t.Context(), saved))
		saved.ResourceVersion = ""
		return func() { w.must(w.api.Create(w.t.Context(), saved)) }
	}
}

func objectInTheWay(kind client.Object, name string) applyCause {
	return func(w *fakeCluster, _ *Reconciler) func() {
		o := kind.DeepCopyObject().(client.Object)
		o.SetName(name)
		o.SetNamespace(testNamespace)
		w.must(w.api.Create(w.t.Context(), o))
		return func() { w.must(w.api.Delete(w.t.Context(), o)) }
	}
}
