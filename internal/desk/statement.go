package desk

import (
	"context"
	"errors"

	"github.com/posnet/posnet/internal/books/changes"
	"github.com/posnet/posnet/node/chain"
	"github.com/posnet/posnet/node/statement"
)

// maxStatementEntries bounds the memory of one statement.
const maxStatementEntries = 50_000

// Statement returns the statement of one of the desk's accounts. An empty asset is POS. If the node lacks the beginning of
// the period, the statement has a [statement.Gap].
func (d *Desk) Statement(ctx context.Context, account chain.Address, asset string, period statement.Period) (*statement.Statement, error) {
	if err := d.checkAccount(account); err != nil {
		return nil, invalid(err)
	}
	if _, _, err := d.cache.records(); err != nil { // so that the index has the name of each request
		return nil, d.storeFailed(err)
	}
	genesis, _, err := d.Nodes().Genesis(ctx)
	if err != nil {
		return nil, d.Explain(ctx, err)
	}

	reader := statement.Reader{
		Node: d.Nodes(), Genesis: genesis, BlockTime: changes.BlockTime(d.Nodes()),
		MaxEntries: maxStatementEntries, OmitOtherAssets: true,
	}
	s, err := reader.Read(ctx, account, asset, period)
	if err != nil {
		return nil, d.Explain(ctx, err)
	}
	if s.Shortened {
		return nil, invalid(errors.New("the period has more than 50,000 entries: choose a shorter one, or use 'posnet query statement'"))
	}
	return s, nil
}
