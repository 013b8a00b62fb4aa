package controllers_test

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
	"github.com/posnet/posnet/controllers"
	"github.com/posnet/posnet/controllers/desired"
	"github.com/posnet/posnet/controllers/internal/fakecluster"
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
type applyCause func(w *fakecluster.Cluster, r *controllers.Reconciler) (remove func())

var errQuota = apierrors.NewForbidden(corev1.Resource("objects"), fakecluster.Name, errors.New("status unknown for quota"))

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
		apply: func(w *fakecluster.Cluster, _ *controllers.Reconciler) func() {
			w.Quota = 1
			return func() { w.Quota = 0 }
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
		apply: func(w *fakecluster.Cluster, r *controllers.Reconciler) func() {
			w.Edit(func(n *v1alpha1.PoSNetwork) { n.Spec.Storage.Size = new(resource.MustParse("20Gi")) })
			return failingCalls("patch *v1.PersistentVolumeClaim", errQuota)(w, r)
		},
	},
	"a registry that is down": {
		reason: v1alpha1.ReasonPodStuck, says: "kubectl delete pod demo-0", grace: problem.GracePeriod,
		apply: func(w *fakecluster.Cluster, _ *controllers.Reconciler) func() {
			w.NoImage["posnet:v1"] = true
			return func() {
				clear(w.NoImage)
				w.Must(w.API.Delete(w.T.Context(), &w.Pods()[0]))
			}
		},
	},
	"a registry that is down in a rollout": {
		spec: `{}`, running: true, rollsOut: true,
		reason: v1alpha1.ReasonRolloutBlocked, says: "cannot pull", grace: problem.GracePeriod,
		apply: func(w *fakecluster.Cluster, _ *controllers.Reconciler) func() {
			w.NoImage["posnet:v2"] = true
			return func() { clear(w.NoImage) }
		},
	},
	"a long backoff in a rollout": {
		spec: `{}`, running: true, rollsOut: true,
		reason: v1alpha1.ReasonRolloutBlocked, grace: problem.GracePeriod,
		says: "kubectl -n default delete pod demo-3 && kubectl -n default annotate statefulset demo posnet.dev/templates-",
		apply: func(w *fakecluster.Cluster, _ *controllers.Reconciler) func() {
			w.NoImage["posnet:v2"] = true
			return func() {
				w.Must(w.API.Delete(w.T.Context(), &w.Pods()[3]))
				clear(w.NoImage)
				w.Kubernetes()
				retryTemplate(w)
			}
		},
	},
	"a quota in a rollout": {
		spec: `{}`, running: true, rollsOut: true,
		reason: v1alpha1.ReasonPodsNotCreated, grace: problem.GracePeriod, // the reverted pod is refused too
		says: "raise the ResourceQuota",
		apply: func(w *fakecluster.Cluster, _ *controllers.Reconciler) func() {
			w.LimitMemory("1536Mi")
			return func() { w.LimitMemory("2Gi") }
		},
	},
	"a policy on the labels of pods in a rollout": {
		spec: `{}`, running: true, rollsOut: true,
		reason: v1alpha1.ReasonPodsNotCreated, grace: problem.GracePeriod, // the reverted pod is refused too
		says: "spec.metadata",
		apply: func(w *fakecluster.Cluster, _ *controllers.Reconciler) func() {
			w.RequireTeamLabel()
			return func() { w.DeclareTeam("books") }
		},
	},
	"a missing PriorityClass in a rollout": {
		spec: `{}`, running: true, rollsOut: true,
		reason: v1alpha1.ReasonRolloutBlocked, grace: problem.GracePeriod,
		says: "no PriorityClass",
		apply: func(w *fakecluster.Cluster, _ *controllers.Reconciler) func() {
			w.Refused = "posnet:v2"
			return func() { w.Refused = "" }
		},
	},
	"a missing Secret in a rollout": {
		spec: `{}`, running: true, rollsOut: true,
		reason: v1alpha1.ReasonRolloutBlocked, grace: problem.GracePeriod,
		says: "Secret tokens does not exist",
		apply: func(w *fakecluster.Cluster, _ *controllers.Reconciler) func() {
			w.Edit(func(n *v1alpha1.PoSNetwork) { n.Spec.API.TokenSecret = "tokens" })
			return func() { w.PutSecret("tokens", map[string]string{"token": "the-first-token-0123456789"}) }
		},
	},
	"a missing pull Secret in a rollout": {
		spec: `{}`, running: true, rollsOut: true,
		reason: v1alpha1.ReasonStartAtRisk, grace: problem.GracePeriod,
		says: "Secret registry does not exist",
		apply: func(w *fakecluster.Cluster, _ *controllers.Reconciler) func() {
			w.Edit(func(n *v1alpha1.PoSNetwork) { n.Spec.Image.PullSecrets = []string{"registry"} })
			return func() { w.PutSecret("registry", map[string]string{corev1.DockerConfigJsonKey: "{}"}) }
		},
	},
	"a policy on the labels of pods": {
		reason: v1alpha1.ReasonPodsNotCreated, says: "spec.metadata", grace: problem.GracePeriod,
		apply: func(w *fakecluster.Cluster, _ *controllers.Reconciler) func() {
			w.RequireTeamLabel()
			return func() { w.DeclareTeam("books") }
		},
	},
	"a backup that denies access": {
		reason: v1alpha1.ReasonBackupNotChecked, says: "kubectl delete pod demo-", grace: problem.GracePeriod,
		apply: func(w *fakecluster.Cluster, _ *controllers.Reconciler) func() {
			w.DeclareSurveyedBackup(v1alpha1.OtherChainsRefuse, fakecluster.SurveyEnd(1, "posnet: access denied"))
			return func() { w.Survey = fakecluster.SurveyEnd(0, `{"chains":[]}`) }
		},
	},
	"a missing service account": {
		spec:   `{validators: {replicas: 1}, podTemplate: {serviceAccountName: chain}}`,
		reason: v1alpha1.ReasonStartAtRisk, says: "ServiceAccount chain", grace: time.Minute,
		apply: func(w *fakecluster.Cluster, _ *controllers.Reconciler) func() {
			return func() { createServiceAccount(w, "chain") }
		},
	},
	"a deleted Secret of the treasury": {
		running: true, reason: v1alpha1.ReasonTreasuryMissing, apply: deletedSecret(desired.TreasuryName(fakecluster.Name)),
	},
	"a deleted Secret of the faucet": {
		spec:    `{validators: {replicas: 1}, faucet: {enabled: true}}`,
		running: true, reason: v1alpha1.ReasonFaucetMissing, apply: deletedSecret(desired.FaucetName(fakecluster.Name)),
	},
	"an empty Secret of the ceremony": {
		reason: v1alpha1.ReasonCeremonySecretInvalid, says: "kubectl delete secret demo-ceremony ",
		apply: objectInTheWay(&corev1.Secret{}, desired.CeremonyName(fakecluster.Name)),
	},
	"an empty ConfigMap of the genesis": {
		reason: v1alpha1.ReasonGenesisInvalid, says: "kubectl delete configmap demo-genesis ",
		apply: objectInTheWay(&corev1.ConfigMap{}, desired.GenesisName(fakecluster.Name)),
	},
	"a Service of the same name": {
		reason: v1alpha1.ReasonConflict, apply: objectInTheWay(&corev1.Service{}, desired.APIServiceName(fakecluster.Name)),
	},
	"a full disk": {
		running: true, reason: v1alpha1.ReasonDiskFull,
		apply: func(w *fakecluster.Cluster, _ *controllers.Reconciler) func() {
			w.Full[desired.ClaimName(fakecluster.Name, 0)] = true
			return func() { clear(w.Full) }
		},
	},
	"a halted chain": {
		running: true, reason: v1alpha1.ReasonChainHalted,
		apply: func(w *fakecluster.Cluster, _ *controllers.Reconciler) func() {
			w.Stuck = true
			return func() { w.Stuck = false }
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
			w := fakecluster.New(t, cmp.Or(cause.spec, `{validators: {replicas: 1}}`))
			r := w.Operator()
			is := func(kind string) bool { return w.Condition(kind).Status == metav1.ConditionTrue }
			if cause.running {
				w.UntilReady(r)
			}
			if cause.rollsOut {
				w.Rounds(r, 1)
				w.DeclareTag("v2")
			}

			began, remove := w.Clock, cause.apply(w, r)
			w.FollowRequeues(r, 90*time.Second, func() bool { return is(v1alpha1.ConditionStalled) })
			w.WantStalled(cause.reason, cause.says)
			if after := w.Condition(v1alpha1.ConditionStalled).LastTransitionTime.Sub(began); after < cause.grace {
				t.Errorf("it is Stalled after %s, want at least %s", after, cause.grace)
			}

			healthy := w.ReadyPods()
			remove()
			w.FollowRequeues(r, 2*time.Minute, func() bool { return is(v1alpha1.ConditionReady) && !is(v1alpha1.ConditionStalled) })
			if cause.rollsOut {
				w.FollowRequeues(r, 2*time.Minute, func() bool { return strings.Contains(w.Tags(), "v2") })
				w.FollowRequeues(r, 5*time.Minute, func() bool { return w.Tags() == "v2 v2 v2 v2" })
				return
			}
			for _, uid := range healthy {
				if !slices.Contains(w.ReadyPods(), uid) {
					t.Error("a healthy validator was stopped")
				}
			}
		})
	}
}

