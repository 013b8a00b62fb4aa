package saved

import (
	"crypto/x509"
	"encoding/base64"
	"encoding/pem"
	"fmt"
	"slices"
	"strings"
	"time"
)

// wantedObjects are those that a restore from the continuous backup puts back. records may be nil.
//
// The genesis is not among them: it comes from the backup, and its ConfigMap describes the lost pods.
func (r *restoration) wantedObjects(records *Object) ([]*Object, error) {
	named := refsOf(referencesOf(r.spec))
	accounts := []Ref{secret(r.name + treasurySuffix), secret(r.name + faucetSuffix)}

	var wanted []*Object
	for _, o := range r.file.Objects {
		ref := o.Ref()
		isOldKeys := ref == secret(r.spec.text(keysField)) || ref == secret(r.file.Network.Spec.text(keysField))
		isNeeded := slices.Contains(named, ref) || slices.Contains(accounts, ref) || r.hasTokens(o) && !r.Rehearsal
		if isNeeded && !isOldKeys && ref != accessOf(r.name) {
			wanted = append(wanted, o)
		}
	}
	if records != nil {
		wanted = append(wanted, records)
	}
	return r.withoutUnusableCertificate(wanted)
}

// hasTokens reports whether a saved object is a generated Secret with tokens or a signing secret. That of a client is
// not: the operator makes it from the issued tokens, with the present URL, when the client may use it.
func (r *restoration) hasTokens(o *Object) bool {
	suffix, isOurs := strings.CutPrefix(o.Metadata.Name, r.name)
	isCompanion := strings.HasPrefix(suffix, "-desk-") || strings.HasPrefix(suffix, "-webhook-")
	return o.Kind == kindSecret && isOurs && (suffix == tokenSuffix || suffix == issuedSuffix || isCompanion)
}

// withoutUnusableCertificate leaves out a certificate of the API with which no pod would start. The namespace must
// then have another.
func (r *restoration) withoutUnusableCertificate(wanted []*Object) ([]*Object, error) {
	ref, host := secret(r.spec.text("api.tlsSecret")), r.name+"-api."+r.Namespace+".svc"
	fault := certificateFault(r.file.find(ref), host)
	switch {
	case fault == "" || slices.Contains(r.Except, ref.Name):
		return wanted, nil
	case r.present[ref] == nil:
		return nil, fmt.Errorf("the certificate in the saved %s %s. Create that Secret with a certificate for %s, "+
			"and repeat this command; if cert-manager will issue it, add --except %s", ref, fault, host, ref.Name)
	}
	return slices.DeleteFunc(wanted, func(o *Object) bool { return o.Ref() == ref }), nil
}

// certificateFault is empty if the Secret is nil or has no certificate: the operator reports that.
func certificateFault(tls *Object, host string) string {
	text, _ := base64.StdEncoding.DecodeString(tls.value("tls.crt"))
	block, _ := pem.Decode(text)
	if block == nil {
		return ""
	}
	leaf, err := x509.ParseCertificate(block.Bytes)
	switch {
	case err != nil:
		return ""
	case leaf.VerifyHostname(host) != nil:
		return "is for another namespace or name"
	case time.Now().After(leaf.NotAfter):
		return "has expired"
	}
	return ""
}

// place returns the writes that give the namespace the wanted Secrets and ConfigMaps. It refuses if one exists with
// other content, unless it is known which of the two is right.
func (r *restoration) place(wanted []*Object) (writes []*Object, err error) {
	var differing []string
	for _, o := range wanted {
		ref, existing := o.Ref(), r.present[o.Ref()]
		switch {
		case slices.Contains(r.Except, ref.Name):
		case existing == nil:
			writes = append(writes, o)
		case r.isLeaving(existing):
			return nil, fmt.Errorf("%s of an earlier network is being deleted: wait until it is gone, and repeat this command", ref)
		case existing.hasDataOf(o):
		case r.isRegenerated(existing) && r.access == nil:
			writes = append(writes, o.replacing(existing))
		case r.live != nil && !r.holdsAnotherAccount(existing):
			r.Note(fmt.Sprintf("%s differs from the saved one, and stays as it is", ref))
		default:
			differing = append(differing, ref.Name)
		}
	}

	if len(differing) > 0 {
		return nil, fmt.Errorf("the namespace %s has other content than the file in %s. Nothing was changed.\n"+
			"Delete what is wrong, or keep what is newer with --except %s",
			r.Namespace, strings.Join(differing, ", "), strings.Join(differing, ","))
	}
	return writes, nil
}

// isLeaving reports whether the garbage collector is about to delete an object.
func (r *restoration) isLeaving(o *Object) bool {
	kind, uid := o.controller()
	ofEarlierNetwork := kind == kindNetwork && (r.live == nil || uid != r.live.Metadata.UID)
	return ofEarlierNetwork || o.Metadata.DeletionTimestamp != ""
}

// isRegenerated reports whether the operator has generated a Secret only because GitOps applied the spec before the
// saved one was back. No chain has run with it.
func (r *restoration) isRegenerated(o *Object) bool {
	isNewNetwork := (r.stage == stageWaiting || r.stage == stageRestoring) && r.live.Metadata.UID != r.file.UID
	if !isNewNetwork || o.Kind != kindSecret {
		return false
	}
	if o.Metadata.Name == r.name+issuedSuffix { // it has no annotation
		_, owner := o.controller()
		return owner == r.live.Metadata.UID
	}
	return o.Metadata.Annotations[networkUIDAnnotation] == r.live.Metadata.UID
}

// holdsAnotherAccount reports whether a differing object has the key of a treasury or faucet. Only the owner
// knows which of two keys is the present one.
func (r *restoration) holdsAnotherAccount(o *Object) bool {
	isAccount := o.Ref() == secret(r.name+treasurySuffix) || o.Ref() == secret(r.name+faucetSuffix)
	return isAccount && o.value(accountKey) != r.file.find(o.Ref()).value(accountKey)
}

// warnOfAbsent names what the spec needs, and neither the namespace nor the writes have.
func (r *restoration) warnOfAbsent(named []reference, writes []*Object) {
	treasury := reference{Ref: secret(r.name + treasurySuffix), path: "the operator"}
	for _, needed := range append(named, treasury) {
		isWritten := slices.ContainsFunc(writes, func(o *Object) bool { return o.Ref() == needed.Ref })
		if r.present[needed.Ref] == nil && !isWritten && !needed.optional {
			r.Warn(fmt.Sprintf("%s needs %s, which is not put back: %s", needed.path, needed.Ref, remedyForAbsent(needed)))
		}
	}
}

// remedyForAbsent says how to provide an object. An empty claim is of no use to a restore.
func remedyForAbsent(needed reference) string {
	if needed.path == specPrefix+"restore.claimName" {
		return "create it with a copy of the archive, as in docs/archive.md#copy-a-volume-for-a-rehearsal"
	}
	return "create it"
}
