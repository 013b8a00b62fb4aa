package cosign

import (
	"fmt"

	"github.com/posnet/posnet/node/approval"
	"github.com/posnet/posnet/node/chain"
)

// Copy is a file with the same transaction as another.
type Copy struct {
	path string
	file *approval.File
}

// ReadWithCopies parses the first file, and its copies in the others. It refuses a copy that holds another transaction.
// A file without a name gets that of a copy; [View.Merge] adds the approvals.
func ReadWithCopies(sources []Source) (file *approval.File, copies []Copy, err error) {
	file, err = sources[0].File()
	if err != nil {
		return nil, nil, err
	}

	for _, source := range sources[1:] {
		other, err := source.File()
		if err != nil {
			return nil, nil, err
		}
		if err := file.Merge(chain.Agreement{}, other); err != nil { // an empty agreement needs no approval
			return nil, nil, fmt.Errorf("%s is not a copy of %s: %w", source.path, sources[0].path, err)
		}
		copies = append(copies, Copy{path: source.path, file: other})
	}
	return file, copies, nil
}

// Merge drops the file's void approvals with a warning, and adds those of its copies that are still needed. It writes
// nothing: [View.Approve] stores the result.
func (v *View) Merge(copies []Copy, warn func(format string, args ...any)) error {
	if len(copies) == 0 || v.Height > 0 {
		return nil
	}

	p := v.proposal
	for _, void := range p.File.DropVoid(p.Agreement) {
		warn("the approval by %s is dropped: that key may no longer sign for %s", void.Key, void.Account)
	}
	for _, other := range copies {
		if err := p.File.Merge(p.Agreement, other.file); err != nil {
			return p.Classify(err)
		}
	}

	v.unstored = copies
	v.update()
	return nil
}
