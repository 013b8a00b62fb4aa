package bucket

import (
	"bytes"
	"context"
	"crypto/md5" //nolint:gosec // S3 defines Content-MD5, and buckets with object lock require it
	"crypto/sha256"
	"encoding/base64"
	"encoding/hex"
	"errors"
	"fmt"
	"io"
	"net/url"
	"os"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"time"

	"github.com/minio/minio-go/v7"
	"github.com/minio/minio-go/v7/pkg/credentials"

	"github.com/posnet/posnet/pkg/pause"
)

const (
	// attemptTimeout ends even a request that makes progress.
	attemptTimeout = 10 * time.Minute
	// silenceTimeout ends a request during which no byte moves.
	silenceTimeout = 15 * time.Second

	// A call repeats a request for shortPatience. That of a reader does so for longPatience once the server has answered,
	// so that a restart of the server does not end a long restore, and a wrong address is still reported at once.
	shortPatience = time.Second
	longPatience  = 2 * time.Minute
	// The pause between two attempts doubles from firstPause to lastPause.
	firstPause = 250 * time.Millisecond
	lastPause  = 4 * time.Second

	// maxListingBytes limits the names of one directory, and is several times what the largest one of an archive has.
	maxListingBytes = 32 << 20
)

// s3 is a [Bucket] on an S3-compatible server.
type s3 struct {
	client   atomic.Pointer[regionalClient] // replaced when the server names the bucket's region
	guard    *guard
	keys     *keyring
	signer   *credentials.Credentials // caches the key of keys for the clients of all regions
	endpoint *url.URL
	bucket   string
	prefix   string // empty, or with a final slash

	patient  bool
	answered atomic.Bool // a call has succeeded, or has found that an object is missing
	cold     sync.Map    // the result of ColdIn for each directory that has one
}

// request is one attempt of a call.
type request func(context.Context, minio.Core) error

// openS3 takes the part of a URL after s3://.
func openS3(path string, opts Options) (Bucket, error) {
	bucket, prefix, err := parseS3Path(path)
	if err != nil {
		return nil, err
	}

	env := environment(os.Getenv)
	endpoint, err := env.endpoint()
	if err != nil {
		return nil, err
	}
	transport, err := env.transport()
	if err != nil {
		return nil, err
	}
	sources, err := env.credentialSources(transport)
	if err != nil {
		return nil, err
	}

	s := &s3{
		guard: &guard{next: transport, silence: silenceTimeout}, keys: &keyring{sources: sources},
		endpoint: endpoint, bucket: bucket, prefix: prefix, patient: !opts.Create,
	}
	s.signer = credentials.New(s.keys)
	if _, err := s.useRegion(env.region(endpoint), env.dualStack(endpoint)); err != nil {
		return nil, err
	}
	return s, nil
}

func (s *s3) String() string { return strings.TrimSuffix("s3://"+s.bucket+"/"+s.prefix, "/") }

// call makes attempts until one succeeds, or waiting is of no use. limit is the size of the largest object that it accepts.
func (s *s3) call(ctx context.Context, needs permission, limit int, send request) error {
	patience := shortPatience
	if s.patient && s.answered.Load() {
		patience = longPatience
	}
	giveUp := time.Now().Add(patience)

	for delay := firstPause; ; delay = min(2*delay, lastPause) {
		record, err := s.attemptAtEitherHost(ctx, limit, send)
		if err == nil || minio.ToErrorResponse(err).Code == minio.NoSuchKey {
			s.answered.Store(true)
		}
		switch {
		case err == nil:
			return nil
		case ctx.Err() != nil:
			return ctx.Err()
		case !isTransient(err, s.answered.Load()) || time.Now().After(giveUp):
			return s.explain(err, needs, record)
		}
		if !pause.For(ctx, delay) {
			return ctx.Err()
		}
	}
}

// attempt sends a request once, within the time limit.
func (s *s3) attempt(ctx context.Context, limit int, send request) (*exchange, error) {
	record := &exchange{limit: limit, server: s.endpoint.String()}
	ctx, cancel := context.WithTimeout(context.WithValue(ctx, exchangeKey{}, record), attemptTimeout)
	defer cancel()
	return record, s.inRegion(ctx, send)
}

