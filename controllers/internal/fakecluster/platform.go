package fakecluster

import (
	"context"
	"errors"
	"maps"
	"slices"
	"strings"
	"testing"
	"time"

	appsv1 "k8s.io/api/apps/v1"
	batchv1 "k8s.io/api/batch/v1"
	corev1 "k8s.io/api/core/v1"
	networkingv1 "k8s.io/api/networking/v1"
	policyv1 "k8s.io/api/policy/v1"
	"k8s.io/apimachinery/pkg/api/equality"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/api/resource"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/apimachinery/pkg/types"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/client/interceptor"

	"github.com/posnet/posnet/api/v1alpha1"
	"github.com/posnet/posnet/controllers/desired"
)

// This file has what the platform of a company does to the writes of an operator.

// admission passes each write through w.admit.
func (w *Cluster) admission() interceptor.Funcs {
	return interceptor.Funcs{
		Create: func(ctx context.Context, c client.WithWatch, o client.Object, opts ...client.CreateOption) error {
			if err := w.admitted(o); err != nil {
				return err
			}
			return c.Create(ctx, o, opts...)
		},
		Patch: func(ctx context.Context, c client.WithWatch, o client.Object, p client.Patch, opts ...client.PatchOption) error {
			if err := w.admitted(o); err != nil {
				return err
			}
			return c.Patch(ctx, o, p, opts...)
		},
		Delete: func(ctx context.Context, c client.WithWatch, o client.Object, opts ...client.DeleteOption) error {
			if err := w.admitted(o.DeepCopyObject().(client.Object)); err != nil {
				return err
			}
			return c.Delete(ctx, o, opts...)
		},
		Apply: func(ctx context.Context, c client.WithWatch, config runtime.ApplyConfiguration, opts ...client.ApplyOption) error {
			if w.Admit == nil {
				return c.Apply(ctx, config, opts...)
			}
			request := config.(runtime.Unstructured)
			o, err := testScheme.New((&unstructured.Unstructured{Object: request.UnstructuredContent()}).GroupVersionKind())
			w.Must(err)
			w.Must(runtime.DefaultUnstructuredConverter.FromUnstructured(request.UnstructuredContent(), o))
			if err := w.admitted(o.(client.Object)); err != nil {
				return err
			}

			content, err := desired.Manifest(o.(client.Object))
			w.Must(err)
			request.SetUnstructuredContent(content)
			return c.Apply(ctx, config, opts...)
		},
	}
}

// answer replaces an applied manifest by the stored object.
func (w *Cluster) answer(request runtime.Unstructured) {
	manifest := &unstructured.Unstructured{Object: request.UnstructuredContent()}
	stored, err := testScheme.New(manifest.GroupVersionKind())
	w.Must(err)
	w.Get(manifest.GetName(), stored.(client.Object))
	stored.GetObjectKind().SetGroupVersionKind(manifest.GroupVersionKind())

	content, err := runtime.DefaultUnstructuredConverter.ToUnstructured(stored)
	w.Must(err)
	request.SetUnstructuredContent(content)
}

func (w *Cluster) admitted(o client.Object) error {
	if w.Admit == nil {
		return nil
	}
	_, served, err := w.Objects.Resource(o)
	w.Must(err)
	return w.Admit(served.Resource, o)
}

// PolicyText is in each refusal of the platform.
const PolicyText = "not in this company"

func Denied(resource string, o client.Object) error {
	return apierrors.NewForbidden(schema.GroupResource{Resource: resource}, o.GetName(),
		errors.New("ValidatingAdmissionPolicy 'platform' with binding 'platform' denied request: "+PolicyText))
}

func WebhookDown() error { return apierrors.NewInternalError(errors.New("failed calling webhook")) }

func ContainerOf(pod *corev1.PodSpec, name string) *corev1.Container {
	return &pod.Containers[slices.IndexFunc(pod.Containers, func(c corev1.Container) bool { return c.Name == name })]
}

