package saved

import "slices"

// referringFields are all fields of the spec that name another object. A test compares them with the CRD.
var referringFields = []struct {
	path, kind string
	optional   bool // the owner may delete the object once the operator has used it
}{
	{path: "api.ingress.tlsSecretName", kind: kindSecret},
	{path: "api.tlsSecret", kind: kindSecret},
	{path: "api.tokenSecret", kind: kindSecret},
	{path: "backup.caConfigMap", kind: kindConfigMap},
	{path: "backup.claimName", kind: kindClaim},
	{path: "backup.credentialsSecret", kind: kindSecret},
	{path: "backup.serviceAccountName", kind: kindAccount},
	{path: "backup.verify.identitySecret", kind: kindSecret},
	{path: "desks.addressBookConfigMap", kind: kindConfigMap},
	{path: "desks.ingress.tlsSecretName", kind: kindSecret},
	{path: "desks.tokenSecret", kind: kindSecret},
	{path: "desks.webhook.urlSecret", kind: kindSecret},
	{path: "exports.caSecret", kind: kindSecret},
	{path: "exports.databaseSecret", kind: kindSecret},
	{path: "exports.serviceAccountName", kind: kindAccount},
	{path: "image.pullSecrets", kind: kindSecret},
	{path: "join.invitation", kind: kindConfigMap, optional: true},
	{path: "podTemplate.serviceAccountName", kind: kindAccount},
	{path: "recovery.configMap", kind: kindConfigMap, optional: true},
	{path: "restore.caConfigMap", kind: kindConfigMap},
	{path: "restore.claimName", kind: kindClaim},
	{path: "restore.credentialsSecret", kind: kindSecret},
	{path: "restore.identitySecret", kind: kindSecret},
	{path: "restore.serviceAccountName", kind: kindAccount},
	{path: keysField, kind: kindSecret},
	{path: "webhooks.caSecret", kind: kindSecret},
	{path: "webhooks.serviceAccountName", kind: kindAccount},
	{path: "webhooks.signingSecret", kind: kindSecret},
}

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
	for _, field := range referringFields {
		for _, name := range spec.texts(field.path) {
			ref := Ref{field.kind, name}
			if !slices.Contains(refsOf(all), ref) {
				all = append(all, reference{Ref: ref, path: "spec." + field.path, optional: field.optional})
			}
		}
	}
	return all
}

// lastingReferencesOf leaves out what only spec.restore names. That is used once, and has the key of the backup.
func lastingReferencesOf(spec Fields) []reference {
	lasting := spec.clone()
	lasting.remove("restore")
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
