package archivecmd

import (
	"filippo.io/age"

	"github.com/posnet/posnet/internal/archive/bucket"
)

// OpenBucket opens the location of a flag --archive for reading, for a command of another package.
func OpenBucket(url string) (bucket.Bucket, error) { return openBucket(url, bucket.Options{}) }

// Recipients reads the values of a flag --recipient, for a command of another package.
func Recipients(values []string) ([]age.Recipient, error) { return parseRecipients(values) }

// Identities reads the files of a flag --identity, for a command of another package.
func Identities(paths []string) ([]age.Identity, error) { return readIdentities(paths) }
