package saved

import (
	"context"
	"encoding/base64"
	"encoding/json"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/posnet/posnet/internal/restorerules"
)

// parts has what a restore needs of a file, by names such as "spec.backup.url" and "Secret web-treasury". A value is the
// content, or its digest.
type parts map[string]string

const specPrefix = "spec."

func (p parts) add(name string, content any) {
	text, _ := json.Marshal(content) // it comes from JSON
	p[name] = string(text)
}

// specParts divides a spec into the fields of its first two levels.
func specParts(spec Fields) parts {
	spec = spec.clone()
	spec.remove(restorerules.Cleared.Paths()...)

	p := parts{}
	for name, value := range spec {
		children, _ := value.(map[string]any)
		if len(children) == 0 {
			p.add(specPrefix+name, value)
		}
		for child, content := range children {
			p.add(specPrefix+name+"."+child, content)
		}
	}
	return p
}

// objectParts are all parts outside the spec.
func (f *File) objectParts() parts {
	p := parts{}
	if len(f.NamespaceLabels) > 0 {
		p.add("the labels of the namespace", f.NamespaceLabels)
	}
	for _, o := range f.Objects {
		switch ref := o.Ref(); {
		case o.isOfClient(f.Name()):
		case ref == secret(f.Name()+issuedSuffix):
			p.add(ref.String(), lastingTokens(o))
		case ref.isData():
			p.add(ref.String(), Object{Data: o.Data, BinaryData: o.BinaryData})
		case strings.HasPrefix(ref.Name, "data-"+f.Name()+"-") || o.isOfCompanion(f.Name()): // not that of a verification
			p.add(ref.String(), []string{o.Spec.text("volumeName"), o.Metadata.Annotations[fromAnnotation]})
		}
	}
	return p
}

// lastingTokens leaves out the issued tokens that are in their overlap, which ends by itself, also after a restore.
func lastingTokens(issued *Object) any {
	var clients map[string]Fields
	text, _ := base64.StdEncoding.DecodeString(issued.value(issuedKey))
	if unmarshal(text, &clients) != nil {
		return issued.Data
	}
	for _, tokens := range clients {
		tokens.remove("replaced")
	}
	return clients
}

// changedSince names the parts that are new or different, and the fields that were removed. A deleted object does not
// count: the file may have its only copy, which another save would lose.
func (p parts) changedSince(saved parts) (names []string) {
	for name, content := range p {
		if saved[name] != content {
			names = append(names, name)
		}
	}
	for name := range saved {
		if p[name] == "" && strings.HasPrefix(name, specPrefix) {
			names = append(names, name)
		}
	}
	slices.Sort(names)
	return names
}

// compareWithOriginal warns if the saved network still exists in another namespace, and has changed.
func (r *restoration) compareWithOriginal(ctx context.Context) {
	original := r.findOriginal(ctx)
	if original == nil {
		if r.Rehearsal {
			r.Note("the original was not found in this cluster: kubectl posnet status there says whether its last save is current")
		}
		return
	}

	namespace := original.Metadata.Namespace
	r.changed = specParts(original.Spec).changedSince(specParts(r.file.Network.Spec))
	if now, err := r.in(namespace).collect(ctx, original); err != nil {
		r.Warn("only the spec of the file was compared with the original: " + err.Error())
	} else {
		r.changed = append(r.changed, now.objectParts().changedSince(r.file.objectParts())...)
	}

	if len(r.changed) == 0 {
		return
	}
	warning := fmt.Sprintf("the file is out of date. In %s/%s, this has changed since it was saved: %s",
		namespace, r.name, strings.Join(r.changed, ", "))
	if r.Rehearsal { // otherwise the original may be damaged, and must not replace the file
		warning += ".\nSave the network again, delete this copy, and use the new file"
	}
	r.Warn(warning)
}

// findOriginal returns nil if the user can see none. An earlier restore may have moved it to another namespace.
func (r *restoration) findOriginal(ctx context.Context) *Object {
	isOriginal := func(n *Object) bool {
		return n.chain() == r.file.GenesisHash.String() && n.Metadata.Namespace != r.Namespace && !n.isRehearsal()
	}
	if r.file.Namespace != r.Namespace {
		if n, _ := r.in(r.file.Namespace).getNetwork(ctx, r.name); isOriginal(n) {
			return n
		}
	}

	all, _ := r.read(ctx, "get", networks, "--all-namespaces")
	for _, n := range all {
		if isOriginal(n) && n.Metadata.Name == r.name && n.Status.Treasury == r.file.Treasury {
			return n
		}
	}
	return nil
}

// warnOfOldSecrets is for a network that gets all its Secrets from the file.
func (r *restoration) warnOfOldSecrets() {
	if r.Rehearsal || r.isSavedNetwork() {
		return
	}
	when := "when it was saved"
	if !r.file.SavedAt.IsZero() {
		when = "at " + r.file.SavedAt.UTC().Format(time.DateTime) + " UTC"
	}
	r.Warn("the file has the spec and the Secrets as they were " + when + ": a token that was revoked or rotated " +
		"later works again, so revoke it once more")
}
