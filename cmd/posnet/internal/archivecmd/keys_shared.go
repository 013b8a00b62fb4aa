package archivecmd

import "filippo.io/age"

// Recipients reads the values of a flag --recipient, for a command of another package.
func Recipients(values []string) ([]age.Recipient, error) { return parseRecipients(values) }

// Identities reads the files of a flag --identity, for a command of another package.
func Identities(paths []string) ([]age.Identity, error) { return readIdentities(paths) }
