package writer

import (
	"context"
	"errors"
	"fmt"
	"time"

	"github.com/posnet/posnet/node/archive/progress"
	"github.com/posnet/posnet/node/chain"
	"github.com/posnet/posnet/pkg/pause"
)

const (
	// recordInterval is the time between two requests to a desk for its new records.
	recordInterval = 5 * time.Second
	// recordTimeout limits one of those requests.
	recordTimeout = 30 * time.Second
	// recordAuditInterval is how often all records of a desk are compared with the archive, which may have lost some.
	recordAuditInterval = 24 * time.Hour
)

var errRecordsInClear = errors.New("its records are private, and the archive has no recipients: " +
	"give --recipient, or accept with --unencrypted that every reader of the archive sees them")

// Desk is an approval desk whose records are stored.
type Desk struct {
	Name string // in the archive
	// Records returns the page after a cursor, or the first for an empty one.
	Records func(ctx context.Context, cursor string) (RecordPage, error)
}

// RecordPage has some records of a desk.
type RecordPage struct {
	Genesis chain.Hash
	Files   [][]byte
	Cursor  string
	More    bool // the next page has records already
	Damaged int  // how many records the desk cannot read
}

// recorder copies the records of desks into the archive.
type recorder struct {
	cfg    *Config
	status *reporter
	desks  map[string]*deskProgress // by name
}

// deskProgress is what the archive has of a desk.
type deskProgress struct {
	stored   map[string]bool // the names of the objects
	listedAt time.Time       // when those were listed
	cursor   string          // all records before it are stored
}

// follow makes a round now and then, until ctx ends.
func (r *recorder) follow(ctx context.Context) {
	var logged string
	for pause.For(ctx, recordInterval) {
		if !r.status.get().Listed {
			continue // the writer may yet refuse this archive
		}

		var problem string
		err := r.round(ctx)
		if err != nil {
			problem = err.Error()
		}
		switch {
		case ctx.Err() != nil || problem == logged:
		case problem == "":
			r.cfg.Log.Info("the records of the desks are stored again")
		default:
			r.cfg.Log.Warn("records of a desk are missing from the archive", "error", err)
		}
		logged = problem
	}
}

// round stores the new records of each desk, and reports in the status which desks have others.
func (r *recorder) round(ctx context.Context) error {
	if r.cfg.Desks == nil {
		return nil
	}
	desks, failures := r.cfg.Desks()

	known, problems := map[string]*deskProgress{}, map[string]string{}
	for _, desk := range desks {
		p := r.desks[desk.Name]
		if p == nil {
			p = &deskProgress{}
		}
		known[desk.Name], problems[desk.Name] = p, ""
		if err := r.copyRecords(ctx, desk, p); err != nil {
			problems[desk.Name] = err.Error()
			failures = errors.Join(failures, fmt.Errorf("desk %s: %w", desk.Name, err))
		}
	}

	r.desks = known
	r.status.update(func(s *progress.Status) { s.Desks = problems })
	return failures
}

func (r *recorder) copyRecords(ctx context.Context, desk Desk, p *deskProgress) error {
	a := r.cfg.Archive
	if !a.Encrypts() && !r.cfg.Unencrypted {
		return errRecordsInClear
	}
	if time.Since(p.listedAt) >= recordAuditInterval {
		names, err := a.RecordNames(ctx, desk.Name)
		if err != nil {
			return err
		}
		*p = deskProgress{stored: map[string]bool{}, listedAt: time.Now()}
		for _, name := range names {
			p.stored[name] = true
		}
	}

	for {
		page, err := r.copyPage(ctx, desk, p)
		switch {
		case err != nil:
			return err
		case page.More:
		case page.Damaged > 0:
			return fmt.Errorf("the desk cannot read %d of its records: its log names them", page.Damaged)
		default:
			return nil
		}
	}
}

// copyPage moves the cursor only when all records of the page are stored.
func (r *recorder) copyPage(ctx context.Context, desk Desk, p *deskProgress) (RecordPage, error) {
	a := r.cfg.Archive
	asking, cancel := context.WithTimeout(ctx, recordTimeout)
	defer cancel()
	page, err := desk.Records(asking, p.cursor)
	if err != nil {
		return page, err
	}
	if page.Genesis != a.GenesisHash() {
		return page, fmt.Errorf("the desk has another chain, %s", page.Genesis)
	}

	for _, file := range page.Files {
		name := a.RecordName(file)
		if p.stored[name] {
			continue
		}
		if err := a.WriteRecord(ctx, desk.Name, file); err != nil {
			return page, err
		}
		p.stored[name] = true
	}
	p.cursor = page.Cursor
	return page, nil
}
