package desired

import (
	"encoding/json"
	"fmt"
	"slices"

	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"

	"github.com/posnet/posnet/api/v1alpha1"
	"github.com/posnet/posnet/node/chain"
)

// Template identifies a current or earlier pod template of the StatefulSet.
type Template struct {
	// Revision is the ControllerRevision that stores it, and the label of its pods.
	Revision string `json:"revision"`
	// Inputs is the PodInputsAnnotation of the StatefulSet with it.
	Inputs string `json:"inputs,omitempty"`
	// Why it failed.
	Why string `json:"why,omitempty"`
	// Refused means that it failed because the API server refused its pod. Releases up to 0.7.0 do not set it, so an
	// upgrade of the operator resumes none of their rollouts, which would restart validators.
	Refused bool `json:"refused,omitempty"`
	// Same are revisions of it with other metadata of the spec, which some pods still have: they need no restart.
	Same []string `json:"same,omitempty"`
}

// Is reports whether a revision is of this template.
func (t *Template) Is(revision string) bool {
	return t != nil && (t.Revision == revision || slices.Contains(t.Same, revision))
}

// Templates is stored in an annotation of the StatefulSet.
type Templates struct {
	// Good is the newest one on which pods with a quorum of stake voted.
	Good *Template `json:"good,omitempty"`
	// Failed is one on which a pod could not run. It is not tried again until the spec changes, the pod recovers, the API
	// server no longer refuses it, or a user removes the annotation.
	Failed *Template `json:"failed,omitempty"`
}

// TemplatesOf reads the annotation. An invalid one is ignored: then a failed template is tried once more.
func TemplatesOf(set *appsv1.StatefulSet) (t Templates) {
	if json.Unmarshal([]byte(set.Annotations[TemplatesAnnotation]), &t) != nil {
		return Templates{}
	}
	return t
}

// Text is the annotation's value; empty if there is nothing to store.
func (t Templates) Text() string {
	if t == (Templates{}) {
		return ""
	}
	return encode(json.Marshal, t)
}

// RevisionTemplate is the pod template in a ControllerRevision of a StatefulSet.
func RevisionTemplate(r *appsv1.ControllerRevision) (*corev1.PodTemplateSpec, error) {
	var data struct {
		Spec struct {
			Template *corev1.PodTemplateSpec `json:"template"`
		} `json:"spec"`
	}
	if err := json.Unmarshal(r.Data.Raw, &data); err != nil || data.Spec.Template == nil {
		return nil, fmt.Errorf("ControllerRevision %s holds no pod template: %v", r.Name, err)
	}
	return data.Spec.Template, nil
}

// PodInputs is a hash of what the owner of a network chose about its pods, and of nothing from the operator. A field added to the
// API must be omitted from its JSON while unset, or the hash of every network changes with that version.
func PodInputs(in Input) string {
	s := in.Network.Spec
	if in.Private {
		s.Private = new(true) // the same choice, whether or not the spec still has it
	} else if s.Private != nil && in.PodInputs != "" {
		unstated := in
		unstated.Network = in.Network.DeepCopy()
		unstated.Network.Spec.Private = nil
		if PodInputs(unstated) == in.PodInputs {
			return in.PodInputs // to state that an open network is open restarts nothing
		}
	}
	declared := s

	if s.Telemetry.Datadog.Env == "" && in.PodInputs != "" {
		// Version 0.1.0 replaced an empty env by "dev", so for its pods both are the same choice.
		s.Telemetry.Datadog.Env = "dev"
		if first := podInputs(in, s); first == in.PodInputs {
			return first
		}
	}
	return podInputs(in, declared)
}

func podInputs(in Input, s v1alpha1.PoSNetworkSpec) string {
	// The pods do not depend on these.
	s.API.Ingress = nil
	s.API.Clients = nil
	s.API.AllowHTTP = false
	if in.Private || s.API.TokenSecret != "" {
		s.API.RequireToken = false
	}
	if s.API.TLSSecret != "" {
		s.API.TLSSecret = "any" // they mount the operator's copy
	}

	text := encode(json.Marshal, struct {
		Image       string                   `json:"image"`
		PullPolicy  string                   `json:"pullPolicy"`
		PullSecrets []string                 `json:"pullSecrets,omitempty"`
		Keys        *v1alpha1.SecretRef      `json:"keys,omitempty"`
		Resources   *v1alpha1.ResourcesSpec  `json:"resources,omitempty"`
		Scheduling  v1alpha1.SchedulingSpec  `json:"scheduling"`
		Telemetry   v1alpha1.TelemetrySpec   `json:"telemetry"`
		PodTemplate v1alpha1.PodTemplateSpec `json:"podTemplate"`
		API         v1alpha1.APISpec         `json:"api,omitzero"`
		Private     *bool                    `json:"private,omitempty"`
		Restore     *restoreInputs           `json:"restore,omitempty"`
	}{
		in.Image, s.Image.PullPolicy, s.Image.PullSecrets, s.Validators.KeysSecretRef, s.Resources, s.Scheduling, s.Telemetry,
		s.PodTemplate, s.API, s.Private, restoreInputsOf(in),
	})
	return chain.Sum([]byte(text)).String()[:16]
}
