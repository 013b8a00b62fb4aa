package e2e

import (
	"context"
	"encoding/json"
	"encoding/pem"
	"errors"
	"fmt"
	"net/http"
	"net/http/httptest"
	"path/filepath"
	"slices"
	"strings"
	"sync/atomic"
	"testing"

	"github.com/go-logr/logr"
	admissionv1 "k8s.io/api/admission/v1"
	registration "k8s.io/api/admissionregistration/v1"
	appsv1 "k8s.io/api/apps/v1"
	batchv1 "k8s.io/api/batch/v1"
	corev1 "k8s.io/api/core/v1"
	networkingv1 "k8s.io/api/networking/v1"
	policyv1 "k8s.io/api/policy/v1"
	"k8s.io/apimachinery/pkg/api/resource"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime"
	clientgoscheme "k8s.io/client-go/kubernetes/scheme"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/webhook/admission"
)

// This file has a stand-in for the policy engine, the mesh and the proxy of a company's platform.

const (
	sidecarImage = "localhost/posnet-sidecar:test"
	mirrorImage  = "localhost/mirror/posnet:test"
	raisedCPU    = "12m"
	// deadProxy is in the pod, where nothing listens.
	deadProxy = "http://127.0.0.1:9"
)

// platform is an admission webhook for one namespace.
type platform struct {
	image string // that it replaces by [mirrorImage]
	// workloadWrites counts the operator's writes of StatefulSets and Deployments, and their dry runs.
	workloadWrites atomic.Int64
}

// startPlatform returns once the API server calls the webhook.
func (e *env) startPlatform(t *testing.T, namespace string) *platform {
	t.Helper()
	sidecar := filepath.Join(t.TempDir(), "pause")
	_, err := run(t.Context(), "env", "CGO_ENABLED=0", "go", "build", "-C", "../localkube", "-o", sidecar, "./cmd/pause")
	must(t, err)
	loadImage(t, sidecarImage, "--binary", sidecar+"=/program", "--entrypoint", "/program")
	loadImage(t, mirrorImage, "--binary", e.posnet+"=/usr/local/bin/posnet", "--entrypoint", "/usr/local/bin/posnet")

	p := &platform{image: e.image}
	webhook := &admission.Webhook{Handler: p, LogConstructor: func(logr.Logger, *admission.Request) logr.Logger { return logr.Discard() }}
	server := &httptest.Server{Listener: e.listenForPods(t), Config: &http.Server{Handler: webhook}}
	server.TLS = selfSignedFor(t, e.hostIP(t))
	server.StartTLS()
	t.Cleanup(server.Close)

	rule := func(operations []registration.OperationType, resources ...string) registration.RuleWithOperations {
		return registration.RuleWithOperations{
			Operations: operations,
			APIGroups:  []string{"*"}, APIVersions: []string{"v1"}, Resources: resources,
		}
	}
	writes := []registration.OperationType{registration.Create, registration.Update}
	config := &registration.MutatingWebhookConfiguration{
		Name: namespace,
		Webhooks: []registration.MutatingWebhook{{
			Name:                    "platform.example.com",
			AdmissionReviewVersions: []string{"v1"},
			SideEffects:             new(registration.SideEffectClassNone),
			NamespaceSelector:       &metav1.LabelSelector{MatchLabels: map[string]string{corev1.LabelMetadataName: namespace}},
			ClientConfig: registration.WebhookClientConfig{
				URL:      &server.URL,
				CABundle: pem.EncodeToMemory(&pem.Block{Type: "CERTIFICATE", Bytes: server.Certificate().Raw}),
			},
			Rules: []registration.RuleWithOperations{
				rule(writes[:1], "pods"),
				rule(writes, "statefulsets", "deployments", "cronjobs", "poddisruptionbudgets", "ingresses"),
			},
		}},
	}
	must(t, e.api.Create(t.Context(), config))
	t.Cleanup(func() { must(t, e.api.Delete(context.Background(), config)) })

	eventually(t, "the API server calls the webhook", func(ctx context.Context) error {
		probe := &networkingv1.Ingress{Namespace: namespace, Name: "probe"}
		err := e.api.Create(ctx, probe, client.DryRunAll)
		if err != nil && strings.Contains(err.Error(), errNoIngress.Error()) {
			return nil
		}
		return errors.Join(errors.New("it does not refuse an Ingress"), err)
	})
	return p
}

