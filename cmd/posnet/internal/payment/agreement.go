package payment

import (
	"context"
	"fmt"
	"strings"

	"github.com/posnet/posnet/node/approval"
	"github.com/posnet/posnet/node/chain"
	"github.com/posnet/posnet/node/httpapi/api"
)

// checkSuffices refuses a transaction that its sender's signer cannot sign alone.
func (s *sender) checkSuffices(ctx context.Context, from *api.Account, by *signer, tx *chain.Tx) error {
	ownKey := by.address == tx.From
	if ownKey && tx.Kind.Version() < chain.Version3 && from.CurrentKeys().Serial == 0 {
		return nil
	}
	if err := needVersion3(from); err != nil {
		return err
	}

	agreement, err := approval.ReadAgreement(ctx, s.client, tx)
	if err != nil {
		return err
	}
	alone := chain.Signer{Account: tx.From, Key: by.address}
	missing := agreement.Missing([]chain.Signer{alone})
	mayBeNodeKey := tx.Kind == chain.TxEnter && !ownKey && !agreement.Counts(alone) // the nodes decide

	switch {
	case len(missing) == 0 || mayBeNodeKey:
		return nil
	case !agreement.Counts(alone) && tx.From == by.account:
		return fmt.Errorf("nothing was sent: %w. If one key is not enough, add --once NAME --out FILE, "+
			"and let the others run 'posnet tx approve FILE'", notAsked(agreement, alone))
	}
	return fmt.Errorf("nothing was sent: this key alone does not suffice: %s. Add --once NAME --out FILE, "+
		"and let the others run 'posnet tx approve FILE --for ACCOUNT --key-file KEY'", listMissing(missing))
}

// notAsked explains why a signature would not count.
func notAsked(agreement chain.Agreement, by chain.Signer) error {
	for _, q := range agreement {
		if q.Account == by.Account {
			return fmt.Errorf("the key %s does not speak for the account %s, which needs %d of the keys %s: "+
				"sign with one of those and --for %s", by.Key, q.Account, q.Threshold, listAddresses(q.Keys), q.Account)
		}
	}

	for _, q := range agreement {
		if agreement.Counts(chain.Signer{Account: q.Account, Key: by.Key}) {
			return fmt.Errorf("the account %s need not approve this transaction; "+
				"to approve it for an account that lists this key, add --for %s", by.Account, q.Account)
		}
	}
	return fmt.Errorf("the account %s need not approve this transaction, and no account that must lists the key %s",
		by.Account, by.Key)
}

func listMissing(missing []chain.Missing) string {
	texts := make([]string, len(missing))
	for i, m := range missing {
		texts[i] = m.String()
	}
	return strings.Join(texts, "; ")
}

func listAddresses(addresses []chain.Address) string {
	texts := make([]string, len(addresses))
	for i, address := range addresses {
		texts[i] = address.String()
	}
	return strings.Join(texts, ", ")
}

// mostWeight is the weight of a transaction with the most approvals that it can need.
func (s *sender) mostWeight(ctx context.Context, tx *chain.Tx) (uint64, error) {
	agreement, err := approval.ReadAgreement(ctx, s.client, tx)
	if err != nil {
		return 0, err
	}
	return tx.Weight(agreement.MostApprovals()), nil
}
