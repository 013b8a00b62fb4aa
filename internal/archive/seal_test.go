package archive_test

import (
	"bytes"
	"errors"
	"io"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"filippo.io/age"
	"github.com/klauspost/compress/zstd"

	"github.com/posnet/posnet/hack/testing/archivetest"
	"github.com/posnet/posnet/hack/testing/hostile"
	"github.com/posnet/posnet/hack/testing/require"
	"github.com/posnet/posnet/internal/archive"
	"github.com/posnet/posnet/internal/archive/bucket"
)

var sample = []byte(strings.Repeat("a line that compresses well\n", 20))

var must = require.NoError

func keysOf(t testing.TB, names ...string) (k archive.Keys) {
	for _, name := range names {
		identity := archivetest.Identity(t, name)
		k.Recipients, k.Identities = append(k.Recipients, identity.Recipient()), append(k.Identities, identity)
	}
	return k
}

func sealed(t testing.TB, k archive.Keys, content []byte) []byte {
	t.Helper()
	object, err := k.Seal(content)
	must(t, err)
	return object
}

func TestEachRecipientOpensAnObjectAndNoOtherKeyDoes(t *testing.T) {
	t.Parallel()
	object := sealed(t, keysOf(t, "owner", "auditor"), sample)

	for _, names := range [][]string{{"owner"}, {"auditor"}, {"stranger", "auditor"}} {
		if content, err := keysOf(t, names...).Open(object); err != nil || !bytes.Equal(content, sample) {
			t.Errorf("%v read %q: %v", names, content, err)
		}
	}
	if _, err := keysOf(t, "stranger").Open(object); !errors.Is(err, archive.ErrWrongIdentity) {
		t.Errorf("a stranger gets %v", err)
	}
	if _, err := keysOf(t).Open(object); !errors.Is(err, archive.ErrNoIdentity) {
		t.Errorf("a reader without a key gets %v", err)
	}
}

func TestOrdinaryAgeAndZstdOpenAnObject(t *testing.T) {
	t.Parallel()
	k := keysOf(t, "owner")
	decrypted, err := age.Decrypt(bytes.NewReader(sealed(t, k, sample)), k.Identities...)
	must(t, err)
	decompressed, err := zstd.NewReader(decrypted)
	must(t, err)
	defer decompressed.Close()

	if content, err := io.ReadAll(decompressed); err != nil || !bytes.Equal(content, sample) {
		t.Errorf("read %q: %v", content, err)
	}
}

func TestNoChangeOfAnObjectGoesUnnoticed(t *testing.T) {
	t.Parallel()
	for name, k := range map[string]archive.Keys{"unencrypted": keysOf(t), "encrypted": keysOf(t, "owner")} {
		object := sealed(t, k, sample)
		changed := [][]byte{
			slices.Concat(object, []byte{0}),
			slices.Concat(object, object),
			slices.Concat(object, []byte("\x50\x2a\x4d\x18\x00\x00\x00\x00")), // a frame that zstd skips
		}
		for i := range object {
			changed = append(changed, object[:i])
			for bit := range 8 {
				if len(k.Recipients) > 0 && bit != i%8 { // each decryption takes time
					continue
				}
				flipped := slices.Clone(object)
				flipped[i] ^= 1 << bit
				changed = append(changed, flipped)
			}
		}

		for _, c := range changed {
			if _, err := k.Open(c); err == nil {
				t.Errorf("the %s object %x is accepted as %x", name, object, c)
			}
		}
	}
}

func TestTheLargestContentIsStoredAndALargerOneIsRefused(t *testing.T) {
	t.Parallel()
	k := keysOf(t, "owner")
	content := make([]byte, archive.MaxObjectBytes+1)
	if _, err := k.Seal(content); err == nil {
		t.Error("content that no reader accepts was sealed")
	}
	if opened, err := k.Open(sealed(t, k, content[1:])); err != nil || len(opened) != archive.MaxObjectBytes {
		t.Errorf("read %d bytes: %v", len(opened), err)
	}
}

// zeros returns a frame of zstd with a header, and so many blocks of 128 KiB that take four bytes each.
func zeros(header string, blocks int) []byte {
	return []byte("\x28\xb5\x2f\xfd" + header + strings.Repeat("\x02\x00\x10\x00", blocks-1) + "\x03\x00\x10\x00")
}

func TestOpeningAnObjectHasALimitOnMemory(t *testing.T) {
	const small, expands, ageStart = "\x00\x50", "expands to more", "age-encryption.org/v1\n" // a window of 1 MiB, and no size
	k := keysOf(t, "owner")
	for name, c := range map[string]struct {
		object []byte
		says   string
	}{
		"8 GiB of zeros":       {archive.WithChecksum(zeros(small, 1<<16)), expands},
		"many frames of 1 MiB": {archive.WithChecksum(bytes.Repeat(zeros(small, 8), 1<<13)), expands},
		"a size of 1 TiB":      {archive.WithChecksum(zeros("\xc0\x50\x00\x00\x00\x00\x00\x01\x00\x00", 1)), expands},
		"a window of 2 GiB":    {archive.WithChecksum(zeros("\x00\xa8", 1)), expands},
		"an endless line":      {[]byte(ageStart + strings.Repeat("a", 20<<20)), "damaged"},
		"a long line":          {[]byte(ageStart + strings.Repeat("a", 1<<20) + "\n"), "damaged"},
		"endless recipients":   {[]byte(ageStart + strings.Repeat("-> a\n\n", 3<<20)), "damaged"},
	} {
		var err error
		const limit = 6 * archive.MaxObjectBytes // also counts the buffers that were outgrown
		if got := hostile.Allocated(t, func() { _, err = k.Open(c.object) }, limit); got > limit {
			t.Errorf("%s: %d bytes are allocated", name, got)
		}
		if err == nil || !strings.Contains(err.Error(), c.says) || len(err.Error()) > 300 {
			t.Errorf("%s: %.400v", name, err)
		}
	}
}

func TestAHugeFileIsNamedAndNotRead(t *testing.T) {
	c, b := archivetest.New(t, "huge"), archivetest.NewBucket()
	c.WriteTo(b)
	dir := b.Save(t)
	must(t, os.Truncate(filepath.Join(dir, c.Key("genesis.json")), archive.MaxSealedBytes+1))
	onDisk, err := bucket.Open(dir, bucket.Options{})
	must(t, err)
	a, err := archive.New(archive.Config{Bucket: onDisk, Genesis: c.Hash})
	must(t, err)

	const limit = 64 << 10
	if got := hostile.Allocated(t, func() { _, err = a.ReadGenesis(t.Context()) }, limit); got > limit {
		t.Errorf("%d bytes are allocated", got)
	}
	if !errors.Is(err, bucket.ErrTooLarge) || !strings.Contains(err.Error(), "genesis.json") {
		t.Errorf("got %v", err)
	}
}
