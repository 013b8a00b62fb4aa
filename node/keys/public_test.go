package keys_test

import (
	"crypto/ecdsa"
	"crypto/elliptic"
	"crypto/rand"
	"crypto/x509"
	"encoding/base64"
	"encoding/hex"
	"encoding/pem"
	"errors"
	"fmt"
	"strings"
	"testing"

	"github.com/posnet/posnet/node/keys"
)

var inBase64 = base64.StdEncoding.EncodeToString

func derOf(file []byte) []byte {
	block, _ := pem.Decode(file)
	return block.Bytes
}

// formsOf returns a public key as key services and their users write it.
func formsOf(public [keys.PublicSize]byte) map[string]string {
	file := keys.MarshalPublicPEM(public)
	der := derOf(file)
	return map[string]string{
		"PEM":                      string(file),
		"DER":                      string(der),
		"DER and a line end":       string(der) + "\n",
		"DER in hexadecimal":       hex.EncodeToString(der),
		"AWS as text":              inBase64(der) + "\n",
		"AWS with a query":         fmt.Sprintf("%q\n", inBase64(der)),
		"AWS as JSON":              fmt.Sprintf(`{"KeyId": "arn:aws:kms:1", "PublicKey": %q}`, inBase64(der)),
		"AWS through PowerShell":   "\xff\xfe" + strings.Join(strings.Split(inBase64(der)+"\r\n", ""), "\x00") + "\x00",
		"Google as JSON":           fmt.Sprintf(`{"pem": %q, "algorithm": "EC_SIGN_ED25519"}`, file),
		"Google with its checksum": fmt.Sprintf(`{"pem": %q, "publicKey": {"crc32cChecksum": "1"}}`, file),
		"Vault":                    keys.PublicPrefix + inBase64(public[:]) + "\r\n",
		"a JSON Web Key's x":       keys.PublicPrefix + base64.RawURLEncoding.EncodeToString(public[:]),
		"hexadecimal":              keys.PublicPrefix + " " + hex.EncodeToString(public[:]),
	}
}

func expectEveryForm(t *testing.T, public [keys.PublicSize]byte) {
	t.Helper()
	for name, form := range formsOf(public) {
		if got, err := keys.ParsePublic([]byte(form)); err != nil || got != public {
			t.Errorf("%s: %q gives %x, %v", name, form, got, err)
		}
	}
}

// Some of these keys end in a blank or a NUL, or have a carriage return, which the reader of text would change.
func TestPublicKeysAreReadAsKeyServicesGiveThem(t *testing.T) {
	t.Parallel()
	for seed := range 256 {
		expectEveryForm(t, keyOf(byte(seed)).Public())
	}
}

func FuzzAPublicKeyIsReadInEveryForm(f *testing.F) {
	for _, form := range formsOf(keyOf(4).Public()) {
		f.Add([]byte(form))
	}
	f.Fuzz(func(t *testing.T, data []byte) {
		public, err := keys.ParsePublic(data)
		if err != nil {
			if public != [keys.PublicSize]byte{} {
				t.Fatal("a key came with an error")
			}
			return
		}
		if err := keys.CheckPublicKey(public); err != nil {
			t.Fatalf("%x is read as a key: %v", public, err)
		}
		expectEveryForm(t, public)
	})
}

func TestWhatIsNoEd25519PublicKeyIsRefusedAndNotShown(t *testing.T) {
	t.Parallel()
	key := keyOf(4)
	seed, public := key.Seed(), key.Public()
	private := derOf(keys.MarshalPrivatePEM(key))

	p256, err := ecdsa.GenerateKey(elliptic.P256(), rand.Reader)
	if err != nil {
		t.Fatal(err)
	}
	other, err := x509.MarshalPKIXPublicKey(p256.Public())
	if err != nil {
		t.Fatal(err)
	}

	for name, c := range map[string]struct {
		data string
		want error
	}{
		"a seed in base64":         {inBase64(seed[:]), keys.ErrAmbiguous},
		"a seed in hexadecimal":    {hex.EncodeToString(seed[:]), keys.ErrAmbiguous},
		"32 raw bytes":             {string(public[:]), keys.ErrAmbiguous},
		"a seed and its key":       {inBase64(append(seed[:], public[:]...)), keys.ErrNotPEM},
		"both behind the prefix":   {keys.PublicPrefix + inBase64(append(seed[:], public[:]...)), keys.ErrMalformed},
		"only the prefix":          {keys.PublicPrefix, keys.ErrMalformed},
		"a private key in DER":     {string(private), keys.ErrPrivateNotPublic},
		"a private key in base64":  {inBase64(private), keys.ErrPrivateNotPublic},
		"a private key in PEM":     {string(keys.MarshalPrivatePEM(key)), keys.ErrPrivateNotPublic},
		"ECDSA in DER":             {string(other), keys.ErrWrongAlgorithm},
		"ECDSA in base64":          {inBase64(other), keys.ErrWrongAlgorithm},
		"DER that is cut off":      {string(derOf(keys.MarshalPublicPEM(public))[:40]), keys.ErrNotPEM},
		"a key of small order":     {string(derOf(keys.MarshalPublicPEM([32]byte{1}))), keys.ErrSmallOrder},
		"nothing":                  {"\n", keys.ErrNotPEM},
		"more than any key's file": {strings.Repeat("a", keys.MaxPEM+1), keys.ErrTooLarge},
	} {
		_, err := keys.ParsePublic([]byte(c.data))
		if !errors.Is(err, c.want) || len(c.data) > 30 && strings.Contains(err.Error(), c.data[:30]) {
			t.Errorf("%s: got %v, want %v without the input", name, err, c.want)
		}
	}
}

func TestNoFormOfAPublicKeyPassesForAPrivateOne(t *testing.T) {
	t.Parallel()
	for name, form := range formsOf(keyOf(4).Public()) {
		if _, err := keys.ParsePrivatePEM([]byte(form)); !errors.Is(err, keys.ErrPublicNotPrivate) {
			t.Errorf("%s: got %v, want that it is a public key", name, err)
		}
	}
}