// Put sends one plain request, which every server understands: no parts, chunked signatures or optional checksums.
func (s *s3) Put(ctx context.Context, name string, content []byte) error {
	md5Sum := md5.Sum(content) //nolint:gosec // see the import
	shaSum := sha256.Sum256(content)
	opts := minio.PutObjectOptions{DisableContentSha256: true} // disables only the chunked signature

	return s.call(ctx, mayPut, 0, func(ctx context.Context, client minio.Core) error {
		stored, err := client.PutObject(ctx, s.bucket, s.prefix+name, bytes.NewReader(content), int64(len(content)),
			base64.StdEncoding.EncodeToString(md5Sum[:]), hex.EncodeToString(shaSum[:]), opts)
		if err == nil && stored.ETag == "" { // a web server may accept anything, and store nothing
			return errNotS3
		}
		return err
	})
}

func (s *s3) Get(ctx context.Context, name string, limit int) (content []byte, err error) {
	err = s.call(ctx, mayGet, limit, func(ctx context.Context, client minio.Core) error {
		body, info, _, err := client.GetObject(ctx, s.bucket, s.prefix+name, minio.GetObjectOptions{})
		if err != nil {
			return err
		}
		defer func() { _ = body.Close() }()

		content, err = readObject(body, info.Size, limit)
		return err
	})
	if err != nil {
		return nil, err
	}
	return content, nil
}

// readObject reads a body of the size that the server claims, which is negative if it is unknown.
func readObject(body io.Reader, size int64, limit int) ([]byte, error) {
	if size > int64(limit) {
		return nil, fmt.Errorf("%w: %d bytes, and an object has at most %d", ErrTooLarge, size, limit)
	}
	if size >= 0 {
		content := make([]byte, size)
		_, err := io.ReadFull(body, content)
		return content, err
	}

	content, err := io.ReadAll(io.LimitReader(body, int64(limit)+1))
	if len(content) > limit {
		return nil, fmt.Errorf("%w: an object has at most %d bytes", ErrTooLarge, limit)
	}
	return content, err
}

func (s *s3) List(ctx context.Context, dir string) ([]string, error) { return s.ListFrom(ctx, dir, "") }

func (s *s3) ListFrom(ctx context.Context, dir, first string) ([]string, error) {
	entries, err := s.entriesFrom(ctx, dir, first)
	var names []string
	for _, entry := range entries {
		names = append(names, entry.Name)
	}
	return names, err
}

func (s *s3) Entries(ctx context.Context, dir string) ([]Entry, error) {
	return s.entriesFrom(ctx, dir, "")
}

func (s *s3) entriesFrom(ctx context.Context, dir, first string) (entries []Entry, err error) {
	opts := minio.ListObjectsOptions{Prefix: s.prefix + dir, FetchOwner: new(false)}
	if runes := []rune(first); len(runes) > 0 {
		opts.StartAfter = opts.Prefix + string(runes[:len(runes)-1]) // the server leaves out the key that it is given
	}

	err = s.call(ctx, mayList, 0, func(ctx context.Context, client minio.Core) error {
		entries, err = s.listPages(ctx, client, opts)
		return err
	})
	if err != nil {
		return nil, err
	}
	if first == "" {
		s.noteCold(dir, entries)
	}

	entries = slices.DeleteFunc(entries, func(e Entry) bool { return e.Name < first })
	slices.SortFunc(entries, func(a, b Entry) int { return strings.Compare(a.Name, b.Name) })
	return slices.CompactFunc(entries, func(a, b Entry) bool { return a.Name == b.Name }), nil
}

func (s *s3) listPages(ctx context.Context, client minio.Core, opts minio.ListObjectsOptions) ([]Entry, error) {
	var entries []Entry
	total := 0
	for object := range client.ListObjectsIter(ctx, s.bucket, opts) {
		if object.Err != nil {
			return nil, object.Err
		}
		name, inside := strings.CutPrefix(object.Key, opts.Prefix)
		if !inside {
			return nil, errNotS3
		}
		total += len(name) + 16 // with the header of its string
		if total > maxListingBytes {
			return nil, errors.New("the listing is longer than that of any archive")
		}

		entry := Entry{Name: strings.Clone(name), Size: max(object.Size, 0), Modified: object.LastModified}
		entry.cold = isCold(object.StorageClass)
		if first, _, nested := strings.Cut(name, "/"); nested {
			entry = Entry{Name: first + "/"}
		}
		isMarker := entry.Name == "" || entry.Name == "/" // some tools store an empty object for each directory
		if !isMarker && !strings.HasPrefix(name, ".") {
			entries = append(entries, entry)
		}
	}
	return entries, ctx.Err() // the iterator stops without an error when ctx ends
}
