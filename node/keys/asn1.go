package keys

import (
	"bytes"
	"encoding/asn1"
	"fmt"
)

// tagSequence is the first byte of a key in DER.
const tagSequence = 0x30

// The object identifiers of RFC 8410 3, and of the keys people bring by mistake.
var (
	oidEd25519 = asn1.ObjectIdentifier{1, 3, 101, 112}

	otherAlgorithms = map[string]string{
		"1.2.840.113549.1.1.1":  "RSA",
		"1.2.840.113549.1.1.10": "RSA-PSS",
		"1.2.840.10045.2.1":     "elliptic curve (ECDSA)",
		"1.2.840.10040.4.1":     "DSA",
		"1.3.101.110":           "X25519",
		"1.3.101.111":           "X448",
		"1.3.101.113":           "Ed448",
	}
)

type algorithm struct {
	OID        asn1.ObjectIdentifier
	Parameters asn1.RawValue `asn1:"optional"`
}

// oneAsymmetricKey is RFC 5958 2. Version 0 is PKCS#8 as openssl writes it; version 1 may carry the public key.
type oneAsymmetricKey struct {
	Version    int
	Algorithm  algorithm
	PrivateKey []byte
	Attributes asn1.RawValue  `asn1:"optional,tag:0"`
	PublicKey  asn1.BitString `asn1:"optional,tag:1"`
}

type subjectPublicKeyInfo struct {
	Algorithm algorithm
	PublicKey asn1.BitString
}

func parsePKCS8(der []byte) (PrivateKey, error) {
	var outer oneAsymmetricKey
	if rest, err := asn1.Unmarshal(der, &outer); err != nil || len(rest) != 0 {
		return PrivateKey{}, fmt.Errorf("%w: it is not PKCS#8 (damaged or cut off?); %s", ErrMalformed, hintRestore)
	}
	if err := outer.Algorithm.check(); err != nil {
		return PrivateKey{}, err
	}
	if outer.Version != 0 && outer.Version != 1 {
		return PrivateKey{}, fmt.Errorf("%w: PKCS#8 version %d is not known; %s", ErrMalformed, outer.Version, hintRestore)
	}
	var seed []byte // CurvePrivateKey: an octet string within the octet string
	if rest, err := asn1.Unmarshal(outer.PrivateKey, &seed); err != nil || len(rest) != 0 || len(seed) != SeedSize {
		return PrivateKey{}, fmt.Errorf("%w: an Ed25519 private key is an octet string of %d bytes; %s", ErrMalformed, SeedSize, hintRestore)
	}
	key := FromSeed([SeedSize]byte(seed))
	if public := key.Public(); outer.PublicKey.BitLength != 0 && !bytes.Equal(outer.PublicKey.RightAlign(), public[:]) {
		return PrivateKey{}, fmt.Errorf("%w: the public key in the file is not the one of its private key; %s", ErrMalformed, hintRestore)
	}
	return key, nil
}

func parseSPKI(der []byte) (pub [PublicSize]byte, err error) {
	var outer subjectPublicKeyInfo
	if rest, err := asn1.Unmarshal(der, &outer); err != nil || len(rest) != 0 {
		return pub, fmt.Errorf("%w: it is not a SubjectPublicKeyInfo (damaged or cut off?)", ErrMalformed)
	}
	if err := outer.Algorithm.check(); err != nil {
		return pub, err
	}
	if outer.PublicKey.BitLength != 8*PublicSize {
		return pub, fmt.Errorf("%w: an Ed25519 public key has %d bits, this one has %d", ErrMalformed, 8*PublicSize, outer.PublicKey.BitLength)
	}
	copy(pub[:], outer.PublicKey.Bytes)
	return pub, nil
}

// check refuses every algorithm but Ed25519, whose parameters must be absent (RFC 8410 3).
func (a algorithm) check() error {
	if name, ok := otherAlgorithms[a.OID.String()]; ok {
		return fmt.Errorf("%w: it is %s; %s", ErrWrongAlgorithm, name, hintGenerate)
	}
	if !a.OID.Equal(oidEd25519) {
		return fmt.Errorf("%w: its algorithm is %s; %s", ErrWrongAlgorithm, a.OID, hintGenerate)
	}
	if len(a.Parameters.FullBytes) != 0 {
		return fmt.Errorf("%w: an Ed25519 key has no algorithm parameters; %s", ErrMalformed, hintRestore)
	}
	return nil
}
