package follower

import (
	"crypto/hmac"
	"crypto/sha256"
	"encoding/base64"
	"fmt"
	"strings"

	"github.com/posnet/posnet/pkg/files/livefile"
)

const (
	secretPrefix = "whsec_"
	// minSecretBytes is the least that Standard Webhooks allow.
	minSecretBytes     = 24
	maxSecretFileBytes = 4 << 10

	// SecretAdvice says how to make a secret.
	SecretAdvice = `make one with: echo "whsec_$(openssl rand -base64 32)"`
)

// secrets are the keys that sign each request. There are several while the receiver changes from one to another.
type secrets [][]byte

// loadSecrets reads a file with one secret on each line. Its errors never show a secret.
func loadSecrets(path string) (*livefile.Value[secrets], error) {
	parse := func(contents [][]byte) (secrets, error) { return parseSecrets(path, contents[0]) }
	return livefile.Load(parse, livefile.Text(path, maxSecretFileBytes))
}

func parseSecrets(path string, text []byte) (secrets, error) {
	var keys secrets
	for i, line := range strings.Split(string(text), "\n") {
		line = strings.TrimSpace(line)
		if line == "" {
			continue
		}

		key, err := base64.StdEncoding.DecodeString(strings.TrimPrefix(line, secretPrefix))
		if err != nil || len(key) < minSecretBytes {
			return nil, fmt.Errorf("%s, line %d: a secret is %s and at least %d bytes in base64; %s",
				path, i+1, secretPrefix, minSecretBytes, SecretAdvice)
		}
		keys = append(keys, key)
	}

	if len(keys) == 0 {
		return nil, fmt.Errorf("%s has no secret; %s", path, SecretAdvice)
	}
	return keys, nil
}

// sign returns the header webhook-signature, which has a signature for each secret.
func (s secrets) sign(id, timestamp string, body []byte) string {
	signatures := make([]string, 0, len(s))
	for _, key := range s {
		mac := hmac.New(sha256.New, key)
		fmt.Fprintf(mac, "%s.%s.%s", id, timestamp, body)
		signatures = append(signatures, "v1,"+base64.StdEncoding.EncodeToString(mac.Sum(nil)))
	}
	return strings.Join(signatures, " ")
}