var (
	errNoIngress  = errors.New("hosts must be below apps.example.com")
	errZeroBudget = errors.New("a budget must allow a disruption")
)

// Handle implements [admission.Handler].
func (p *platform) Handle(_ context.Context, request admission.Request) admission.Response {
	object, _, err := clientgoscheme.Codecs.UniversalDeserializer().Decode(request.Object.Raw, nil, nil)
	if err != nil {
		return admission.Errored(http.StatusInternalServerError, err)
	}
	p.count(&request.AdmissionRequest)
	if err := p.admit(object); err != nil {
		return admission.Denied(err.Error())
	}

	admitted, err := json.Marshal(object)
	if err != nil {
		return admission.Errored(http.StatusInternalServerError, err)
	}
	return admission.PatchResponseFromRaw(request.Object.Raw, admitted)
}

func (p *platform) count(request *admissionv1.AdmissionRequest) {
	isWorkload := request.Kind.Kind == "StatefulSet" || request.Kind.Kind == "Deployment"
	if isWorkload && request.UserInfo.Username == fmt.Sprintf("system:serviceaccount:%s:%s", system, operator) {
		p.workloadWrites.Add(1)
	}
}

// admit changes an object, or returns why it is refused.
func (p *platform) admit(object runtime.Object) error {
	switch o := object.(type) {
	case *networkingv1.Ingress:
		return errNoIngress
	case *policyv1.PodDisruptionBudget:
		if o.Spec.MaxUnavailable.IntValue() == 0 {
			return errZeroBudget
		}
	case *corev1.Pod:
		p.adjust(&o.ObjectMeta, &o.Spec)
		own := &o.Spec.Containers[1]
		own.Env = append(own.Env, corev1.EnvVar{Name: "HTTP_PROXY", Value: deadProxy}, corev1.EnvVar{Name: "NO_PROXY", Value: "localhost"})
	case *appsv1.StatefulSet:
		p.adjust(&o.Spec.Template.ObjectMeta, &o.Spec.Template.Spec)
	case *appsv1.Deployment:
		p.adjust(&o.Spec.Template.ObjectMeta, &o.Spec.Template.Spec)
	case *batchv1.CronJob:
		template := &o.Spec.JobTemplate.Spec.Template
		p.adjust(&template.ObjectMeta, &template.Spec)
	}
	return nil
}

// adjust adds a label, puts a sidecar first, raises the request and names the mirror. A second call changes nothing.
func (p *platform) adjust(meta *metav1.ObjectMeta, pod *corev1.PodSpec) {
	metav1.SetMetaDataLabel(meta, "cost-center", "7")

	sidecar := corev1.Container{
		Name: "agent", Image: sidecarImage, ImagePullPolicy: corev1.PullNever,
		SecurityContext: &corev1.SecurityContext{
			AllowPrivilegeEscalation: new(false),
			Capabilities:             &corev1.Capabilities{Drop: []corev1.Capability{"ALL"}},
		},
	}
	others := slices.DeleteFunc(pod.Containers, func(c corev1.Container) bool { return c.Name == sidecar.Name })
	pod.Containers = slices.Insert(others, 0, sidecar)

	own := &pod.Containers[1]
	own.Resources.Requests[corev1.ResourceCPU] = resource.MustParse(raisedCPU)
	if own.Image == p.image {
		own.Image = mirrorImage
	}
}