// Adjust changes an object as Kyverno, Autopilot and a mesh together would. A second call changes nothing.
func Adjust(object client.Object) {
	labels := map[string]string{"cost-center": "7"}
	maps.Copy(labels, object.GetLabels())
	object.SetLabels(labels)

	switch typed := object.(type) {
	case *appsv1.StatefulSet:
		AdjustTemplate(&typed.Spec.Template)
		typed.Spec.RevisionHistoryLimit = new(int32(9))
	case *appsv1.Deployment:
		AdjustTemplate(&typed.Spec.Template)
	case *batchv1.CronJob:
		AdjustTemplate(&typed.Spec.JobTemplate.Spec.Template)
	case *corev1.Pod:
		if typed.ResourceVersion == "" { // the containers of a pod are immutable
			AdjustPod(&typed.Spec)
		}
	case *corev1.ServiceAccount:
		typed.AutomountServiceAccountToken = new(true)
	case *corev1.Service:
		typed.Spec.Ports[0].TargetPort.StrVal = "mesh"
	case *corev1.PersistentVolumeClaim:
		if typed.ResourceVersion == "" {
			typed.Spec.AccessModes = []corev1.PersistentVolumeAccessMode{corev1.ReadWriteOnce}
		}
	case *networkingv1.Ingress:
		typed.Spec.Rules[0].Host = "ledger.apps.example.com"
	case *networkingv1.NetworkPolicy:
		typed.Spec.Ingress[0].Ports = nil
	case *policyv1.PodDisruptionBudget:
		typed.Spec.UnhealthyPodEvictionPolicy = new(policyv1.IfHealthyBudget)
	}
}

func AdjustTemplate(template *corev1.PodTemplateSpec) {
	metav1.SetMetaDataLabel(&template.ObjectMeta, "cost-center", "7")
	AdjustPod(&template.Spec)
}

// AdjustPod raises requests, names a mirror and a digest, adds a toleration, and puts a sidecar first.
func AdjustPod(pod *corev1.PodSpec) {
	if pod.Containers[0].Name != "agent" {
		pod.Containers = slices.Insert(pod.Containers, 0, corev1.Container{Name: "agent", Image: "mirror/agent:1"})
		pod.Tolerations = append(pod.Tolerations, corev1.Toleration{Key: corev1.LabelArchStable, Value: "amd64"})
	}
	own := &pod.Containers[1]
	if least := resource.MustParse("250m"); own.Resources.Requests.Cpu().Cmp(least) < 0 {
		own.Resources.Requests[corev1.ResourceCPU] = least
	}
	if !strings.HasPrefix(own.Image, "mirror/") {
		own.Image = "mirror/" + own.Image + "@sha256:0123"
	}
}

// CompanyCluster has a network with every kind of object, and runs the pods of its Deployments.
type CompanyCluster struct {
	*BackedUpCluster
	Log *OperatorLog
}

// NewCompanyCluster has not reconciled yet.
func NewCompanyCluster(t *testing.T) *CompanyCluster {
	t.Helper()
	w := &CompanyCluster{BackedUpCluster: &BackedUpCluster{Stored: 5}, Log: &OperatorLog{t: t}}
	w.ReportDesks(map[string]string{"finance": ""})
	w.R, w.PrivateNodes = New(t, `{
		api: {requireToken: true, ingress: {host: ledger.example.com}},
		backup: {url: "s3://chains/demo", credentialsSecret: bucket, recipients: [`+BackupRecipient+`], verify: {}},
		desks: [{name: finance, accounts: [`+Acme+`], ingress: {host: desk.example.com}}]}`).PrivateOperator()
	w.Restart()
	w.PutSecret("bucket", map[string]string{"AWS_ACCESS_KEY_ID": "id", "AWS_SECRET_ACCESS_KEY": "key"})
	return w
}

// Restart replaces the operator by one without memory.
func (w *CompanyCluster) Restart() {
	w.RestartOperator()
	w.R.Log = w.Log.logger()
}

// Round lets the operator and Kubernetes act once. The operator may fail, but must not take a validator that the chain needs.
func (w *CompanyCluster) Round() {
	w.T.Helper()
	hasBegun, before := w.Network().Status.GenesisHash != "", len(w.ReadyPods())
	_ = w.Reconcile(w.R)
	if after := len(w.ReadyPods()); hasBegun && after < before && after < 3 {
		w.T.Fatalf("the operator has left %d of %d ready validators", after, before)
	}

	w.Kubernetes()
	w.RunDeployment(WriterName)
	w.RunDeployment(DeskName)
	w.Clock = w.Clock.Add(15 * time.Second)
}

