package signing

import (
	"bytes"
	"encoding/base64"
	"encoding/hex"
	"strings"
	"testing"
)

func FuzzASignatureIsReadInEveryForm(f *testing.F) {
	f.Add(bytes.Repeat([]byte{0xfb}, 64))
	f.Add(bytes.Repeat([]byte("\n"), 64))
	f.Add([]byte("-----BEGIN SECRET-----"))
	f.Fuzz(func(t *testing.T, signature []byte) {
		if got, err := parseSignature(signature); err == nil && len(got) != 64 {
			t.Fatalf("%q gives %d bytes", signature, len(got))
		}
		if len(signature) != 64 {
			return
		}

		encoded := base64.StdEncoding.EncodeToString(signature)
		for _, form := range []string{
			string(signature), hex.EncodeToString(signature) + "\n", strings.ToUpper(hex.EncodeToString(signature)) + "\r\n",
			encoded[:76] + "\n" + encoded[76:] + "\n", base64.RawURLEncoding.EncodeToString(signature),
		} {
			if got, err := parseSignature([]byte(form)); err != nil || !bytes.Equal(got, signature) {
				t.Errorf("%q gives %x, %v", form, got, err)
			}
		}
	})
}
