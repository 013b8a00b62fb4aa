package saved

import (
	"bytes"
	"crypto/rand"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"os"
	"slices"

	"filippo.io/age"

	"github.com/posnet/posnet/node/chain"
	"github.com/posnet/posnet/pkg/files/durable"
	"github.com/posnet/posnet/pkg/files/textfile"
)

const (
	ageMagic = "age-encryption.org/v1\n"
	// markType is that of a stanza in the header of age, which age itself ignores. It lets a writer that has only
	// recipients see whose file it would replace.
	markType = "posnet-saved-network"
)

// mark says whose file it is. Its digests reveal neither the key nor the address.
type mark struct {
	genesis string
	key     string // digest of the treasury's key
	owner   string // digest of the treasury's address; empty if the file lacks that or the key
}

func (f *File) mark() mark {
	digest := func(text string) string { return chain.Sum([]byte(markType + text)).String()[:16] }
	key := f.treasuryKey()

	m := mark{genesis: f.GenesisHash.String(), key: digest(key)}
	if f.Treasury != "" && key != "" {
		m.owner = digest(f.Treasury)
	}
	return m
}

func (m mark) stanza() *age.Stanza {
	args := []string{m.genesis, m.key}
	if m.owner != "" {
		args = append(args, m.owner)
	}
	return &age.Stanza{Type: markType, Args: args}
}

// readMark returns the mark of the file at a path, or nil if there is no file. It refuses a file without a mark.
func readMark(path string) (*mark, error) {
	if textfile.IsPipe(path) {
		return nil, fmt.Errorf("%s is not a regular file: choose another --out", path)
	}
	sealed, err := textfile.ReadBytes(path, maxFileBytes)
	if errors.Is(err, fs.ErrNotExist) {
		return nil, nil
	}
	if err != nil {
		return nil, err
	}

	var found markFinder
	_, _ = age.Decrypt(bytes.NewReader(sealed), &found) // it always fails, and finds no mark in a file of another kind
	if len(found.args) < 2 {
		return nil, fmt.Errorf("%s exists, and is no file of kubectl posnet save: choose another --out", path)
	}
	m := &mark{genesis: found.args[0], key: found.args[1]}
	if len(found.args) > 2 {
		m.owner = found.args[2]
	}
	return m, nil
}

// SetAsideEarlierKey renames the file at a path if it has another key of the same treasury, so that [File.Write] can
// follow. A ledger that is restored to before the change needs that key. It returns the new name; empty if it has
// renamed nothing. A crash leaves the file under one of the two names.
func (f *File) SetAsideEarlierKey(path string) (string, error) {
	old, err := readMark(path)
	if err != nil || old == nil {
		return "", err
	}
	next := f.mark()
	sameTreasury := old.genesis == next.genesis && next.owner != "" && old.owner == next.owner
	if !sameTreasury || old.key == next.key {
		return "", nil
	}

	kept := path + ".earlier-" + rand.Text()[:8]
	if err := os.Rename(path, kept); err != nil {
		return "", fmt.Errorf("keep the file with the treasury's earlier key: %w", err)
	}
	return kept, nil
}

// Write encrypts the file, and stores it so that only its owner can read it. It replaces only an earlier file of the
// same chain and treasury's key. A crash leaves the old file or the new one, and perhaps an encrypted temporary file.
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
	old, err := readMark(path)
	if err != nil || old == nil {
		return err
	}

	switch next := f.mark(); {
	case old.genesis != next.genesis:
		return fmt.Errorf("%s belongs to another chain, whose genesis is %.64s: keep it, and choose another --out",
			path, old.genesis)
	case old.key != next.key:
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
	recipients[0] = markingRecipient{recipients[0], f.mark().stanza()}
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
