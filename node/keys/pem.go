package keys

import (
	"bytes"
	"crypto/ed25519"
	"crypto/x509"
	"encoding/pem"
	"errors"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"runtime"
	"strings"

	"github.com/posnet/posnet/pkg/files/textfile"
	"github.com/posnet/posnet/pkg/program/terminal"
)

// MaxPEM is the largest key file read, in bytes. An Ed25519 key file has about 120.
const MaxPEM = 16 << 10

// The labels of RFC 7468 this package reads and writes.
const (
	labelPrivate   = "PRIVATE KEY"
	labelPublic    = "PUBLIC KEY"
	labelEncrypted = "ENCRYPTED PRIVATE KEY"
)

// ParsePrivatePEM reads the Ed25519 private key in data: one PEM block "PRIVATE KEY" holding PKCS#8 as of RFC 8410, which
// is what `openssl genpkey -algorithm ed25519` writes. Text around the block (openssl's -text) is skipped.
//
// Everything else is an error that wraps one of the sentinels of this package and explains what to do.
func ParsePrivatePEM(data []byte) (PrivateKey, error) {
	block, err := onlyBlock(data)
	if errors.Is(err, ErrNotPEM) && isPublic(data) {
		err = fmt.Errorf("%w: %w: %s", ErrNotPEM, ErrPublicNotPrivate, hintWhichFile)
	}
	if err != nil {
		return PrivateKey{}, fmt.Errorf("read private key: %w", err)
	}
	if block.Type != labelPrivate {
		return PrivateKey{}, fmt.Errorf("read private key: %w", refusePrivate(block.Type))
	}
	if _, encrypted := block.Headers["DEK-Info"]; encrypted {
		return PrivateKey{}, fmt.Errorf("read private key: %w", refusePrivate(labelEncrypted))
	}
	if len(block.Headers) != 0 {
		return PrivateKey{}, fmt.Errorf("read private key: %w: its PEM block has headers; %s", ErrMalformed, hintRestore)
	}
	key, err := parsePKCS8(block.Bytes)
	if err != nil {
		return PrivateKey{}, fmt.Errorf("read private key: %w", err)
	}
	return key, nil
}

func isPublic(data []byte) bool {
	const longest = 1 << 10 // an answer of a key service, in bytes
	if len(data) > longest {
		return false
	}
	_, err := ParsePublic(data)
	return err == nil
}

// MarshalPrivatePEM returns the key file of k, byte for byte what openssl writes for the same seed.
func MarshalPrivatePEM(k PrivateKey) []byte {
	return marshalPEM(labelPrivate, x509.MarshalPKCS8PrivateKey, ed25519.PrivateKey(k.must().expanded))
}

// ParsePublicPEM reads an Ed25519 public key: what `openssl pkey -pubout` writes. The key has passed CheckPublicKey.
func ParsePublicPEM(data []byte) (pub [PublicSize]byte, err error) {
	block, err := onlyBlock(data)
	if err != nil {
		return pub, fmt.Errorf("read public key: %w", err)
	}
	if block.Type != labelPublic {
		return pub, fmt.Errorf("read public key: %w", refusePublic(block.Type))
	}
	pub, err = parseSPKI(block.Bytes)
	if err == nil {
		err = CheckPublicKey(pub)
	}
	if err != nil {
		return [PublicSize]byte{}, fmt.Errorf("read public key: %w", err)
	}
	return pub, nil
}

// MarshalPublicPEM returns the public key file of pub, byte for byte what `openssl pkey -pubout` writes.
func MarshalPublicPEM(pub [PublicSize]byte) []byte {
	return marshalPEM(labelPublic, x509.MarshalPKIXPublicKey, ed25519.PublicKey(pub[:]))
}

func marshalPEM(label string, encode func(any) ([]byte, error), key any) []byte {
	der, err := encode(key)
	if err != nil {
		panic("keys: encode DER: " + err.Error()) // an Ed25519 key always encodes
	}
	return pem.EncodeToMemory(&pem.Block{Type: label, Bytes: der})
}

// onlyBlock returns the one PEM block of data, whatever editor saved it. Two blocks are refused because it is not clear which
// one is meant.
func onlyBlock(data []byte) (*pem.Block, error) {
	if len(data) > MaxPEM {
		return nil, fmt.Errorf("%w: %d bytes, at most %d are read; is this the right file?", ErrTooLarge, len(data), MaxPEM)
	}
	der := len(data) > 0 && data[0] == tagSequence
	data = trimLines(textfile.Clean(data))
	if len(data) == 0 {
		return nil, fmt.Errorf("%w: it is empty; %s", ErrNotPEM, hintRestore)
	}
	block, rest := pem.Decode(data)
	switch {
	case block == nil && der:
		return nil, fmt.Errorf("%w: it looks like DER; convert it with `openssl pkey -inform DER -in FILE -out key.pem`, "+
			"and add -pubin for a public key", ErrNotPEM)
	case block == nil:
		return nil, fmt.Errorf("%w: no complete -----BEGIN…END----- block in it; %s", ErrNotPEM, hintRestore)
	}
	if another, _ := pem.Decode(rest); another != nil && block.Type == labelPrivate {
		return nil, fmt.Errorf("%w: it holds two PEM blocks (%q, then %q); put one key in one file", ErrMalformed, block.Type, another.Type)
	}
	return block, nil
}

