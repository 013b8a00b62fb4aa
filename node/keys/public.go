package keys

import (
	"bytes"
	"encoding/asn1"
	"encoding/base64"
	"encoding/hex"
	"encoding/json"
	"fmt"
	"strings"

	"github.com/posnet/posnet/pkg/files/textfile"
)

// PublicPrefix declares that the 32 bytes behind it, in base64 or hexadecimal, are a public key. A private seed looks the same.
const PublicPrefix = "public:"

// ParsePublic reads an Ed25519 public key as a key service gives it. The key has passed CheckPublicKey. It accepts:
//
//   - a SubjectPublicKeyInfo in PEM, in DER, or as DER in base64 or hexadecimal;
//   - [PublicPrefix] and 32 bytes in base64 or hexadecimal;
//   - such a text as a JSON string, or in the field PublicKey or pem of a JSON object.
//
// 32 bytes without the prefix are [ErrAmbiguous], and input of no known form is [ErrNotPEM]. No error shows the input.
func ParsePublic(data []byte) ([PublicSize]byte, error) {
	text := fromJSON(textfile.Clean(data))
	if len(text) > MaxPEM || bytes.Contains(text, []byte("-----BEGIN ")) {
		return ParsePublicPEM(text)
	}

	pub, err := parseWithoutPEM(data, string(text))
	if err == nil {
		err = CheckPublicKey(pub)
	}
	if err != nil {
		return [PublicSize]byte{}, fmt.Errorf("read public key: %w", err)
	}
	return pub, nil
}

// parseWithoutPEM reads the text of a file, or its bytes if that text encodes nothing.
func parseWithoutPEM(data []byte, text string) (pub [PublicSize]byte, err error) {
	text, isDeclared := strings.CutPrefix(textfile.StripWhitespace(text), PublicPrefix)
	decoded, isText := decodeText(text)
	if !isText {
		decoded = data // cleaning would damage DER that has the bytes of a line end
	}

	switch {
	case isDeclared && isText && len(decoded) == PublicSize:
		return [PublicSize]byte(decoded), nil
	case isSequence(decoded):
		return parseDER(decoded)
	case isDeclared:
		return pub, fmt.Errorf("%w: %s must be followed by %d bytes in base64 or hexadecimal", ErrMalformed, PublicPrefix, PublicSize)
	case len(decoded) == PublicSize:
		return pub, fmt.Errorf("%w: if they are a public key, as Vault's public_key is, write %s before them, "+
			"in base64 or hexadecimal; for a seed, use `posnet keys import --seed`", ErrAmbiguous, PublicPrefix)
	case text == "":
		return pub, fmt.Errorf("%w: it is empty; %s", ErrNotPEM, hintRestore)
	}
	return pub, fmt.Errorf("%w: it has no complete -----BEGIN…END----- block, nor a key in DER or base64; %s",
		ErrNotPEM, hintRestore)
}

// isSequence reports whether data is one value in DER that is longer than a bare key, and at most white space behind it.
func isSequence(data []byte) bool {
	var value asn1.RawValue
	rest, err := asn1.Unmarshal(data, &value)
	return err == nil && data[0] == tagSequence && len(value.FullBytes) > PublicSize && len(bytes.TrimSpace(rest)) == 0
}

// parseDER reads a SubjectPublicKeyInfo for which [isSequence] holds.
func parseDER(der []byte) (pub [PublicSize]byte, err error) {
	if _, err := asn1.Unmarshal(der, &oneAsymmetricKey{}); err == nil {
		return pub, fmt.Errorf("%w: from a file in DER, get it with `openssl pkey -inform DER -in FILE -pubout`", ErrPrivateNotPublic)
	}

	var value asn1.RawValue
	_, _ = asn1.Unmarshal(der, &value) // isSequence has read it
	return parseSPKI(value.FullBytes)
}

// decodeText decodes hexadecimal, or either alphabet of base64 with or without padding.
func decodeText(text string) (decoded []byte, ok bool) {
	unpadded := strings.TrimRight(text, "=")
	for _, decode := range []func(string) ([]byte, error){
		hex.DecodeString, base64.RawStdEncoding.DecodeString, base64.RawURLEncoding.DecodeString,
	} {
		if decoded, err := decode(unpadded); err == nil {
			return decoded, true
		}
	}
	return nil, false
}

// fromJSON returns the key in an answer of AWS KMS or Google Cloud KMS, or else the text as it is.
func fromJSON(text []byte) []byte {
	if len(text) > MaxPEM {
		return text
	}

	var quoted string
	if json.Unmarshal(text, &quoted) == nil {
		return []byte(quoted)
	}

	var answer struct{ PublicKey, PEM any }
	_ = json.Unmarshal(text, &answer) // other text leaves both fields empty
	for _, field := range []any{answer.PEM, answer.PublicKey} {
		if key, ok := field.(string); ok {
			return []byte(key)
		}
	}
	return text
}
