package saved

import (
	"cmp"
	"context"
	"fmt"
	"maps"
	"slices"
	"time"

	"golang.org/x/sync/errgroup"
)

// Collect reads all that a file must have of a network. It also describes what the network needs and no file can have.
func (c *Cluster) Collect(ctx context.Context, name string) (f *File, notSaved []string, err error) {
	n, err := c.mustGetNetwork(ctx, name)
	if err != nil {
		return nil, nil, err
	}
	f, err = c.collect(ctx, n)
	if err != nil {
		return nil, nil, err
	}

	named := lastingReferencesOf(n.Spec)
	c.warnOfMissing(f, named)
	return f, describeUnsaved(n.Spec, named), nil
}

// collect returns the file that a save would write now.
func (c *Cluster) collect(ctx context.Context, n *Object) (*File, error) {
	f, err := newFile(n)
	if err != nil {
		return nil, err
	}

	var objects present
	var reads errgroup.Group
	reads.Go(func() (err error) {
		f.NamespaceLabels, err = c.namespaceLabels(ctx, f.Namespace)
		return err
	})
	reads.Go(func() (err error) {
		objects, err = c.collectObjects(ctx, n, lastingReferencesOf(n.Spec))
		return err
	})
	if err := reads.Wait(); err != nil {
		return nil, err
	}

	for _, o := range objects {
		f.Objects = append(f.Objects, o.portable())
	}
	slices.SortFunc(f.Objects, func(a, b *Object) int {
		return cmp.Or(cmp.Compare(b.Kind, a.Kind), cmp.Compare(a.Metadata.Name, b.Metadata.Name))
	})
	return f, nil
}

// newFile returns a file without objects.
func newFile(n *Object) (*File, error) {
	name := n.Metadata.Name
	if n.isRehearsal() {
		return nil, fmt.Errorf("%s is a rehearsal, whose file would not bring the real network back: save the original", name)
	}

	f := &File{
		Kind: fileKind, Version: fileVersion, SavedAt: time.Now().UTC().Truncate(time.Second),
		Namespace: n.Metadata.Namespace, UID: n.Metadata.UID, Treasury: n.Status.Treasury,
		Block: n.Status.HighestBlock, Image: n.Status.Image, Network: n.portable(),
	}
	if f.GenesisHash.UnmarshalText([]byte(n.Status.GenesisHash)) != nil {
		return nil, fmt.Errorf("%s has no genesis yet: save it when it is Ready", name)
	}
	for _, v := range n.Status.Validators {
		f.Validators = append(f.Validators, v.Validator)
	}
	return f, nil
}

// collectObjects returns the Secrets, ConfigMaps and claims of a network.
func (c *Cluster) collectObjects(ctx context.Context, n *Object, named []reference) (present, error) {
	name := n.Metadata.Name
	refs := slices.Concat(generatedFor(name, n.Spec), refsOf(named), []Ref{accessOf(name)})
	refs = slices.DeleteFunc(refs, func(r Ref) bool { return !r.isData() })
	for _, v := range n.Status.Validators { // by name, since a claim that the user has made may lack the label
		refs = append(refs, claimOf(name, v.Ordinal))
	}

	// One list has most of them, however large the network is. Each of the others takes a request.
	list, err := c.read(ctx, "get", "secrets,persistentvolumeclaims", "--selector="+networkLabel+"="+name)
	if err != nil {
		return nil, err
	}
	labelled := byRef(list)
	objects, err := c.get(ctx, slices.DeleteFunc(distinct(refs), func(r Ref) bool { return labelled[r] != nil })...)
	if err != nil {
		return nil, err
	}

	// A desk or webhook that was removed from the spec keeps its Secret, for when it is declared again.
	for ref, o := range labelled {
		if slices.Contains(refs, ref) || o.Kind == kindClaim || o.isOfCompanion(name) {
			objects[ref] = o
		}
	}

	// Until a restored network is opened, the token of its clients is kept aside.
	access, token := objects[accessOf(name)], tokenSecretOf(name, n.Spec)
	if hasTemporaryToken(objects[token], access) {
		objects[token] = objects[token].withToken(access.value(heldKey))
	}
	maps.DeleteFunc(objects, func(ref Ref, _ *Object) bool {
		return ref == accessOf(name) && !slices.Contains(refsOf(named), ref)
	})
	return objects, nil
}

func (c *Cluster) warnOfMissing(f *File, named []reference) {
	name, spec := f.Name(), f.Network.Spec
	needed := []Ref{configMap(name + genesisSuffix), secret(name + treasurySuffix)}
	if spec.isTrue("faucet.enabled") {
		needed = append(needed, secret(name+faucetSuffix))
	}
	for _, r := range named {
		if r.isData() && !r.optional {
			needed = append(needed, r.Ref)
		}
	}

	for _, ref := range needed {
		if f.find(ref) == nil {
			c.Warn(fmt.Sprintf("%s does not exist, so the file lacks it: save again when it is there", ref))
		}
	}
	if !spec.has("backup") {
		c.Warn("the network has no spec.backup, so its ledger is only on its volumes: see docs/backup.md")
	}
}

func describeUnsaved(spec Fields, named []reference) []string {
	unsaved := []string{"the ledger, and the keys that pods have generated"}
	if spec.has("desks") {
		unsaved = append(unsaved, "the requests that wait at desks, and their records, which spec.backup stores")
	}
	if spec.has("webhooks") {
		unsaved = append(unsaved, "the positions of webhooks")
	}
	for _, r := range named {
		if !r.isData() {
			unsaved = append(unsaved, fmt.Sprintf("%s, which %s names", r.Ref, r.path))
		}
	}
	return unsaved
}
