package cosign

import (
	"bytes"
	"context"
	"fmt"

	"github.com/posnet/posnet/internal/desk/deskapi"
	"github.com/posnet/posnet/internal/pay/payer"
	"github.com/posnet/posnet/internal/pay/payroll"
	"github.com/posnet/posnet/internal/pay/request"
	"github.com/posnet/posnet/pkg/files/durable"
)

// Place is where a request collects its approvals: a file, or a desk.
type Place struct {
	Request *request.Request // as it was read or made
	Path    string           // of the file, or the link
	Desk    *deskapi.Client  // nil for a file
	// FileReport is about the file from which the request was made, or nil. Only a desk keeps it.
	FileReport *payroll.Report

	isNew     bool          // the place does not have the request yet
	item      *deskapi.Item // what the desk said last; may be nil
	copies    []*request.Request
	copyPaths []string // of the copies, until they are stored
}

// NewFile is the place of a request that is to be written to a path.
func NewFile(r *request.Request, path string) *Place {
	return &Place{Request: r, Path: path, isNew: true}
}

// InFile is the place of the request in a file.
func InFile(source Source) (*Place, error) {
	r, err := source.Request()
	if err != nil {
		return nil, err
	}
	return &Place{Request: r, Path: source.path}, nil
}

// AddCopies reads files that others have approved in parallel. It refuses one that holds another request.
func (p *Place) AddCopies(sources []Source) error {
	for _, source := range sources {
		other, err := source.Request()
		if err != nil {
			return err
		}
		if err := p.Request.CheckCopy(other); err != nil {
			return fmt.Errorf("%s is not a copy of %s: %w", source.path, p.Path, err)
		}
		p.copies = append(p.copies, other)
		p.copyPaths = append(p.copyPaths, source.path)
	}
	return nil
}

// HasCopies reports whether copies were added.
func (p *Place) HasCopies() bool { return len(p.copies) > 0 }

// Open opens the request with its copies.
func (p *Place) Open(ctx context.Context, tracker *request.Tracker) (*request.Opened, error) {
	return tracker.Open(ctx, p.Request, p.copies...)
}

// Store makes the approvals of the opened request durable, and merges those that others have stored meanwhile. A crash
// leaves the old approvals or the new ones. An error carries its outcome.
func (p *Place) Store(ctx context.Context, o *request.Opened) error {
	// A desk compares the file with that of the request that waits.
	mayDiffer := p.Desk != nil && p.FileReport != nil && o.Status == request.Incomplete

	var err error
	switch text := o.Request().Marshal(); {
	case !p.isNew && !mayDiffer && bytes.Equal(text, p.Request.Marshal()):
	case p.Desk != nil:
		err = p.submit(ctx, o)
	case p.isNew:
		err = durable.Create(p.Path, text, 0o666)
	default:
		err = p.rewrite(o)
	}
	if err != nil {
		return o.Classify(fmt.Errorf("store the request in %s: %w", p.Path, err))
	}

	p.isNew = false
	p.copyPaths = nil
	return nil
}

func (p *Place) rewrite(o *request.Opened) error {
	return rewrite(p.Path, func(current Source) ([]byte, error) {
		other, err := current.Request()
		if err != nil {
			return nil, err
		}
		if err := o.Merge(other); err != nil {
			return nil, err
		}
		return o.Request().Marshal(), nil
	})
}

const maySend = "the desk may send it until it expires or is cancelled"

// Classify makes the outcome of an error unknown if a desk may have the complete request, whatever the desk has answered.
func (p *Place) Classify(o *request.Opened, err error) error {
	if err == nil || p.Desk == nil || !o.IsSendable() {
		return err
	}
	return payer.AsUnknown(fmt.Errorf("%v; the request has all approvals, and %s", err, maySend))
}
