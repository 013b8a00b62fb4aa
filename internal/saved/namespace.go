package saved

import (
	"context"
	"fmt"
	"maps"
	"slices"
	"strings"
)

// RehearsalSuffix follows the saved namespace in the default one of a rehearsal.
const RehearsalSuffix = "-rehearsal"

// ownershipLabels begin the labels by which a tool finds its objects. It would prune another namespace that has them.
var ownershipLabels = []string{
	"app.kubernetes.io/instance", managedByLabel, "applyset.kubernetes.io/", "argocd.argoproj.io/",
	"helm.toolkit.fluxcd.io/", "kustomize.toolkit.fluxcd.io/",
}

// namespaceLabels returns none if the user may not read the namespace.
func (c *Cluster) namespaceLabels(ctx context.Context, name string) (map[string]string, error) {
	ref := Ref{kindNamespace, name}
	found, err := c.get(ctx, ref)
	if err != nil && !isForbidden(err) {
		return nil, err
	}

	labels := map[string]string{}
	if found[ref] != nil {
		maps.Copy(labels, found[ref].Metadata.Labels)
	}
	delete(labels, "kubernetes.io/metadata.name")
	return labels, nil
}

// ensureNamespace is the first change of a restore. A namespace that the user may not read counts as existing.
func (r *restoration) ensureNamespace(ctx context.Context) error {
	labels := maps.Clone(r.file.NamespaceLabels)
	if r.Namespace != r.file.Namespace {
		maps.DeleteFunc(labels, func(key, _ string) bool {
			return slices.ContainsFunc(ownershipLabels, func(prefix string) bool { return strings.HasPrefix(key, prefix) })
		})
	}

	ref := Ref{kindNamespace, r.Namespace}
	switch found, err := r.get(ctx, ref); {
	case isForbidden(err):
	case err != nil:
		return err
	case found[ref] == nil:
		return r.write(ctx, &Object{APIVersion: "v1", Kind: kindNamespace, Metadata: Metadata{Name: ref.Name, Labels: labels}})
	case found[ref].Metadata.DeletionTimestamp != "":
		return fmt.Errorf("the namespace %s is being deleted: wait until it is gone, and repeat this command", ref.Name)
	default:
		r.addLabels(ctx, found[ref], labels)
	}
	return nil
}

// addLabels gives a namespace the saved labels that it lacks, as when it was created for the operator's Role. It only
// warns if the namespace may be that of other applications, or has outlived the loss and so is newer than the file.
func (r *restoration) addLabels(ctx context.Context, namespace *Object, labels map[string]string) {
	for key := range namespace.Metadata.Labels {
		delete(labels, key)
	}
	if len(labels) == 0 {
		return
	}

	isOurs := r.Namespace == r.file.Namespace || r.Namespace == r.file.Namespace+RehearsalSuffix
	patch := Fields{"metadata": Fields{"labels": labels}}
	if isOurs && !r.isSavedNetwork() && r.patch(ctx, namespace.Ref(), "merge", patch) == nil {
		r.Note("gave the namespace its saved labels")
		return
	}

	args := []string{"label", "namespace", r.Namespace}
	for _, key := range slices.Sorted(maps.Keys(labels)) {
		args = append(args, key+"="+labels[key])
	}
	r.Warn("the namespace lacks labels of the saved one: to add them, run " + r.Command(args...))
}
