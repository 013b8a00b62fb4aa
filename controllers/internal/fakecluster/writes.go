package fakecluster

import (
	"context"
	"reflect"
	"strconv"

	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/runtime"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/client/interceptor"
)

// withDirectWrites adds writes that copy objects. The fake client of controller-runtime converts an object to JSON
// several times for each write, so it gets only the unusual ones, such as those of an outdated object.
func (s *store) withDirectWrites(funcs interceptor.Funcs) interceptor.Funcs {
	funcs.Update = func(ctx context.Context, c client.WithWatch, o client.Object, opts ...client.UpdateOption) error {
		if s.replace(o, "") {
			return nil
		}
		return c.Update(ctx, o, opts...)
	}
	funcs.SubResourceUpdate = func(
		ctx context.Context, c client.Client, sub string, o client.Object, opts ...client.SubResourceUpdateOption,
	) error {
		if s.replace(o, sub) {
			return nil
		}
		return c.SubResource(sub).Update(ctx, o, opts...)
	}
	funcs.Patch = func(ctx context.Context, c client.WithWatch, o client.Object, p client.Patch, opts ...client.PatchOption) error {
		if isDifference(p) && s.replace(o, "") {
			return nil
		}
		return c.Patch(ctx, o, p, opts...)
	}
	funcs.SubResourcePatch = func(
		ctx context.Context, c client.Client, sub string, o client.Object, p client.Patch, opts ...client.SubResourcePatchOption,
	) error {
		if isDifference(p) && s.replace(o, sub) {
			return nil
		}
		return c.SubResource(sub).Patch(ctx, o, p, opts...)
	}
	funcs.Apply = s.apply
	return funcs
}

// isDifference reports whether a patch is from client.MergeFrom. If the stored object has not changed since it was
// read, the result of such a patch is the object of the call.
func isDifference(p client.Patch) bool {
	return reflect.TypeOf(p) == reflect.TypeOf(client.MergeFrom(nil))
}

// replace stores o, or with the subresource "status" only its status. It does nothing and returns false unless o has the
// stored resource version and the write neither starts nor ends a deletion.
func (s *store) replace(o client.Object, subresource string) bool {
	_, resource, err := s.Resource(o)
	if err != nil || subresource != "" && subresource != "status" {
		return false
	}
	found, err := s.Get(resource, o.GetNamespace(), o.GetName())
	if err != nil || reflect.TypeOf(found) != reflect.TypeOf(o) {
		return false
	}

	stored := found.(client.Object)
	version, err := strconv.Atoi(stored.GetResourceVersion())
	current := err == nil && o.GetResourceVersion() == stored.GetResourceVersion()
	startsDeletion := !o.GetDeletionTimestamp().Equal(stored.GetDeletionTimestamp())
	endsDeletion := o.GetDeletionTimestamp() != nil && len(o.GetFinalizers()) == 0 && len(stored.GetFinalizers()) > 0
	if !current || startsDeletion || endsDeletion {
		return false
	}

	if subresource == "" {
		copyStatus(o, stored)
	} else {
		copyStatus(stored, o)
		reflect.ValueOf(o).Elem().Set(reflect.ValueOf(stored).Elem())
	}
	o.SetResourceVersion(strconv.Itoa(version + 1))
	return s.Update(resource, o, o.GetNamespace()) == nil
}

func copyStatus(to, from client.Object) {
	if status := reflect.ValueOf(to).Elem().FieldByName("Status"); status.IsValid() {
		status.Set(reflect.ValueOf(from).Elem().FieldByName("Status"))
	}
}

// apply is server-side apply with one field manager, and with lists that are replaced as a whole. What the operator
// does with fields that others own is tested on a real API server, see package manager.
func (s *store) apply(ctx context.Context, c client.WithWatch, config runtime.ApplyConfiguration, _ ...client.ApplyOption) error {
	manifest := &unstructured.Unstructured{Object: config.(runtime.Unstructured).UnstructuredContent()}
	blank, err := s.scheme.New(manifest.GroupVersionKind())
	if err != nil {
		return err
	}
	o := blank.(client.Object)
	key := manifest.GetKind() + "/" + manifest.GetName()

	err = s.read(client.ObjectKeyFromObject(manifest), o)
	if apierrors.IsNotFound(err) {
		manifest.SetResourceVersion("")
		s.applied.Store(key, manifest.Object)
		if err := runtime.DefaultUnstructuredConverter.FromUnstructured(manifest.Object, o); err != nil {
			return err
		}
		return c.Create(ctx, o)
	}
	if err != nil {
		return err
	}

	fields, err := runtime.DefaultUnstructuredConverter.ToUnstructured(o)
	if err != nil {
		return err
	}
	version := o.GetResourceVersion()
	last, _ := s.applied.Load(key)
	mergeApplied(fields, last, manifest.Object)
	if err := runtime.DefaultUnstructuredConverter.FromUnstructured(fields, o); err != nil {
		return err
	}
	if o.GetResourceVersion() == "" {
		o.SetResourceVersion(version)
	}

	replaced := s.replace(o, "")
	if !replaced {
		return c.Update(ctx, o) // which reports the conflict
	}
	s.applied.Store(key, manifest.Object)
	return nil
}

// mergeApplied sets the fields of next in live, and removes those that only the manifest before it had.
func mergeApplied(live map[string]any, before any, next map[string]any) {
	last, _ := before.(map[string]any)
	for name, old := range last {
		if _, kept := next[name]; kept {
			continue
		}
		nested, isMap := live[name].(map[string]any)
		if isMap {
			mergeApplied(nested, old, nil)
		}
		if len(nested) == 0 {
			delete(live, name)
		}
	}

	for name, value := range next {
		wanted, wantsMap := value.(map[string]any)
		nested, isMap := live[name].(map[string]any)
		if wantsMap && isMap {
			mergeApplied(nested, last[name], wanted)
		} else {
			live[name] = value
		}
	}
}
