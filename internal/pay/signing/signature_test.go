package signing

import (
	"bytes"
	"crypto/ecdsa"
	"crypto/elliptic"
	"crypto/rand"
	"encoding/base64"
	"fmt"
	"strings"
	"testing"

	"github.com/posnet/posnet/node/keys"
)

var inBase64 = base64.StdEncoding.EncodeToString

// answers are what the command lines of key services print around a signature in base64.
var answers = []string{
	"vault:v1:%s",
	"Key            Value\n---            -----\nkey_version    12\nsignature      vault:v12:%s\n",
	`{"request_id": "5b0e1d1c-0c0e-4c1d-8a57-0d9f3b1c2a4e", "data": {"key_version": 1, "signature": "vault:v1:%s"}}`,
	"\"%s\"\n",
	`{"KeyId": "arn:aws:kms:eu-west-1:111122223333:key/1234", "Signature": "%s", "SigningAlgorithm": "ED25519_SHA_512"}`,
	"arn:aws:kms:eu-west-1:111122223333:key/1234\t%s\tED25519_SHA_512\n",
}

func FuzzAnswersOfKeyServices(f *testing.F) {
	f.Add([]byte("message"))
	f.Add([]byte("vault:v1:"))
	key := keys.FromSeed([keys.SeedSize]byte{1})
	command := Command{Key: key.Public()}

	f.Fuzz(func(t *testing.T, message []byte) {
		signature := key.Sign(message)
		if err := command.checkKeyVersion(message, message, signature[:]); err != nil {
			t.Errorf("with the output %q, a valid signature is refused: %v", message, err)
		}

		outputs := []string{string(signature[:]) + "\n"}
		for _, answer := range answers {
			outputs = append(outputs, fmt.Sprintf(answer, inBase64(signature[:])))
		}
		for _, output := range outputs {
			if got, err := parseSignature([]byte(output)); err != nil || !bytes.Equal(got, signature[:]) {
				t.Errorf("%q gives %x, %v", output, got, err)
			}
		}
	})
}

func TestASignatureOfAnotherAlgorithmIsNamed(t *testing.T) {
	t.Parallel()
	key, err := ecdsa.GenerateKey(elliptic.P256(), rand.Reader)
	if err != nil {
		t.Fatal(err)
	}
	der, err := ecdsa.SignASN1(rand.Reader, key, make([]byte, 32))
	if err != nil {
		t.Fatal(err)
	}

	for algorithm, signature := range map[string][]byte{"ECDSA": der, "RSA": bytes.Repeat([]byte{0xfb}, 256)} {
		for _, output := range []string{string(signature), inBase64(signature), "vault:v1:" + inBase64(signature)} {
			if _, err := parseSignature([]byte(output)); err == nil || !strings.Contains(err.Error(), algorithm) {
				t.Errorf("%q gives %v, want an error that names %s", output, err, algorithm)
			}
		}
	}
}