// RunDeployment replaces the pod of a Deployment if its template has changed.
func (w *CompanyCluster) RunDeployment(name string) {
	w.T.Helper()
	d, pod := &appsv1.Deployment{}, &corev1.Pod{}
	if !w.Get(name, d) {
		return
	}
	template := d.Spec.Template
	const inputs = v1alpha1.Group + "/inputs"
	if w.Get(name, pod) {
		if equality.Semantic.DeepEqual(pod.Spec, template.Spec) && pod.Annotations[inputs] == template.Annotations[inputs] {
			return
		}
		w.Must(w.API.Delete(w.T.Context(), pod))
	}

	pod = &corev1.Pod{ObjectMeta: template.ObjectMeta, Spec: template.Spec}
	pod.Namespace, pod.Name, pod.UID = Namespace, name, w.UID()
	w.Must(w.API.Create(w.T.Context(), pod))
	pod.Status = corev1.PodStatus{Phase: corev1.PodRunning, PodIP: "10.9.9.9"}
	for _, c := range pod.Spec.Containers {
		running := corev1.ContainerState{Running: &corev1.ContainerStateRunning{}}
		pod.Status.ContainerStatuses = append(pod.Status.ContainerStatuses, corev1.ContainerStatus{Name: c.Name, Ready: true, State: running})
	}
	w.Must(w.API.Status().Update(w.T.Context(), pod))
}

// Until runs rounds until a condition holds.
func (w *CompanyCluster) Until(what string, holds func() bool) {
	w.T.Helper()
	for range 50 {
		if w.Round(); holds() {
			return
		}
	}
	w.T.Fatalf("it does not happen that %s:\n%s", what, w.Messages())
}

// Messages are those of all conditions.
func (w *Cluster) Messages() (text string) {
	for _, c := range w.Network().Status.Conditions {
		text += c.Type + " " + string(c.Status) + " " + c.Reason + ": " + c.Message + "\n"
	}
	return text
}

// IsWell reports whether the status has nothing to report.
func (w *CompanyCluster) IsWell() bool {
	for _, kind := range []string{v1alpha1.ConditionReady, v1alpha1.ConditionBackedUp, v1alpha1.ConditionDesksReady} {
		if w.Condition(kind).Status != metav1.ConditionTrue {
			return false
		}
	}
	status := w.Network().Status
	return status.Reason == v1alpha1.ReasonStable && status.Warning == "" && status.ObservedGeneration == w.Network().Generation
}

// Settle ends with a network that is well, and checks that neither this operator nor a new one writes anything then.
func (w *CompanyCluster) Settle() {
	w.T.Helper()
	w.Until("the network is well", w.IsWell)
	for range 3 {
		w.Round()
	}

	var writes []string
	w.Before = func(call string) error {
		isRead := strings.HasPrefix(call, "get ") || strings.HasPrefix(call, "list ")
		if !isRead && call != "patch status" { // which has the height
			writes = append(writes, call)
		}
		return nil
	}
	w.Round()
	w.Restart()
	w.Round()
	w.Before = nil
	if len(writes) > 0 || !w.IsWell() {
		w.T.Errorf("at rest the operator has written %v:\n%s", writes, w.Messages())
	}
}

// CompanionPods are the UIDs of the pods beside the nodes.
func (w *CompanyCluster) CompanionPods() (uids []types.UID) {
	for _, name := range []string{WriterName, DeskName} {
		pod := &corev1.Pod{}
		w.Get(name, pod)
		uids = append(uids, pod.UID)
	}
	return uids
}

func AdjustAll(_ string, o client.Object) error {
	Adjust(o)
	return nil
}

// NewAdjustedCluster has a network that is well on a platform that has always adjusted every write.
func NewAdjustedCluster(t *testing.T) *CompanyCluster {
	t.Helper()
	w := NewCompanyCluster(t)
	w.Admit = AdjustAll
	w.Settle()
	return w
}
