// Package cosign reads, stores and shows what collects approvals: a transaction in a file, and a request in a file or at
// a desk. Packages payer and request decide what is signed and sent.
package cosign

import (
	"cmp"
	"context"
	"crypto/rand"
	"fmt"
	"os"
	"path/filepath"
	"slices"

	"github.com/posnet/posnet/internal/pay/audience"
	"github.com/posnet/posnet/internal/pay/invoices"
	"github.com/posnet/posnet/internal/pay/payer"
	"github.com/posnet/posnet/node/approval"
	"github.com/posnet/posnet/node/chain"
	"github.com/posnet/posnet/pkg/files/durable"
)

// signersOf lists who has approved a file.
func signersOf(file *approval.File) []chain.Signer {
	return (&chain.SignedTx{Tx: file.Tx, Approvals: file.Approvals}).Signers()
}

// Create signs a new proposal as its author, and writes it to the view's path, which must not exist.
func (v *View) Create(ctx context.Context) error {
	p := v.proposal
	if v.Height == 0 && len(p.Name()) > approval.MaxNameBytes {
		return p.Classify(fmt.Errorf("nothing was signed: the name in a file has at most %d bytes: shorten it", approval.MaxNameBytes))
	}
	if err := p.SignAsAuthor(ctx); err != nil {
		return p.Classify(err)
	}
	if err := durable.Create(v.Path, p.File.Marshal(), 0o666); err != nil {
		return p.Classify(fmt.Errorf("--out: %w", err))
	}
	v.update()
	return nil
}

// Approve is [payer.Proposal.Approve], and stores the file if it has changed or was merged. It reads the invoices again,
// because a person may have looked at the file for a long time.
func (v *View) Approve(ctx context.Context, finder *invoices.Finder) error {
	p := v.proposal
	if len(p.File.Tx.Name) > 0 || v.Payroll != nil { // a single nameless payment only gets a warning
		unread := v.FindPaidInvoices(ctx, finder)
		if err := cmp.Or(unread, v.InvoiceRefusal(invoices.Rows, audience.Terminal)); err != nil {
			return p.Classify(fmt.Errorf("nothing was signed: %w", err))
		}
	}

	before := signersOf(p.File)
	if err := p.Approve(ctx); err != nil {
		return p.Classify(err)
	}
	if len(v.unstored) > 0 || !slices.Equal(before, signersOf(p.File)) {
		if err := rewriteFile(v.Path, p); err != nil {
			return p.Classify(fmt.Errorf("nothing was sent: store the approval in %s: %w", v.Path, err))
		}
	}
	v.unstored = nil
	v.update()
	return nil
}

// rewriteFile stores new approvals in a file, and keeps those that another command has added meanwhile if they count.
func rewriteFile(path string, p *payer.Proposal) error {
	return rewrite(path, func(current Source) ([]byte, error) {
		other, err := current.File()
		if err != nil {
			return nil, err
		}
		if err := p.File.Merge(p.Agreement, other); err != nil {
			return nil, err
		}
		return p.File.Marshal(), nil
	})
}

// rewrite replaces a file by what merge makes of its present text. A crash leaves the old file or the new one.
func rewrite(path string, merge func(current Source) ([]byte, error)) error {
	path, err := filepath.EvalSymlinks(path)
	if err != nil {
		return err
	}
	info, err := os.Stat(path)
	if err != nil {
		return err
	}
	current, err := Load(path)
	if err != nil {
		return err
	}
	text, err := merge(current[0])
	if err != nil {
		return err
	}

	keepMode := func(temporary string) error { return os.Chmod(temporary, info.Mode().Perm()) }
	return durable.ReplaceVia(path+"."+rand.Text(), path, text, keepMode)
}
