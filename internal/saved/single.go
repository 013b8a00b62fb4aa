package saved

import (
	"context"
	"fmt"
	"slices"
	"strings"
)

// RestoreSingle puts the Secrets and ConfigMaps with these names back, also beside a network that runs. One that exists
// with other content is refused unless replace is set, as for a Secret that the operator has generated again.
func (c *Cluster) RestoreSingle(ctx context.Context, f *File, namespace string, names []string, replace bool) (*Result, error) {
	wanted, err := f.dataNamed(names)
	if err != nil {
		return nil, err
	}
	r, err := c.begin(ctx, f, Options{Namespace: namespace})
	if err != nil {
		return nil, err
	}

	var writes []*Object
	for _, o := range wanted {
		ref, existing := o.Ref(), r.present[o.Ref()]
		isRestored := r.live != nil && r.live.Spec.has("restore") && r.live.Metadata.UID != f.UID
		switch {
		case ref == secret(f.Network.Spec.text(keysField)) && isRestored:
			return nil, fmt.Errorf("the saved %s has the keys of validators from before the restore, "+
				"which must never sign again", ref)
		case existing == nil:
			writes = append(writes, o)
		case existing.hasDataOf(o):
			c.Note(ref.String() + " is as it was saved")
		case existing.Immutable:
			return nil, fmt.Errorf("%s exists with other content and is immutable, so nothing was changed. It may have a newer "+
				"key. If you are sure that the saved one is right, delete it, and repeat this command", ref)
		case replace:
			writes = append(writes, o.replacing(existing))
		default:
			return nil, fmt.Errorf("%s exists with other content, so nothing was changed. If the operator has generated it "+
				"again, or you are sure that the saved one is right, add --replace", ref)
		}
	}

	if err := c.writeAll(ctx, writes); err != nil {
		return nil, err
	}
	return r.result(stateObjectsRestored, c.plugin("status", r.name)), nil
}

// dataNamed returns the Secrets and ConfigMaps with these names.
func (f *File) dataNamed(names []string) (found []*Object, err error) {
	var all []string
	for _, o := range f.Objects {
		if !o.Ref().isData() {
			continue
		}
		all = append(all, o.Metadata.Name)
		if slices.Contains(names, o.Metadata.Name) {
			found = append(found, o)
		}
	}

	for _, name := range names {
		if !slices.Contains(all, name) {
			return nil, fmt.Errorf("the file has no Secret or ConfigMap %q; it has %s", name, strings.Join(all, ", "))
		}
	}
	return found, nil
}
