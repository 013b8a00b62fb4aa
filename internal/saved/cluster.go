package saved

import (
	"bytes"
	"context"
	"encoding/json"
	"fmt"
	"slices"
	"strings"

	"golang.org/x/sync/errgroup"
)

// Cluster is one namespace of a cluster.
type Cluster struct {
	// Kubectl runs kubectl for that namespace, and returns its output. input is its standard input, and may be nil.
	// It must be safe for concurrent use.
	Kubectl func(ctx context.Context, input []byte, args ...string) ([]byte, error)
	// Command returns a command of kubectl for that namespace, which a person can paste.
	Command func(args ...string) string
	// Note reports a step, and Warn something that needs attention.
	Note, Warn func(text string)
}

// present has the objects that exist, of those that were asked for.
type present map[Ref]*Object

// kubectl asks for one name after the other, so several processes share a long list. Starting one costs about as much as
// a few requests to a distant cluster.
const (
	namesPerProcess = 12
	maxProcesses    = 4
)

// get needs no permission to list objects.
func (c *Cluster) get(ctx context.Context, refs ...Ref) (present, error) {
	shares := slices.Collect(slices.Chunk(refs, max(namesPerProcess, len(refs)/maxProcesses+1)))
	answers := make([][]*Object, len(shares))
	var reads errgroup.Group
	for i, share := range shares {
		reads.Go(func() (err error) {
			args := []string{"get"}
			for _, ref := range share {
				args = append(args, ref.argument())
			}
			answers[i], err = c.read(ctx, append(args, "--ignore-not-found")...)
			return err
		})
	}
	if err := reads.Wait(); err != nil {
		return nil, err
	}
	return byRef(slices.Concat(answers...)), nil
}

func byRef(objects []*Object) present {
	found := present{}
	for _, o := range objects {
		found[o.Ref()] = o
	}
	return found
}

// getNetwork returns nil if there is none.
func (c *Cluster) getNetwork(ctx context.Context, name string) (*Object, error) {
	ref := Ref{kindNetwork, name}
	found, err := c.get(ctx, ref)
	if err != nil && strings.Contains(err.Error(), "doesn't have a resource type") {
		return nil, fmt.Errorf("this cluster has no operator of posnet: check the context, or install it with %q, "+
			"as docs/install.md describes", installCommand)
	}
	return found[ref], err
}

const installCommand = "helm upgrade --install posnet charts/posnet --namespace posnet-system --create-namespace"

// mustGetNetwork fails if there is none.
func (c *Cluster) mustGetNetwork(ctx context.Context, name string) (*Object, error) {
	n, err := c.getNetwork(ctx, name)
	if err == nil && n == nil {
		return nil, fmt.Errorf("the PoSNetwork %s has been deleted", name)
	}
	return n, err
}

// read runs a kubectl get, which prints nothing, one object or a list.
func (c *Cluster) read(ctx context.Context, args ...string) ([]*Object, error) {
	out, err := c.Kubectl(ctx, nil, append(args, "--output=json")...)
	if err != nil {
		return nil, fmt.Errorf("read the cluster: %w", err)
	}
	if len(bytes.TrimSpace(out)) == 0 {
		return nil, nil
	}

	var answer struct {
		Object
		Items []*Object
	}
	if err := unmarshal(out, &answer); err != nil {
		return nil, fmt.Errorf("read the answer of kubectl: %w", err)
	}
	if strings.HasSuffix(answer.Kind, "List") {
		return answer.Items, nil
	}
	return []*Object{&answer.Object}, nil
}

// write creates an object, or replaces it if it has a resource version. Strict validation keeps an older CRD from
// dropping a field, such as spec.restore.rehearsal.
func (c *Cluster) write(ctx context.Context, o *Object) error {
	verb := "create"
	if o.Metadata.ResourceVersion != "" {
		verb = "replace"
	}
	manifest, err := json.Marshal(o)
	if err != nil {
		return err
	}

	if _, err := c.Kubectl(ctx, manifest, verb, "--validate=strict", "--filename=-"); err != nil {
		if strings.Contains(err.Error(), "unknown field") {
			return fmt.Errorf("%s %s: %w; upgrade the operator and its CRD, and repeat this command", verb, o.Ref(), err)
		}
		return fmt.Errorf("%s %s: %w", verb, o.Ref(), err)
	}
	c.Note(verb + "d " + o.Ref().String())
	return nil
}

func (c *Cluster) writeAll(ctx context.Context, objects []*Object) error {
	for _, o := range objects {
		if err := c.write(ctx, o); err != nil {
			return err
		}
	}
	return nil
}

// fieldManager keeps Flux from undoing a patch: it removes the fields of every manager whose name begins with kubectl.
const fieldManager = "--field-manager=posnet-plugin"

// patch is not for a Secret: the patch is an argument of kubectl. kind is "merge" or "json".
func (c *Cluster) patch(ctx context.Context, ref Ref, kind string, patch any) error {
	text, err := json.Marshal(patch)
	if err != nil {
		return err
	}
	_, err = c.Kubectl(ctx, nil, "patch", ref.argument(), "--type="+kind, "--patch="+string(text), fieldManager)
	if err != nil {
		return fmt.Errorf("patch %s: %w", ref, err)
	}
	return nil
}

func (c *Cluster) delete(ctx context.Context, ref Ref) error {
	if _, err := c.Kubectl(ctx, nil, "delete", ref.argument(), "--ignore-not-found", "--wait=false"); err != nil {
		return fmt.Errorf("delete %s: %w", ref, err)
	}
	return nil
}

// in returns another namespace of the cluster, only for reading. Of two flags, kubectl takes the last.
func (c *Cluster) in(namespace string) *Cluster {
	return &Cluster{Kubectl: func(ctx context.Context, input []byte, args ...string) ([]byte, error) {
		return c.Kubectl(ctx, input, append(args, "--namespace="+namespace)...)
	}}
}

func isForbidden(err error) bool {
	return err != nil && strings.Contains(err.Error(), " is forbidden: ")
}

// plugin returns a command of the plugin.
func (c *Cluster) plugin(args ...string) string {
	return c.Command(append([]string{"posnet"}, args...)...)
}
