package saved

import (
	"bytes"
	"crypto/rand"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"slices"

	"filippo.io/age"

	"github.com/posnet/posnet/node/chain"
	"github.com/posnet/posnet/node/durable"
	"github.com/posnet/posnet/node/textfile"
)

const (
	ageMagic = "age-encryption.org/v1\n"
	// markType is that of a stanza in the header of age, which age itself ignores. It lets a writer that has only
	// recipients see whose file it would replace.
	markType = "posnet-saved-network"
)

// mark identifies the chain, and among its owners the one with this treasury. It reveals nothing of the key.
func (f *File) mark() *age.Stanza {
	treasury := chain.Sum([]byte(markType + f.find(secret(f.Name()+treasurySuffix)).value(accountKey)))
	return &age.Stanza{Type: markType, Args: []string{f.GenesisHash.String(), treasury.String()[:16]}}
}

// Write encrypts the file, and stores it so that only its owner can read it. It replaces only an earlier file of the
// same chain and treasury. A crash leaves the old file or the new one, and perhaps an encrypted temporary file.
func (f *File) Write(path string, recipients []age.Recipient) error {
	if err := f.checkReplaces(path); err != nil {
		return err
	}
	sealed, err := f.seal(recipients)
	if err != nil {
		return fmt.Errorf("encrypt %s: %w", path, err)
	}
	if err := durable.ReplaceVia(path+"."+rand.Text()[:8]+".tmp", path, sealed, nil); err != nil {
		return fmt.Errorf("write %s: %w", path, err)
	}
	return nil
}

func (f *File) checkReplaces(path string) error {
	if textfile.IsPipe(path) {
		return fmt.Errorf("%s is not a regular file: choose another --out", path)
	}
	old, err := textfile.ReadBytes(path, maxFileBytes)
	if errors.Is(err, fs.ErrNotExist) {
		return nil
	}
	if err != nil {
		return err
	}

	var found markFinder
	_, _ = age.Decrypt(bytes.NewReader(old), &found) // it always fails, and finds no mark in a file of another kind
	want := f.mark().Args
	switch {
	case len(found.args) != len(want):
		return fmt.Errorf("%s exists, and is no file of kubectl posnet save: choose another --out", path)
	case found.args[0] != want[0]:
		return fmt.Errorf("%s belongs to another chain, whose genesis is %.64s: keep it, and choose another --out",
			path, found.args[0])
	case found.args[1] != want[1]:
		return fmt.Errorf("%s belongs to this chain, but the Secret %s is not as it was saved there: "+
			"keep that file, and choose another --out", path, f.Name()+treasurySuffix)
	}
	return nil
}

func (f *File) seal(recipients []age.Recipient) ([]byte, error) {
	text, err := json.MarshalIndent(f, "", "  ")
	switch {
	case err != nil:
		return nil, err
	case len(recipients) == 0:
		return nil, errors.New("there is no recipient")
	case len(text) > maxFileBytes-1<<20: // age adds a little
		return nil, fmt.Errorf("the objects have %d bytes, which is too much for one file", len(text))
	}

	recipients = slices.Clone(recipients)
	recipients[0] = markingRecipient{recipients[0], f.mark()}
	var sealed bytes.Buffer
	w, err := age.Encrypt(&sealed, recipients...)
	if err != nil {
		return nil, err
	}
	if _, err := w.Write(append(text, '\n')); err != nil {
		return nil, err
	}
	if err := w.Close(); err != nil {
		return nil, err
	}
	return sealed.Bytes(), nil
}

// ReadFile reads a file for [Parse], and decrypts it if it is encrypted.
func ReadFile(path string, identities []age.Identity) (*File, error) {
	text, err := textfile.ReadBytes(path, maxFileBytes)
	if err != nil {
		return nil, err
	}
	if bytes.HasPrefix(text, []byte(ageMagic)) {
		text, err = decrypt(text, identities)
		if err != nil {
			return nil, fmt.Errorf("read %s: %w", path, err)
		}
	}

	f, err := Parse(textfile.Clean(text))
	if err != nil {
		return nil, fmt.Errorf("read %s: %w", path, err)
	}
	return f, nil
}

func decrypt(sealed []byte, identities []age.Identity) (text []byte, err error) {
	if len(identities) == 0 {
		return nil, errors.New("it is encrypted: name the file of its key with --identity")
	}

	r, err := age.Decrypt(bytes.NewReader(sealed), identities...)
	if _, noMatch := errors.AsType[*age.NoIdentityMatchError](err); noMatch {
		return nil, errors.New("it is encrypted for another key than those of --identity")
	}
	if err == nil {
		text, err = io.ReadAll(r)
	}
	if err != nil {
		return nil, fmt.Errorf("it is cut off or damaged: %.200v", err)
	}
	return text, nil
}

// markingRecipient adds a stanza to those of a recipient.
type markingRecipient struct {
	age.Recipient
	mark *age.Stanza
}

// WrapWithLabels passes on the labels, with which age refuses to mix post-quantum keys with others.
func (m markingRecipient) WrapWithLabels(fileKey []byte) (stanzas []*age.Stanza, labels []string, err error) {
	if labelled, ok := m.Recipient.(age.RecipientWithLabels); ok {
		stanzas, labels, err = labelled.WrapWithLabels(fileKey)
	} else {
		stanzas, err = m.Wrap(fileKey)
	}
	return append(stanzas, m.mark), labels, err
}

// markFinder is an identity that decrypts nothing.
type markFinder struct{ args []string }

// Unwrap keeps the arguments of the mark.
func (m *markFinder) Unwrap(stanzas []*age.Stanza) ([]byte, error) {
	for _, s := range stanzas {
		if s.Type == markType {
			m.args = s.Args
		}
	}
	return nil, age.ErrIncorrectIdentity
}

// RecipientsOf returns the public keys of identities.
func RecipientsOf(identities []age.Identity) (recipients []age.Recipient) {
	for _, identity := range identities {
		switch identity := identity.(type) {
		case *age.HybridIdentity:
			recipients = append(recipients, identity.Recipient())
		case *age.X25519Identity:
			recipients = append(recipients, identity.Recipient())
		}
	}
	return recipients
}