// trimLines takes the white space off both ends of each line, as a key copied from YAML or a web page has it.
func trimLines(text []byte) []byte {
	out := make([]byte, 0, len(text)+1)
	for line := range bytes.Lines(text) {
		out = append(append(out, bytes.TrimSpace(line)...), '\n')
	}
	return out
}

// LoadPrivateFile reads the private key in the file at path, at most MaxPEM bytes of it.
//
// warning, when not empty, is a sentence for the user about a file that is readable by others. It is not an error because a
// Secret mounted by Kubernetes often is, on purpose, and because refusing would not make the key any more secret.
func LoadPrivateFile(path string) (key PrivateKey, warning string, err error) {
	f, err := os.Open(path)
	if err != nil {
		err = terminal.HideSecret(err)
		if path == "-" {
			return PrivateKey{}, "", fmt.Errorf("open key file: %w; for the standard input, write /dev/stdin", err)
		}
		if errors.Is(err, os.ErrNotExist) {
			return PrivateKey{}, "", fmt.Errorf("open key file: %w; is it the right path? For a new account, %s", err, hintGenerate)
		}
		return PrivateKey{}, "", fmt.Errorf("open key file: %w", err)
	}
	defer f.Close()
	info, err := f.Stat()
	if err != nil {
		return PrivateKey{}, "", fmt.Errorf("look at key file %s: %w", path, err)
	}
	if info.IsDir() {
		return PrivateKey{}, "", fmt.Errorf("%w: %s is a directory; name the key file in it", ErrNotPEM, path)
	}
	data, err := io.ReadAll(io.LimitReader(f, MaxPEM+1)) // one byte more, to notice a larger file
	if err != nil {
		return PrivateKey{}, "", fmt.Errorf("read key file %s: %w", path, err)
	}
	key, err = ParsePrivatePEM(data)
	if err != nil {
		return PrivateKey{}, "", fmt.Errorf("key file %s: %w", path, err)
	}

	mode := info.Mode()
	hasMode := mode.IsRegular() && runtime.GOOS != "windows" // a pipe keeps no key, and Windows has ACLs instead
	if hasMode && mode.Perm()&0o077 != 0 && !isMountedSecret(path) && !isMountedReadOnly(path) {
		warning = fmt.Sprintf("key file %s can be read by others (mode %04o); run `%s`",
			terminal.Line(path), mode.Perm(), terminal.Command("chmod", "600", terminal.Path(path)))
	}
	return key, warning, nil
}

// isMountedSecret reports whether a file is in the Secret volume of a pod. The kubelet sets its mode, and no user outside
// the pod can reach it. Such a file is a link into a directory that is named by two dots and a time. With subPath it
// is no link, and only [isMountedReadOnly] shows that its mode cannot be changed.
func isMountedSecret(path string) bool {
	target, err := filepath.EvalSymlinks(path)
	return err == nil && strings.Contains("/"+target, "/..20")
}

// SavePrivateFile writes key to a new file at path that only its owner can read. It never overwrites: an existing file is
// an error that wraps fs.ErrExist, because the key in it may own an account.
//
// A crash during SavePrivateFile leaves no file, or one that LoadPrivateFile refuses; after it returned nil the file is
// durable.
func SavePrivateFile(path string, key PrivateKey) error {
	f, err := os.OpenFile(path, os.O_WRONLY|os.O_CREATE|os.O_EXCL, 0o600)
	if err != nil {
		if errors.Is(err, os.ErrExist) {
			return fmt.Errorf("save key: %w; a key is never overwritten: choose another name or move the file away", err)
		}
		return fmt.Errorf("save key: %w", err)
	}
	_, err = f.Write(MarshalPrivatePEM(key))
	err = errors.Join(err, f.Sync(), f.Close())
	if err == nil && runtime.GOOS != "windows" { // Windows cannot sync a directory
		err = syncDir(filepath.Dir(path))
	}
	if err != nil {
		return fmt.Errorf("save key to %s: %w", path, errors.Join(err, os.Remove(path)))
	}
	return nil
}

// syncDir makes the entry of a new file in dir durable.
func syncDir(dir string) error {
	d, err := os.Open(dir)
	if err != nil {
		return err
	}
	return errors.Join(d.Sync(), d.Close())
}
