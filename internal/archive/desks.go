package archive

import (
	"context"
	"errors"
	"fmt"
	"regexp"
	"strings"
	"sync"

	"golang.org/x/sync/errgroup"

	"github.com/posnet/posnet/node/chain"
)

// A record of a desk is the object desks/DESK/DIGEST, with the suffix of its recipients. So a record that changes gets a
// further object, and so does each record when the recipients change. This package does not look into them.

// recordReaders is how many records are downloaded at once.
const recordReaders = 8

var (
	deskPattern   = regexp.MustCompile(`^[a-z0-9]([-a-z0-9]{0,61}[a-z0-9])?$`)
	recordPattern = regexp.MustCompile(`^[0-9a-f]{64}(-[0-9a-f]{16})?$`)
)

// CheckDeskName refuses a name under which an archive cannot store the records of a desk.
func CheckDeskName(name string) error {
	if !deskPattern.MatchString(name) {
		return errors.New("the name of a desk has up to 63 lower-case letters, digits and inner dashes")
	}
	return nil
}

func deskDir(desk string) string { return desksDir + desk + "/" }

// Desks lists the desks of which the archive has records.
func (a *Archive) Desks(ctx context.Context) ([]string, error) {
	return listed(ctx, a, desksDir, func(name string) (string, bool) {
		desk, isDir := strings.CutSuffix(name, "/")
		return desk, isDir && CheckDeskName(desk) == nil
	})
}

// RecordNames lists the objects with the records of a desk.
func (a *Archive) RecordNames(ctx context.Context, desk string) ([]string, error) {
	return listed(ctx, a, deskDir(desk), func(name string) (string, bool) { return name, recordPattern.MatchString(name) })
}

// RecordName is the name among [Archive.RecordNames] that [Archive.WriteRecord] gives to a record.
func (a *Archive) RecordName(record []byte) string {
	return chain.Sum(record).String() + a.cfg.Keys.suffix()
}

// WriteRecord stores a record of a desk.
func (a *Archive) WriteRecord(ctx context.Context, desk string, record []byte) error {
	return a.put(ctx, deskDir(desk)+a.RecordName(record), record)
}

// ReadRecords calls visit with each record of a desk, one at a time and in no order. It continues after a record of which
// no object can be read, and returns an [ObjectError] for each of those.
func (a *Archive) ReadRecords(ctx context.Context, desk string, visit func(record []byte) error) (unread []error, _ error) {
	names, err := a.RecordNames(ctx, desk)
	if err != nil {
		return nil, err
	}
	copies := map[string][]string{}
	for _, name := range names {
		digest, _, _ := strings.Cut(name, "-")
		copies[digest] = append(copies[digest], deskDir(desk)+name)
	}

	var mu sync.Mutex
	readers, ctx := errgroup.WithContext(ctx)
	readers.SetLimit(recordReaders)
	for digest, names := range copies {
		readers.Go(func() error {
			record, err := a.readRecord(ctx, digest, names)

			mu.Lock()
			defer mu.Unlock()
			if _, ofObject := errors.AsType[*ObjectError](err); ofObject {
				unread = append(unread, err)
				return nil
			}
			if err != nil {
				return err
			}
			if err := visit(record); err != nil {
				return fmt.Errorf("%s: %w", a.Location(names[0]), err)
			}
			return nil
		})
	}
	err = readers.Wait()
	return unread, err
}

// readRecord returns the first copy that can be read.
func (a *Archive) readRecord(ctx context.Context, digest string, copies []string) (_ []byte, last error) {
	for _, name := range copies {
		o, err := a.get(ctx, name)
		if err == nil && chain.Sum(o.content).String() != digest {
			err = a.Blame(name, errMisnamed)
		}
		if _, ofObject := errors.AsType[*ObjectError](err); !ofObject {
			return o.content, err
		}
		last = err
	}
	return nil, last
}
