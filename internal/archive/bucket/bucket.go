// Package bucket stores named objects in a directory, or in a bucket of an S3-compatible server.
package bucket

import (
	"context"
	"errors"
	"fmt"
	"strings"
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
	// String is the location, without a final slash.
	String() string
}

// Errors of [Bucket.Get].
var (
	ErrNotFound = errors.New("it is missing")
	ErrTooLarge = errors.New("it is too large")
)

// Options are the settings of [Open].
type Options struct {
	// Create makes a directory if it does not exist, and its parent does. A bucket of a server must exist.
	Create bool
}

// Open returns the bucket at a location. It connects to nothing yet.
func Open(location string, opts Options) (Bucket, error) {
	if strings.Contains(location, "://") {
		return nil, fmt.Errorf("%q is not a directory", location)
	}
	return openDirectory(location, opts.Create)
}
