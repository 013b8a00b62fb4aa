// Package bucket stores named objects in a directory, or in a bucket of an S3-compatible server.
package bucket

import (
	"context"
	"errors"
	"fmt"
	"regexp"
	"strings"
	"time"
)

// Bucket stores objects. A name is a relative path with slashes. Any goroutine may use it.
type Bucket interface {
	// Put stores an object durably, in place of one that may exist. A crash never leaves a part of it under its name.
	Put(ctx context.Context, name string, content []byte) error
	// Get reads an object of at most limit bytes. The error may be an [ErrNotFound] or an [ErrTooLarge].
	Get(ctx context.Context, name string, limit int) ([]byte, error)
	// List returns what is directly in a directory, whose name ends in a slash. So do the names of the directories in the
	// result. It omits names that begin with a dot. A directory that does not exist is empty, but its bucket must exist.
	List(ctx context.Context, dir string) ([]string, error)
	// ListFrom is List without the names that sort before first. A server is not asked for those.
	ListFrom(ctx context.Context, dir, first string) ([]string, error)
	// Entries is List with sizes and times, in the same order. A server gets the same requests; a file system is asked
	// about each file.
	Entries(ctx context.Context, dir string) ([]Entry, error)
	// String is the location, without a final slash.
	String() string
}

// Entry is an object or a directory in a listing. A directory has only a name.
type Entry struct {
	// Name is relative to the listed directory. That of a directory ends in a slash.
	Name string
	// Size is the number of stored bytes, or zero if the storage does not report it.
	Size int64
	// Modified is when the object was last stored, by the storage's clock, or zero if the storage does not report it.
	// A copy of an archive may have the times of the copying.
	Modified time.Time

	cold bool // see [Tiered]
}

// Errors of [Bucket.Get].
var (
	ErrNotFound = errors.New("it is missing")
	ErrTooLarge = errors.New("it is too large")
)

// Options are the settings of [Open].
type Options struct {
	// Create is for the writer. It makes a directory if it does not exist, and its parent does. A bucket of a server must
	// exist. The writer reports a failure and tries again by itself, so its calls do not wait for a server to return.
	Create bool
}

// scheme matches the beginning of a URL, also of one that lacks a slash. A single letter is a drive of Windows.
var scheme = regexp.MustCompile(`^([A-Za-z][A-Za-z0-9+.-]+):/`)

// Open returns the bucket at a location, which is s3://BUCKET/PREFIX or a directory. It connects to nothing yet. The
// settings of a server are the environment variables of the AWS tools. An error never repeats a URL, which may have a secret.
func Open(location string, opts Options) (Bucket, error) {
	if path, ok := strings.CutPrefix(location, "s3://"); ok {
		return openS3(path, opts)
	}

	var kind string
	if match := scheme.FindStringSubmatch(location); match != nil {
		kind = strings.ToLower(match[1])
	}
	switch {
	case strings.HasPrefix(strings.ToLower(location), "s3:"):
		return nil, errors.New("the archive's URL must begin with s3://, as in s3://BUCKET/PREFIX")
	case kind == "gs":
		return nil, errors.New("gs:// is not supported: use s3://BUCKET/PREFIX with an HMAC key, " +
			"and AWS_ENDPOINT_URL=https://storage.googleapis.com")
	case kind == "http" || kind == "https":
		return nil, fmt.Errorf("%s:// is not supported: use s3://BUCKET/PREFIX, and put the server's address in AWS_ENDPOINT_URL", kind)
	case kind != "" || strings.Contains(location, "://"):
		return nil, errors.New("this kind of URL is not supported: use s3://BUCKET/PREFIX, or the path of a directory")
	}
	return openDirectory(location, opts.Create)
}
