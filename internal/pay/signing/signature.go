package signing

import (
	"encoding/asn1"
	"encoding/base64"
	"encoding/hex"
	"fmt"
	"math/big"
	"regexp"
	"slices"
	"strings"

	"github.com/posnet/posnet/node/keys"
	"github.com/posnet/posnet/pkg/files/textfile"
)

var (
	// word matches what may be hexadecimal or base64 within the JSON, YAML or table that a key service prints.
	word = regexp.MustCompile(`[-+/\w]{86,}`)
	// vaultPrefix precedes a signature of Vault and OpenBao, and names the version of the key.
	vaultPrefix = regexp.MustCompile(`vault:v(\d{1,9}):`)
)

// parseSignature reads 64 bytes that are raw, hexadecimal or base64. Other text may surround the last two, because the
// signature is verified anyway. The error does not quote the output, which may be a secret that the command printed by
// mistake.
func parseSignature(output []byte) ([]byte, error) {
	if len(output) == keys.SignatureSize {
		return output, nil
	}

	text := string(textfile.Clean(output))
	values := [][]byte{decode(textfile.StripWhitespace(vaultPrefix.ReplaceAllString(text, "")))}
	for _, w := range word.FindAllString(text, -1) {
		values = append(values, decode(w))
	}
	if i := slices.IndexFunc(values, func(v []byte) bool { return len(v) == keys.SignatureSize }); i >= 0 {
		return values[i], nil
	}

	endsLine := len(output) > keys.SignatureSize && slices.Contains([]string{"\n", "\r\n"}, string(output[keys.SignatureSize:]))
	if endsLine {
		return output[:keys.SignatureSize], nil
	}

	for _, value := range append(values, output) {
		if algorithm := otherAlgorithm(value); algorithm != "" {
			return nil, fmt.Errorf("--signer-command printed what looks like a signature of %s, not a signature of Ed25519: "+
				"sign with an Ed25519 key", algorithm)
		}
	}
	return nil, fmt.Errorf("--signer-command printed %d bytes that are not a signature: print its %d bytes raw, in hexadecimal or in base64",
		len(output), keys.SignatureSize)
}

// decode reads hexadecimal, or either alphabet of base64 with or without padding. It returns nil for other text.
func decode(text string) []byte {
	unpadded := strings.TrimRight(text, "=")
	for _, decoder := range []func(string) ([]byte, error){
		hex.DecodeString, base64.RawStdEncoding.DecodeString, base64.RawURLEncoding.DecodeString,
	} {
		if decoded, err := decoder(unpadded); err == nil {
			return decoded
		}
	}
	return nil
}

// otherAlgorithm names the algorithm whose signatures have the form of a value, or returns "".
func otherAlgorithm(value []byte) string {
	var ecdsa struct{ R, S *big.Int }
	if rest, err := asn1.Unmarshal(value, &ecdsa); err == nil && len(rest) == 0 {
		return "ECDSA"
	}
	if slices.Contains([]int{2048, 3072, 4096}, 8*len(value)) {
		return "RSA"
	}
	return ""
}

// checkKeyVersion explains a wrong signature of Vault, which uses the newest version of a key by default.
func (c Command) checkKeyVersion(output, message, signature []byte) error {
	version := vaultPrefix.FindSubmatch(output)
	if version == nil || keys.Verify(c.Key, message, [keys.SignatureSize]byte(signature)) {
		return nil
	}
	return fmt.Errorf("version %s of the key in Vault has signed, and the signature is not valid for --signer: "+
		"set key_version to the version whose public key that is, and input to the message in base64", version[1])
}
