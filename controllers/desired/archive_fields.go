package desired

import "strings"

// WithArchiveFields adds to an error of posnet archive which fields of the spec stand for the flags and variables that
// it names. location is the path of the archive's location in the spec, and reader that of identitySecret and since.
func WithArchiveFields(message, location, reader string) string {
	meanings := []struct{ term, meaning string }{
		{"--identity", "--identity is the Secret of " + reader + ".identitySecret"},
		{"--since", "--since is " + reader + ".since"},
		{"--before", "--before is spec.restore.before"},
		{"--recovery", "--recovery is spec.recovery"},
		{"--recipient", "--recipient is spec.backup.recipients"},
		{"--unencrypted", "--unencrypted is spec.backup.unencrypted"},
		{"AWS_ACCESS_KEY_ID", "the keys belong in the Secret of " + location + ".credentialsSecret"},
		{"AWS_ENDPOINT_URL", "AWS_ENDPOINT_URL is " + location + ".endpoint"},
		{"AWS_REGION", "AWS_REGION is " + location + ".region"},
		{"AWS_CA_BUNDLE", "AWS_CA_BUNDLE is the ConfigMap of " + location + ".caConfigMap"},
	}

	var notes []string
	for _, m := range meanings {
		if strings.Contains(message, m.term) {
			notes = append(notes, m.meaning)
		}
	}
	if len(notes) == 0 {
		return message
	}
	return message + " (here, " + strings.Join(notes, ", and ") + ")"
}
