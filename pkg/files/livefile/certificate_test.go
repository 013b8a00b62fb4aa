package livefile_test

import (
	"bytes"
	"encoding/binary"
	"path/filepath"
	"testing"

	"github.com/posnet/posnet/hack/testing/tlstest"
	"github.com/posnet/posnet/pkg/files/livefile"
)

// inUTF16 encodes ASCII text, with a byte-order mark.
func inUTF16(text []byte, order binary.AppendByteOrder) []byte {
	encoded := order.AppendUint16(nil, 0xfeff)
	for _, letter := range text {
		encoded = order.AppendUint16(encoded, uint16(letter))
	}
	return encoded
}

func TestACertificateIsTheSameHoweverItWasSaved(t *testing.T) {
	t.Parallel()
	issued := tlstest.New(t, tlstest.Options{})
	for name, save := range map[string]func([]byte) []byte{
		"plain":                func(text []byte) []byte { return text },
		"byte-order mark":      func(text []byte) []byte { return append([]byte("\ufeff"), text...) },
		"UTF-16 little-endian": func(text []byte) []byte { return inUTF16(text, binary.LittleEndian) },
		"UTF-16 big-endian":    func(text []byte) []byte { return inUTF16(text, binary.BigEndian) },
		"Windows line ends":    func(text []byte) []byte { return bytes.ReplaceAll(text, []byte("\n"), []byte("\r\n")) },
	} {
		dir := t.TempDir()
		certFile := write(t, filepath.Join(dir, "tls.crt"), save(issued.Chain))
		keyFile := write(t, filepath.Join(dir, "tls.key"), save(issued.Key))

		pair, err := livefile.LoadCertificate(certFile, keyFile)
		if err != nil {
			t.Errorf("%s: %v", name, err)
		} else if !bytes.Equal(pair.Get().Leaf.Raw, issued.Pair(t).Certificate[0]) {
			t.Errorf("%s: another certificate was loaded", name)
		}
	}
}
