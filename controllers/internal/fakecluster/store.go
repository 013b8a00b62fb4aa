package fakecluster

import (
	"reflect"
	"slices"
	"strings"
	"sync"

	apimeta "k8s.io/apimachinery/pkg/api/meta"
	"k8s.io/apimachinery/pkg/labels"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/apimachinery/pkg/runtime/serializer"
	clienttesting "k8s.io/client-go/testing"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/client/apiutil"
)

// store holds the objects of the API in memory. It records no managed fields: to compute them takes most of the time of a
// write.
type store struct {
	clienttesting.ObjectTracker
	scheme  *runtime.Scheme
	applied sync.Map // the last manifest of server-side apply, by kind and name
}

func newStore(s *runtime.Scheme) *store {
	return &store{ObjectTracker: clienttesting.NewObjectTracker(s, serializer.NewCodecFactory(s).UniversalDecoder()), scheme: s}
}

// read and readList copy objects; the client of controller-runtime would encode and decode each one as JSON.
func (s *store) read(key client.ObjectKey, into client.Object) error {
	_, resource, err := s.Resource(into)
	if err != nil {
		return err
	}
	found, err := s.Get(resource, key.Namespace, key.Name)
	if err != nil {
		return err
	}
	asRead(found)
	reflect.ValueOf(into).Elem().Set(reflect.ValueOf(found).Elem())
	return nil
}

func (s *store) readList(into client.ObjectList, opts ...client.ListOption) error {
	kind, resource, err := s.Resource(into)
	if err != nil {
		return err
	}
	o := (&client.ListOptions{}).ApplyOptions(opts)
	list, err := s.List(resource, kind, o.Namespace)
	if err != nil {
		return err
	}
	found, err := apimeta.ExtractList(list)
	if err != nil {
		return err
	}
	found = slices.DeleteFunc(found, func(one runtime.Object) bool {
		asRead(one)
		return o.LabelSelector != nil && !o.LabelSelector.Matches(labels.Set(one.(client.Object).GetLabels()))
	})
	slices.SortFunc(found, func(a, b runtime.Object) int {
		return strings.Compare(a.(client.Object).GetName(), b.(client.Object).GetName())
	})
	return apimeta.SetList(into, found)
}

// Resource is where objects of a kind are, or of the kind that a list is of.
func (s *store) Resource(o runtime.Object) (schema.GroupVersionKind, schema.GroupVersionResource, error) {
	kind, err := apiutil.GVKForObject(o, s.scheme)
	kind.Kind = strings.TrimSuffix(kind.Kind, "List")
	resource, _ := apimeta.UnsafeGuessKindToResource(kind)
	return kind, resource, err
}

// asRead takes away what clients do not get.
func asRead(o runtime.Object) {
	o.GetObjectKind().SetGroupVersionKind(schema.GroupVersionKind{})
	o.(client.Object).SetManagedFields(nil)
}
