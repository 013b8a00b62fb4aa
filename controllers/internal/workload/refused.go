package workload

import (
	"context"
	"time"

	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"

	"github.com/posnet/posnet/controllers/desired"
	"github.com/posnet/posnet/controllers/internal/kube"
	"github.com/posnet/posnet/controllers/internal/problem"
)

// A template that fails leaves a pod, which shows when the cause is gone. One that the API server refuses leaves none.
// So the operator asks with a dry run, which stops no validator.

// refusalPrefix begins [desired.Template.Why] of a refused template.
const refusalPrefix = "the API server refuses pods of the new template: "

// dryRunInterval is how often the API server is asked about a refused template. It is shorter than
// [problem.GracePeriod], so that a refusal that has passed is never Stalled.
const dryRunInterval = 20 * time.Second

// retry is the evidence on which a refused template was tried again.
type retry struct {
	inputs    string // of the template
	estimated bool   // a quota refused the dry run, but seemed to suffice for replacing pods
}

func wasRefused(t *desired.Template) bool { return t != nil && t.Refused }

// retryRefused returns nil and its evidence once the pods of a refused template would be admitted, and until then the
// template with the present reason. It returns any other template unchanged. want is the StatefulSet as the spec declares it.
func (s *Syncer) retryRefused(
	ctx context.Context, in *Input, failed *desired.Template, want *appsv1.StatefulSet,
) (*desired.Template, retry) {
	m, now := s.Memory, s.Now()
	if !wasRefused(failed) || in.LiveTemplate().Inputs == failed.Inputs {
		m.lastDryRun = now // the missing pod first returns on the reverted template
		return failed, retry{}
	}
	if now.Sub(m.lastDryRun) < dryRunInterval {
		return failed, retry{}
	}
	m.lastDryRun = now

	refusal, estimated, err := s.dryRun(ctx, in, want)
	if refusal != "" || apierrors.IsInternalError(err) { // the latter while a webhook is down
		m.lastRetry = retry{}
	}
	if err != nil { // it must not keep the StatefulSet from being applied
		s.Objects.Log.WarnContext(ctx, "The dry run of a refused pod has failed", "reason", "DryRunFailed", "error", err)
		return failed, retry{}
	}
	if refusal != "" {
		stillRefused := *failed
		stillRefused.Why = refusalPrefix + refusal
		return &stillRefused, retry{}
	}

	// A policy may admit the dry run and refuse the real pod. That must not stop a validator again and again.
	evidence := retry{inputs: failed.Inputs, estimated: estimated}
	if evidence == m.lastRetry {
		return failed, retry{}
	}
	return nil, evidence
}

// recordResumption remembers and announces a retry, once the StatefulSet has its template. The zero value is no retry.
func (s *Syncer) recordResumption(in *Input, evidence retry) {
	if evidence == (retry{}) {
		return
	}
	if in.MissingSince.IsZero() {
		s.Memory.lastRetry = evidence
	}
	s.Objects.Eventf(nil, corev1.EventTypeNormal, "RolloutResumed", "ReplacePod",
		"Resuming the rollout: quotas and admission policies now admit pods of the new template")
}

// dryRun returns why the pods could not be replaced by those of want; empty if they could. See [retry] for estimated.
func (s *Syncer) dryRun(ctx context.Context, in *Input, want *appsv1.StatefulSet) (refusal string, estimated bool, err error) {
	pod := firstPod(want, in.StatefulSet.UID)
	err = s.Objects.DryRunner(pod).Create(ctx, pod)
	var quotaRefusal string
	switch {
	case err == nil, apierrors.IsAlreadyExists(err): // the name is checked after admission
	case kube.Classify(err) != kube.ClassRefused, kube.LacksRight(err):
		return "", false, err
	case isQuotaRefusal(err.Error()) && in.MissingSince.IsZero():
		// Quotas are checked last, so all else has passed. They count the dry run as a further pod, which a rollout never has.
		quotaRefusal = err.Error()
	default:
		return err.Error(), false, nil
	}

	refusal, err = s.quotaShortage(ctx, in, want, quotaRefusal)
	return refusal, quotaRefusal != "", err
}

// firstPod is the pod that the controller would create for ordinal 0 of a StatefulSet with that UID.
func firstPod(set *appsv1.StatefulSet, uid types.UID) *corev1.Pod {
	template := set.Spec.Template.DeepCopy()
	pod := &corev1.Pod{ObjectMeta: template.ObjectMeta, Spec: template.Spec}
	pod.Name, pod.Namespace = desired.PodName(set.Name, 0), set.Namespace
	pod.OwnerReferences = []metav1.OwnerReference{
		{APIVersion: set.APIVersion, Kind: set.Kind, Name: set.Name, UID: uid, Controller: new(true)},
	}

	data := corev1.Volume{
		Name:                  set.Spec.VolumeClaimTemplates[0].Name,
		PersistentVolumeClaim: &corev1.PersistentVolumeClaimVolumeSource{ClaimName: desired.ClaimName(set.Name, 0)},
	}
	pod.Spec.Volumes = append(pod.Spec.Volumes, data)
	return pod
}

// refusalAdvice is what to do about the API server's refusal of a pod.
func refusalAdvice(refusal string) string {
	if isQuotaRefusal(refusal) {
		return "raise the ResourceQuota, or lower spec.resources"
	}
	return "remove that cause, or correct the spec" + problem.MetadataAdvice(refusal)
}
