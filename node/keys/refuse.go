package keys

import (
	"errors"
	"fmt"
	"strings"
)

// Reasons a key file is refused. The error around them explains what to do.
var (
	// ErrNotPEM: no PEM block was found.
	ErrNotPEM = errors.New("not a PEM file")
	// ErrTooLarge: more than MaxPEM bytes.
	ErrTooLarge = errors.New("key file is too large")
	// ErrEncrypted: the key is protected with a passphrase.
	ErrEncrypted = errors.New("private key is encrypted")
	// ErrWrongAlgorithm: a key, but not Ed25519.
	ErrWrongAlgorithm = errors.New("not an Ed25519 key")
	// ErrPublicNotPrivate: a public key where the private one is needed.
	ErrPublicNotPrivate = errors.New("public key given where the private key is needed")
	// ErrPrivateNotPublic: a private key where the public one is wanted.
	ErrPrivateNotPublic = errors.New("private key given where the public key is wanted")
	// ErrWrongFormat: an Ed25519 key perhaps, but not in PKCS#8 or SubjectPublicKeyInfo.
	ErrWrongFormat = errors.New("key is in another format")
	// ErrAmbiguous: 32 bytes, without [PublicPrefix].
	ErrAmbiguous = errors.New("32 bytes may be a public key or a private seed")
	// ErrMalformed: the right kind of file with wrong contents.
	ErrMalformed = errors.New("malformed key")
)

const (
	hintGenerate  = "make one with `posnet keys generate --out key.pem`"
	hintRestore   = "is it the right file, and whole? Take it from where the key was made: a new key would be another account"
	hintWhichFile = "give the file that begins with -----BEGIN PRIVATE KEY-----"
)

// refusePrivate explains why a PEM block with this label is not a usable private key.
func refusePrivate(label string) error {
	switch {
	case label == labelEncrypted:
		return fmt.Errorf("%w: decrypt it with `openssl pkey -in FILE -out key.pem`", ErrEncrypted)
	case label == "OPENSSH PRIVATE KEY":
		return fmt.Errorf("%w: OpenSSH keys are not read; %s", ErrWrongFormat, hintGenerate)
	case strings.HasSuffix(label, labelPublic):
		return fmt.Errorf("%w: %s", ErrPublicNotPrivate, hintWhichFile)
	case strings.HasSuffix(label, " "+labelPrivate): // "RSA PRIVATE KEY", "EC PRIVATE KEY", "DSA PRIVATE KEY"
		return fmt.Errorf("%w: its label is %q; %s", ErrWrongAlgorithm, label, hintGenerate)
	case strings.HasSuffix(label, " PARAMETERS"):
		return fmt.Errorf("%w: it begins with %q; %s", ErrWrongAlgorithm, label, hintGenerate)
	default:
		return fmt.Errorf("%w: its label is %q; %s", ErrWrongFormat, label, hintWhichFile)
	}
}

// refusePublic explains why a PEM block with this label is not a usable public key.
func refusePublic(label string) error {
	switch {
	case strings.HasSuffix(label, labelPrivate):
		return fmt.Errorf("%w: get it with `openssl pkey -in FILE -pubout`", ErrPrivateNotPublic)
	case strings.HasSuffix(label, " "+labelPublic):
		return fmt.Errorf("%w: its label is %q; %s", ErrWrongAlgorithm, label, hintGenerate)
	default:
		return fmt.Errorf("%w: its label is %q; give the file that begins with -----BEGIN PUBLIC KEY-----", ErrWrongFormat, label)
	}
}
