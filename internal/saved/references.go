package saved

import (
	"slices"

	"github.com/posnet/posnet/internal/restorerules"
)

// keysField names the Secret with the keys of validators that the owner has supplied.
const keysField = "validators.keysSecretRef.name"

// reference is an object that a spec names.
type reference struct {
	Ref
	path     string // the first field that names it
	optional bool
}

// referencesOf lists each object once.
func referencesOf(spec Fields) (all []reference) {
	for _, rule := range restorerules.Table {
		if rule.Names == "" {
			continue
		}
		for _, path := range rule.Paths {
			for _, name := range spec.texts(path) {
				if ref := (Ref{rule.Names, name}); !slices.Contains(refsOf(all), ref) {
					all = append(all, reference{Ref: ref, path: specPrefix + path, optional: rule.Optional})
				}
			}
		}
	}
	return all
}

// lastingReferencesOf leaves out what only spec.restore names. That is used once, and has the key of the backup.
func lastingReferencesOf(spec Fields) []reference {
	lasting := spec.clone()
	lasting.remove(restorerules.Cleared.Paths()...)
	return referencesOf(lasting)
}

func refsOf(references []reference) (refs []Ref) {
	for _, r := range references {
		refs = append(refs, r.Ref)
	}
	return refs
}

// isData reports whether a file can hold the content of an object.
func (r Ref) isData() bool { return r.Kind == kindSecret || r.Kind == kindConfigMap }

// generatedFor lists the Secrets and ConfigMaps that the operator may have made for a network, and cannot make again.
func generatedFor(name string, spec Fields) []Ref {
	refs := []Ref{
		configMap(name + genesisSuffix), configMap(name + recoveriesSuffix),
		secret(name + treasurySuffix), secret(name + faucetSuffix), secret(name + tokenSuffix), secret(name + issuedSuffix),
	}
	for _, client := range spec.texts("api.clients.name") {
		refs = append(refs, secret(name+clientInfix+client))
	}
	for _, webhook := range spec.texts("webhooks.name") {
		refs = append(refs, secret(name+"-webhook-"+webhook))
	}
	for _, desk := range spec.texts("desks.name") {
		refs = append(refs, secret(name+"-desk-"+desk))
	}
	return refs
}

// tokenSecretOf is the Secret with the tokens of the API, if it requires any.
func tokenSecretOf(name string, spec Fields) Ref {
	if named := spec.text("api.tokenSecret"); named != "" {
		return secret(named)
	}
	return secret(name + tokenSuffix)
}
