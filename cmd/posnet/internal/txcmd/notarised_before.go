package txcmd

import (
	"context"
	"net/url"

	"github.com/posnet/posnet/cmd/posnet/cli"
	"github.com/posnet/posnet/node/chain"
	"github.com/posnet/posnet/node/httpapi/api"
	"github.com/posnet/posnet/node/notary"
)

// The search for an earlier notarisation delays every new one, so it has limits.
const (
	searchPages    = 20
	searchPageSize = "100"
)

// olderProof returns the proof of an earlier notarisation of a file by this account, or nil. It warns of one that no node can
// prove.
func (s *notariser) olderProof(ctx context.Context, file chain.Hash, by chain.Address) (*notary.Proof, *notary.Fact) {
	ctx, cancel := context.WithTimeout(ctx, min(optionalRequestTimeout, s.remote.Timeout/3))
	defer cancel()

	older := s.findNotarisation(ctx, file, by)
	if older == nil {
		return nil, nil
	}

	p, err := s.client.Proof(ctx, older.Tx.Id)
	var fact *notary.Fact
	if err == nil {
		fact, err = s.checkProof(ctx, p, file)
	}
	if err != nil {
		s.warn("this file was notarised before, at %s in transaction %s, but that older proof is not available: %v; "+
			"the new proof shows a later time", older.Time, older.Tx.Id, err)
		return nil, nil
	}
	return p, fact
}

// findNotarisation returns the oldest transaction with a file's hash among the latest payments to an account, or nil. A
// notarisation is a payment to the account itself.
func (s *notariser) findNotarisation(ctx context.Context, file chain.Hash, by chain.Address) (oldest *api.HistoryTx) {
	query := url.Values{"direction": {"in"}, "limit": {searchPageSize}}
	for range searchPages {
		page, err := cli.TryingOnce(s.client).History(ctx, by, query)
		if err != nil {
			s.warn("an older proof of this file may exist: read the account's history: %v", err)
			return oldest
		}

		for i := range page.Transactions {
			if found := &page.Transactions[i]; found.Tx.Kind == chain.TxTransfer && found.Tx.Memo == notary.Memo(file) {
				oldest = found
			}
		}
		if page.Next == nil {
			return oldest
		}
		query.Set("cursor", *page.Next)
	}

	if oldest == nil {
		s.warn("an older proof of this file may exist: the account's history is too long to search all of it")
	}
	return oldest
}

// warnOfOlderFile names a proof next to the file, which any account may have made, if it is older than a new one.
func (s *notariser) warnOfOlderFile(ctx context.Context, name string, file chain.Hash, made *notary.Fact) {
	path := name + proofSuffix
	if older, err := s.readProof(ctx, path, file); err == nil && older.Height < made.Height {
		s.warn("%s is an older proof of this file, of %s: keep it", path, older.Time)
	}
}
