package archive

import (
	"bytes"
	"crypto/sha256"
	"errors"
	"fmt"
	"sync"

	"filippo.io/age"
	"github.com/klauspost/compress/zstd"
)

const (
	// MaxObjectBytes caps the content of an object, after decompression.
	MaxObjectBytes = 20<<20 + 1<<10
	// maxSealedBytes caps an object as it is stored: content that does not compress grows a little.
	maxSealedBytes = MaxObjectBytes + 1<<20
)

// The first bytes of an object.
const (
	ageMagic  = "age-encryption.org/v1\n"
	zstdMagic = "\x28\xb5\x2f\xfd"
)

// The compressed content is followed by a skippable frame of zstd with its SHA-256. Without that, some changes of an
// unencrypted object would go unnoticed: a decoder ignores parts of the frame's header, and short additions.
const (
	sumFrame     = "\x50\x2a\x4d\x18\x20\x00\x00\x00" // the frame's magic number and length
	trailerBytes = len(sumFrame) + sha256.Size
)

func trailerOf(frames []byte) []byte {
	sum := sha256.Sum256(frames)
	return append([]byte(sumFrame), sum[:]...)
}

// Errors of objects that cannot be decrypted.
var (
	ErrNoIdentity    = errors.New("it is encrypted, and no identity was given")
	ErrWrongIdentity = errors.New("it is encrypted for other recipients than the given identities, or its header is damaged")
)

// Keys encrypt and decrypt objects. A writer has only recipients, and a reader only identities.
type Keys struct {
	Recipients []age.Recipient // none: objects are written unencrypted
	Identities []age.Identity
}

// The options are constant and valid, so the constructors cannot fail.
var (
	compressor = sync.OnceValue(func() *zstd.Encoder {
		e, _ := zstd.NewWriter(nil, zstd.WithEncoderConcurrency(1), zstd.WithWindowSize(1<<20), zstd.WithZeroFrames(true))
		return e
	})
	decompressor = sync.OnceValue(func() *zstd.Decoder {
		d, _ := zstd.NewReader(nil, zstd.WithDecoderMaxMemory(MaxObjectBytes))
		return d
	})
)

// seal compresses content, and then encrypts it if there are recipients.
func (k Keys) seal(content []byte) ([]byte, error) {
	if len(content) > MaxObjectBytes {
		return nil, fmt.Errorf("it has %d bytes, and an object has at most %d", len(content), MaxObjectBytes)
	}
	compressed := compressor().EncodeAll(content, nil)
	compressed = append(compressed, trailerOf(compressed)...)
	if len(k.Recipients) == 0 {
		return compressed, nil
	}

	var sealed bytes.Buffer
	sealed.Grow(len(compressed) + 16<<10)
	w, err := age.Encrypt(&sealed, k.Recipients...)
	if err != nil {
		return nil, err
	}
	if _, err := w.Write(compressed); err != nil {
		return nil, err
	}
	if err := w.Close(); err != nil {
		return nil, err
	}
	return sealed.Bytes(), nil
}

// open reverses [Keys.seal].
func (k Keys) open(sealed []byte) (o object, err error) {
	if len(sealed) == 0 {
		return o, errors.New("it is empty")
	}

	compressed := sealed
	o.encrypted = bytes.HasPrefix(sealed, []byte(ageMagic))
	if o.encrypted {
		compressed, err = k.decrypt(sealed)
		if err != nil {
			return o, err
		}
	}
	o.content, err = decompress(compressed)
	return o, err
}

func decompress(compressed []byte) ([]byte, error) {
	if !bytes.HasPrefix(compressed, []byte(zstdMagic)) {
		return nil, errors.New("it is damaged, or no object of an archive")
	}
	end := max(len(compressed)-trailerBytes, 0)
	frames, trailer := compressed[:end], compressed[end:]
	if !bytes.Equal(trailer, trailerOf(frames)) {
		return nil, damaged(errors.New("it does not end with its checksum"))
	}

	content, err := decompressor().DecodeAll(frames, nil)
	switch {
	case errors.Is(err, zstd.ErrDecoderSizeExceeded) || errors.Is(err, zstd.ErrWindowSizeExceeded):
		return nil, fmt.Errorf("it expands to more than the %d bytes that an object may have", MaxObjectBytes)
	case err != nil:
		return nil, damaged(err)
	}
	return content, nil
}

// damaged shortens the cause, which may quote a long line of the object.
func damaged(cause error) error { return fmt.Errorf("it is cut off or damaged: %.200v", cause) }

func (k Keys) decrypt(sealed []byte) ([]byte, error) {
	if len(k.Identities) == 0 {
		return nil, ErrNoIdentity
	}

	r, err := age.Decrypt(bytes.NewReader(sealed), k.Identities...)
	if _, noMatch := errors.AsType[*age.NoIdentityMatchError](err); noMatch {
		return nil, ErrWrongIdentity
	}
	if err != nil {
		return nil, damaged(err)
	}

	compressed := bytes.NewBuffer(make([]byte, 0, len(sealed)+bytes.MinRead)) // it never has to grow
	if _, err := compressed.ReadFrom(r); err != nil {
		return nil, damaged(err)
	}
	return compressed.Bytes(), nil
}