func TestAProblemIsNamedInItsGracePeriodWhichOnlyANewSpecRepeats(t *testing.T) {
	t.Parallel()
	w := fakecluster.New(t, `{validators: {replicas: 1}}`)
	r := w.Operator()
	claimWithoutVolume("")(w, r)
	w.Rounds(r, 2)
	w.WantCondition(v1alpha1.ConditionReady, metav1.ConditionFalse, v1alpha1.ReasonProgressing, "no default storage class")

	w.OutlastGrace(r)
	w.Must(w.Reconcile(w.Operator()))
	w.WantStalled(v1alpha1.ReasonVolumePending, "kubectl get storageclass")

	w.Edit(func(*v1alpha1.PoSNetwork) {})
	w.Must(w.Reconcile(r))
	w.WantCondition(v1alpha1.ConditionStalled, metav1.ConditionFalse, v1alpha1.ReasonAsExpected, "")
}

func failingCalls(prefix string, err error) applyCause {
	return func(w *fakecluster.Cluster, _ *controllers.Reconciler) func() {
		w.Before = func(call string) error {
			if strings.HasPrefix(call, prefix) {
				return err
			}
			return nil
		}
		return func() { w.Before = nil }
	}
}

// demandLabelOfObjects refuses each object without a label. Once spec.metadata has it, such an object fails the test.
func demandLabelOfObjects(w *fakecluster.Cluster, r *controllers.Reconciler) func() {
	admit := func(o metav1.Object, write func() error) error {
		if o.GetLabels()["team"] != "" {
			return write()
		}
		if w.Network().Spec.Metadata != nil {
			w.T.Errorf("spec.metadata does not reach %s", o.GetName())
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
	return func() { w.DeclareTeam("books") }
}

// claimWithoutVolume keeps the first claim pending. Its warning, if it has one, outlives the cause.
func claimWithoutVolume(warning string) applyCause {
	return func(w *fakecluster.Cluster, r *controllers.Reconciler) func() {
		setPhase := func(phase corev1.PersistentVolumeClaimPhase) {
			claim := w.ClaimAt(0)
			claim.Status.Phase = phase
			w.Must(w.API.Status().Update(w.T.Context(), claim))
		}
		w.Must(w.Reconcile(r))
		setPhase(corev1.ClaimPending)
		w.Unplaced[0] = true
		if warning != "" {
			w.Warn(w.ClaimAt(0).UID, "ProvisioningFailed", warning)
		}
		return func() { setPhase("") } // it is provisioned like a new one
	}
}

func deletedSecret(name string) applyCause {
	return func(w *fakecluster.Cluster, _ *controllers.Reconciler) func() {
		saved := &corev1.Secret{}
		w.Get(name, saved)
		w.Must(w.API.Delete(w.T.Context(), saved))
		saved.ResourceVersion = ""
		return func() { w.Must(w.API.Create(w.T.Context(), saved)) }
	}
}

func objectInTheWay(kind client.Object, name string) applyCause {
	return func(w *fakecluster.Cluster, _ *controllers.Reconciler) func() {
		o := kind.DeepCopyObject().(client.Object)
		o.SetName(name)
		o.SetNamespace(fakecluster.Namespace)
		w.Must(w.API.Create(w.T.Context(), o))
		return func() { w.Must(w.API.Delete(w.T.Context(), o)) }
	}
}
