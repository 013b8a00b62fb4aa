package saved

import (
	"bytes"
	"encoding/base64"
	"encoding/json"
	"errors"
	"io"
	"maps"
	"strings"
	"time"
)

// Object is a Kubernetes object of any kind that this package reads or writes.
type Object struct {
	APIVersion string   `json:"apiVersion"`
	Kind       string   `json:"kind"`
	Metadata   Metadata `json:"metadata"`

	// These are the fields of a Secret or a ConfigMap. The values of a Secret stay in base64.
	Type       string            `json:"type,omitempty"`
	Immutable  bool              `json:"immutable,omitempty"`
	Data       map[string]string `json:"data,omitempty"`
	BinaryData map[string]string `json:"binaryData,omitempty"`

	// Spec is kept whole, also with fields that this release does not know.
	Spec   Fields `json:"spec,omitzero"`
	Status Status `json:"status,omitzero"`
}

// Metadata is that of an object. A file has only its name, labels and annotations.
type Metadata struct {
	Name        string            `json:"name"`
	Namespace   string            `json:"namespace,omitempty"`
	Labels      map[string]string `json:"labels,omitempty"`
	Annotations map[string]string `json:"annotations,omitempty"`

	UID               string    `json:"uid,omitempty"`
	ResourceVersion   string    `json:"resourceVersion,omitempty"`
	Generation        int64     `json:"generation,omitempty"`
	CreationTimestamp time.Time `json:"creationTimestamp,omitzero"`
	DeletionTimestamp string    `json:"deletionTimestamp,omitempty"`
	OwnerReferences   []Fields  `json:"ownerReferences,omitempty"`
	Finalizers        []string  `json:"finalizers,omitempty"`
}

// Ref returns its kind and name.
func (o *Object) Ref() Ref { return Ref{o.Kind, o.Metadata.Name} }

// portable returns a copy without what the object has only in one cluster and namespace.
func (o *Object) portable() *Object {
	annotations := maps.Clone(o.Metadata.Annotations)
	maps.DeleteFunc(annotations, func(key, _ string) bool {
		// Tools such as kubectl apply keep a copy of the object, with its secrets, in an annotation.
		isCopy := strings.Contains(key, "applied") || strings.HasSuffix(key, "/original")
		marksBound := strings.HasPrefix(key, "pv.") || strings.HasPrefix(key, "volume.")
		return isCopy || marksBound || key == MarkerAnnotation
	})

	return &Object{
		APIVersion: o.APIVersion, Kind: o.Kind,
		Metadata: Metadata{Name: o.Metadata.Name, Labels: maps.Clone(o.Metadata.Labels), Annotations: annotations},
		Type:     o.Type, Immutable: o.Immutable, Data: maps.Clone(o.Data), BinaryData: maps.Clone(o.BinaryData),
		Spec: o.Spec.clone(),
	}
}

// value returns a value of a Secret or a ConfigMap as it is stored, or "". o may be nil.
func (o *Object) value(key string) string {
	if o == nil {
		return ""
	}
	return o.Data[key]
}

// withToken returns a copy that has another token.
func (o *Object) withToken(token string) *Object {
	next := *o
	next.Data = map[string]string{}
	maps.Copy(next.Data, o.Data)
	next.Data[tokenKey] = token
	return &next
}

// replacing returns a copy that replaces the object in the cluster, unless that has changed since it was read.
func (o *Object) replacing(present *Object) *Object {
	next := *o
	next.Metadata.ResourceVersion = present.Metadata.ResourceVersion
	return &next
}

func (o *Object) hasDataOf(other *Object) bool {
	return maps.Equal(o.Data, other.Data) && maps.Equal(o.BinaryData, other.BinaryData)
}

// controller returns the kind and the UID of the object's controller; both are empty without one.
func (o *Object) controller() (kind, uid string) {
	for _, owner := range o.Metadata.OwnerReferences {
		if owner.isTrue("controller") {
			return owner.text("kind"), owner.text("uid")
		}
	}
	return "", ""
}

// isOfClient reports whether it is the Secret of a declared client, which the operator makes from the issued tokens.
func (o *Object) isOfClient(network string) bool {
	return strings.HasPrefix(o.Metadata.Name, network+clientInfix) && o.Metadata.Labels[networkLabel] == network
}

// isOfCompanion reports whether it is the claim or the generated Secret of a desk or a webhook.
func (o *Object) isOfCompanion(network string) bool {
	component := o.Metadata.Labels[componentLabel]
	isCompanion := strings.HasPrefix(component, "desk-") || strings.HasPrefix(component, "webhook-")
	return isCompanion && o.Metadata.Name == network+"-"+component
}

// encoded returns a text as the value of a Secret.
func encoded(text string) string { return base64.StdEncoding.EncodeToString([]byte(text)) }

// unmarshal is json.Unmarshal, but keeps the digits of the numbers in [Fields].
func unmarshal(text []byte, into any) error {
	decoder := json.NewDecoder(bytes.NewReader(text))
	decoder.UseNumber()
	if err := decoder.Decode(into); err != nil {
		return err
	}
	if _, err := decoder.Token(); !errors.Is(err, io.EOF) {
		return errors.New("text follows the end of the JSON")
	}
	return nil
}
