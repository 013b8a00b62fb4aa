package saved

import (
	"cmp"
	"context"
	"crypto/rand"
	"fmt"
	"slices"
)

// holdToken keeps the API's tokens in access, so that their holders cannot submit before the network is opened. It
// returns the Secret with a temporary token if that must be written, and the wanted objects that are left to place.
func (r *restoration) holdToken(access *Object, wanted []*Object) (writes, rest []*Object) {
	ref := tokenSecretOf(r.name, r.spec)
	old, existing := r.file.find(ref), r.present[ref]
	if r.Rehearsal {
		return nil, wanted // the operator generates one
	}

	rest = slices.DeleteFunc(slices.Clone(wanted), func(o *Object) bool { return o.Ref() == ref })
	hold := func(held, temporary string) {
		access.Data[heldKey], access.Data[temporaryKey] = held, temporary
	}
	temporary := encoded(rand.Text() + rand.Text() + "\n")
	switch {
	case old == nil && existing == nil:
		r.warnOfOpenAPI()
	case hasTemporaryToken(existing, r.access):
		hold(r.access.value(heldKey), existing.value(tokenKey))
	case slices.Contains(r.Except, ref.Name):
		r.warnOfWorkingToken(existing)
	case existing == nil:
		hold(cmp.Or(r.access.value(heldKey), old.value(tokenKey)), temporary)
		writes = []*Object{old.withToken(temporary)}
		writes[0].Immutable = false
	case r.isRegenerated(existing):
		hold(cmp.Or(old.value(tokenKey), existing.value(tokenKey)), existing.value(tokenKey))
	case r.live == nil && old != nil && !old.hasDataOf(existing):
		return nil, wanted // place refuses it
	case existing.Immutable || isWrittenElsewhere(existing):
		r.warnOfWorkingToken(existing)
	default:
		hold(existing.value(tokenKey), temporary)
		writes = []*Object{existing.withToken(temporary)}
	}
	return writes, rest
}

// hasTemporaryToken reports whether a Secret has the token that a restore has given it. Both may be nil.
func hasTemporaryToken(token, access *Object) bool {
	return isAccess(access) && token.value(tokenKey) != "" && token.value(tokenKey) == access.value(temporaryKey)
}

// isWrittenElsewhere reports whether a controller, such as that of a secret store, would undo a change.
func isWrittenElsewhere(o *Object) bool {
	kind, _ := o.controller()
	return kind != "" && kind != kindNetwork || o.Metadata.Annotations["reconcile.external-secrets.io/data-hash"] != ""
}

const closeAdvice = "to keep them out until then, set spec.networkPolicy.apiFrom to [], and remove spec.api.ingress"

func (r *restoration) warnOfOpenAPI() {
	if !r.spec.isTrue("private") && !r.spec.isTrue("api.requireToken") && r.spec.text("api.tokenSecret") == "" {
		r.Warn("the API requires no token, so clients can submit before you open the network: " + closeAdvice)
	}
}

func (r *restoration) warnOfWorkingToken(existing *Object) {
	if existing != nil {
		r.Warn(fmt.Sprintf("%s stays as it is, so its holders can submit before you open the network: %s",
			existing.Ref(), closeAdvice))
	}
}

// releaseToken undoes [restoration.holdToken]. It keeps a token that someone has set since.
func (c *Cluster) releaseToken(ctx context.Context, ref Ref, token, access *Object) error {
	held := access.value(heldKey)
	switch {
	case held == "" || held == token.value(tokenKey):
		return nil
	case !hasTemporaryToken(token, access):
		c.Warn(fmt.Sprintf("%s has changed since the restore, and stays as it is: for the old tokens, run %s",
			ref, c.plugin("restore", "FILE", "--identity", "KEY", "--only", ref.Name, "--replace")))
		return nil
	}

	if err := c.write(ctx, token.withToken(held)); err != nil {
		return err
	}
	c.Note("the nodes accept the old tokens of the API within two minutes")
	return nil
}
