package plugin

import (
	"context"
	"encoding/base64"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"maps"
	"slices"
	"strings"
	"sync"
	"testing"

	"github.com/spf13/cobra"

	"github.com/posnet/posnet/hack/testing/require"
	"github.com/posnet/posnet/internal/saved"
)

// fakeAPI is a kubectl with objects, for the commands that save and restore them.
type fakeAPI struct {
	t  *testing.T
	mu sync.Mutex // held during a call
	// objects are by "NAMESPACE/kind/name". Namespaces and volumes have no namespace.
	objects map[string]*saved.Object
	// operator runs before each read of a PoSNetwork.
	operator func(n *saved.Object)
	// fail returns the error of a call, if it is to have one. It may be nil.
	fail func(line string) error

	writes    []string // such as "create shop/secret/web-treasury"
	arguments []string // of all calls
}

func newFakeAPI(t *testing.T) *fakeAPI {
	return &fakeAPI{t: t, objects: map[string]*saved.Object{}, operator: func(*saved.Object) {}}
}

func (f *fakeAPI) plugin() *cobra.Command {
	run := func(ctx context.Context, w io.Writer, args []string) error { return f.kubectl(ctx, nil, w, args) }
	return newRoot(&cluster{run: run, feed: f.kubectl})
}

func objectKey(namespace, kind, name string) string {
	kind = strings.TrimSuffix(strings.ToLower(kind), "s.posnet.dev")
	if kind == "namespace" || kind == "persistentvolume" {
		namespace = ""
	}
	return namespace + "/" + kind + "/" + name
}

// add stores an object that is given as JSON.
func (f *fakeAPI) add(namespace, manifest string) *saved.Object {
	o := &saved.Object{APIVersion: "v1"}
	require.NoError(f.t, json.Unmarshal([]byte(manifest), o))
	o.Metadata.Namespace, o.Metadata.ResourceVersion = namespace, "1"
	f.objects[objectKey(namespace, o.Kind, o.Metadata.Name)] = o
	return o
}

// addSecret stores a Secret with pairs of keys and values.
func (f *fakeAPI) addSecret(namespace, name string, pairs ...string) *saved.Object {
	o := f.add(namespace, fmt.Sprintf(`{"kind":"Secret","metadata":{"name":%q,"labels":{},"annotations":{}},"data":{}}`, name))
	for pair := range slices.Chunk(pairs, 2) {
		o.Data[pair[0]] = base64.StdEncoding.EncodeToString([]byte(pair[1]))
	}
	return o
}

// secret returns a value of a Secret, or "".
func (f *fakeAPI) secret(namespace, name, key string) string {
	o := f.objects[objectKey(namespace, "secret", name)]
	if o == nil {
		return ""
	}
	value, err := base64.StdEncoding.DecodeString(o.Data[key])
	require.NoError(f.t, err)
	return string(value)
}

func (f *fakeAPI) kubectl(_ context.Context, stdin io.Reader, w io.Writer, args []string) error {
	f.mu.Lock()
	defer f.mu.Unlock()
	f.arguments = append(f.arguments, args...)
	flags, words := map[string]string{"--namespace": "default"}, []string{}
	for _, arg := range args {
		if name, value, _ := strings.Cut(arg, "="); strings.HasPrefix(arg, "--") {
			flags[name] = value
		} else {
			words = append(words, arg)
		}
	}
	if f.fail != nil {
		if err := f.fail(strings.Join(words, " ")); err != nil {
			return err
		}
	}

	namespace := flags["--namespace"]
	switch verb := words[0]; verb {
	case "get":
		return f.get(w, flags, words[1:])
	case "exec":
		_, err := io.WriteString(w, `{"height":40,"blockTime":"1999-12-01T10:00:00.000Z"}`)
		return err
	case "create", "replace":
		return f.write(verb, namespace, stdin)
	}

	kind, name, _ := strings.Cut(words[1], "/")
	key := objectKey(namespace, kind, name)
	f.writes = append(f.writes, words[0]+" "+key)
	if words[0] == "delete" {
		delete(f.objects, key)
		return nil
	}
	return f.patch(f.objects[key], flags)
}

func (f *fakeAPI) get(w io.Writer, flags map[string]string, what []string) error {
	_, everywhere := flags["--all-namespaces"]
	label, value, _ := strings.Cut(flags["--selector"], "=")

	var found []*saved.Object
	for _, key := range slices.Sorted(maps.Keys(f.objects)) {
		o := f.objects[key]
		isNamed := slices.ContainsFunc(what, func(arg string) bool {
			kind, name, _ := strings.Cut(arg, "/")
			return objectKey(flags["--namespace"], kind, name) == key
		})
		isListed := !strings.Contains(what[0], "/") && strings.Contains(what[0], strings.ToLower(o.Kind)+"s") &&
			(everywhere || o.Kind == "PersistentVolume" || o.Metadata.Namespace == flags["--namespace"]) && o.Metadata.Labels[label] == value
		if isNamed && o.Kind == "PoSNetwork" {
			f.operator(o)
		}
		if isNamed || isListed {
			found = append(found, o)
		}
	}

	switch byName := strings.Contains(what[0], "/"); {
	case byName && len(found) == 0:
		return nil
	case byName && len(what) == 1:
		return json.NewEncoder(w).Encode(found[0])
	}
	return json.NewEncoder(w).Encode(map[string]any{"kind": "List", "items": found})
}

func (f *fakeAPI) write(verb, namespace string, stdin io.Reader) error {
	o := new(saved.Object)
	if err := json.NewDecoder(stdin).Decode(o); err != nil {
		return err
	}
	key := objectKey(namespace, o.Kind, o.Metadata.Name)
	old := f.objects[key]
	switch {
	case o.Kind != "Namespace" && f.objects["/namespace/"+namespace] == nil:
		return errors.New("the namespace does not exist")
	case verb == "create" && (old != nil || o.Metadata.UID != "" || o.Metadata.OwnerReferences != nil):
		return errors.New("it exists already, or has fields of another cluster")
	case verb == "replace" && (old == nil || old.Metadata.ResourceVersion != o.Metadata.ResourceVersion):
		return errors.New("conflict")
	}

	o.Metadata.Namespace, o.Metadata.UID, o.Metadata.Generation = namespace, "new", 1
	o.Metadata.ResourceVersion += "1"
	f.objects[key] = o
	f.writes = append(f.writes, verb+" "+key)
	return nil
}

func (f *fakeAPI) patch(o *saved.Object, flags map[string]string) error {
	if flags["--type"] == "merge" {
		return json.Unmarshal([]byte(flags["--patch"]), o)
	}

	var operations []struct {
		Op, Path string
		Value    any
	}
	err := json.Unmarshal([]byte(flags["--patch"]), &operations)
	for _, operation := range operations {
		field := strings.TrimPrefix(operation.Path, "/spec/")
		o.Spec[field] = operation.Value
		if operation.Op == "remove" {
			delete(o.Spec, field)
		}
	}
	o.Metadata.Generation++
	return err
}
