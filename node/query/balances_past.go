package query

import (
	"bytes"
	"errors"

	"github.com/posnet/posnet/node/chain"
	"github.com/posnet/posnet/node/httpapi"
	"github.com/posnet/posnet/node/httpapi/api"
	"github.com/posnet/posnet/node/ledger"
	"github.com/posnet/posnet/node/store"
)

// rewind moves a scan of one balance, and its page, from the tip to the first checkpoint that is not before
// q.NotBefore. Without such a checkpoint it changes nothing.
func (c *Chain) rewind(scan *balanceScan, q *api.BalanceQuery, page *api.BalancePage) error {
	key := scan.onlyKey(q.Accounts)
	if key == nil {
		return nil
	}

	// The view is older than this call, so it has these blocks.
	first := max(c.from.Store.PayoutsFrom(), 1)
	if first > page.Height {
		return nil
	}
	start, err := c.startOf(q.NotBefore, first, page.Height)
	if errors.Is(err, httpapi.ErrPruned) { // meanwhile
		return nil
	}
	if err != nil {
		return err
	}

	checkpoint, err := scan.view.Checkpoint(key, start.Height)
	if checkpoint == nil {
		return err
	}
	head, err := c.head(scan.view, checkpoint.Height)
	if err != nil {
		return err
	}

	scan.state = pastState{key: key, Checkpoint: checkpoint}
	page.Height = checkpoint.Height
	page.BlockHash = head.Hash
	page.Time = api.TimeOfMillis(head.Header.Time)
	return nil
}

// onlyKey returns the ledger's key of the balance that a scan reads, or nil if it reads several or none.
func (s *balanceScan) onlyKey(accounts []chain.Address) []byte {
	switch {
	case len(accounts) != 1 || s.filter.all:
		return nil
	case s.filter.pos && len(s.filter.named) == 0:
		return ledger.AccountKey(accounts[0])
	case !s.filter.pos && len(s.filter.named) == 1:
		return ledger.HoldingKey(accounts[0], s.filter.named[0])
	}
	return nil
}

// pastState is the state at a checkpoint, of which only one key is known.
type pastState struct {
	key []byte
	*store.Checkpoint
}

// Get implements [ledger.Reader].
func (s pastState) Get(key []byte) ([]byte, error) {
	if !bytes.Equal(key, s.key) {
		return nil, errors.New("a checkpoint has only one balance")
	}
	return s.Value, nil
}
