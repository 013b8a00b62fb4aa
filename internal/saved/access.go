package saved

import (
	"errors"
	"fmt"
	"slices"
	"strings"
	"time"
)

// The variables of AWS, which are also the keys of a Secret with credentials.
//
//nolint:gosec // these are names, not credentials
const (
	AccessKeyID     = "AWS_ACCESS_KEY_ID"
	SecretAccessKey = "AWS_SECRET_ACCESS_KEY"
	SessionToken    = "AWS_SESSION_TOKEN"
)

// The other keys of NAME-restore. Pods get only the identity.
const (
	identityKey  = "identity"
	heldKey      = "api-token"           // the tokens of the API before the loss
	temporaryKey = "temporary-api-token" // what the API takes instead, until the network is opened
)

// managedByPlugin is the value of managedByLabel on NAME-restore.
const managedByPlugin = "kubectl-posnet"

// Credentials give access to a bucket.
type Credentials struct {
	// Values are by the name of the variable. There may be none.
	Values map[string]string
	// Source says where they come from, such as "the file reader.env".
	Source string
	// Ambient means that the person has not chosen them for this command, so a workload identity comes first.
	Ambient bool
}

// accessOf is the Secret that has what only a restore needs: the key of the backup, the credentials that read it, and
// the token that is kept aside.
func accessOf(network string) Ref { return secret(network + "-restore") }

// isAccess reports whether an object, which may be nil, is such a Secret that this package has made.
func isAccess(o *Object) bool {
	return o != nil && o.Kind == kindSecret && o.Metadata.Labels[managedByLabel] == managedByPlugin
}

// newAccess returns NAME-restore without the tokens.
func (r *restoration) newAccess(backup Fields) (*Object, error) {
	ref := accessOf(r.name)
	if r.present[ref] != nil && r.access == nil {
		return nil, fmt.Errorf("%s exists, and this command has not made it: run %s, and repeat this command",
			ref, r.Command("delete", "secret", ref.Name))
	}
	if backup.has("recipients") && len(r.Identities) == 0 {
		return nil, errors.New("the backup is encrypted: name the file of its key with --identity")
	}

	access := &Object{
		APIVersion: "v1", Kind: kindSecret, Data: map[string]string{},
		Metadata: Metadata{Name: ref.Name, Labels: map[string]string{managedByLabel: managedByPlugin}},
	}
	access.Metadata.Annotations = map[string]string{savedAtAnnotation: r.file.SavedAt.Format(time.RFC3339)}
	if err := r.addCredentials(access, backup); err != nil {
		return nil, err
	}

	// The operator keeps clients out while a Secret exists that only spec.restore names. So it must name this one.
	if backup.has("recipients") || len(access.Data) == 0 {
		r.addIdentities(access, backup.texts("recipients"))
	}
	return access, nil
}

func (r *restoration) addIdentities(access *Object, recipients []string) {
	var lines strings.Builder
	for _, identity := range r.Identities {
		fmt.Fprintln(&lines, identity)
	}
	if lines.Len() > 0 {
		access.Data[identityKey] = encoded(lines.String())
	}

	matches := len(recipients) == 0
	for _, own := range RecipientsOf(r.Identities) {
		matches = matches || slices.Contains(recipients, fmt.Sprint(own))
	}
	if !matches {
		r.Warn("no key of --identity is among spec.backup.recipients: if the restore fails, add the backup's key " +
			"with another --identity")
	}
}

func (r *restoration) addCredentials(access *Object, backup Fields) error {
	if backup.has("claimName") {
		return nil
	}
	writers := secret(backup.text("credentialsSecret"))
	given := len(r.Credentials.Values) > 0
	if writers.Name == "" && (!given || r.Credentials.Ambient) {
		r.Note("the pods read the bucket as the ServiceAccount " + backup.text("serviceAccountName"))
		return nil
	}

	values, source := map[string]string{}, r.Credentials.Source
	switch {
	case given:
		for name, value := range r.Credentials.Values {
			values[name] = encoded(value)
		}
	case r.present[writers] != nil:
		values, source = r.present[writers].Data, writers.String()+" in the namespace, which must be allowed to get objects"
	case r.file.find(writers) != nil:
		values, source = r.file.find(writers).Data, "the saved "+writers.String()+", which must be allowed to get objects"
	}
	if values[AccessKeyID] == "" || values[SecretAccessKey] == "" {
		return fmt.Errorf("there are no credentials for the bucket: set %s and %s, or give them with --credentials FILE",
			AccessKeyID, SecretAccessKey)
	}

	for _, name := range []string{AccessKeyID, SecretAccessKey, SessionToken} {
		if values[name] != "" {
			access.Data[name] = values[name]
		}
	}
	r.Note("the pods read the bucket with the credentials of " + source)
	return nil
}

// accessWrites returns NAME-restore, unless the namespace has it as it is.
func (r *restoration) accessWrites(access *Object) []*Object {
	switch {
	case r.access == nil:
		return []*Object{access}
	case r.access.hasDataOf(access):
		return nil
	}
	return []*Object{access.replacing(r.access)}
}
