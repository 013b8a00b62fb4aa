package payer

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"

	"github.com/posnet/posnet/node/approval"
	"github.com/posnet/posnet/node/chain"
	"github.com/posnet/posnet/node/httpapi/api"
	"github.com/posnet/posnet/node/keys"
	"github.com/posnet/posnet/node/settlement"
)

// Signer signs for an account with one key.
type Signer struct {
	Key     chain.Address
	Account chain.Address
	// Sign returns the Ed25519 signature of a message, which approves tx for an account. It must return when ctx ends.
	// The engine verifies the signature.
	Sign func(ctx context.Context, account chain.Address, tx *chain.Tx, message []byte) ([]byte, error)
}

// ErrNoSigner is the error of a call that has to sign, and has no signer.
var ErrNoSigner = errors.New("no key to sign with")

// KeySigner signs for an account with a key of this process.
func KeySigner(key keys.PrivateKey, account chain.Address) *Signer {
	sign := func(ctx context.Context, _ chain.Address, _ *chain.Tx, message []byte) ([]byte, error) {
		if ctx.Err() != nil {
			return nil, context.Cause(ctx)
		}
		return settlement.KeySigner(key)(message)
	}
	return &Signer{Key: key.Public(), Account: account, Sign: sign}
}

// HasKey reports whether a signer, which may be nil, can sign. Without a key, it only names the account of a proposal.
func (s *Signer) HasKey() bool { return s != nil && !s.Key.IsZero() }

func (s *Signer) identity() chain.Signer { return chain.Signer{Account: s.Account, Key: s.Key} }

// bind returns a function that signs tx with Sign, and the context with which to wait for that function. Sign itself
// gets ctx, and returns when that ends. The returned context is never cancelled, so that the caller waits until Sign
// has cleaned up: it may have started an external command and written temporary files.
func (s *Signer) bind(ctx context.Context, account chain.Address, tx *chain.Tx) (context.Context, settlement.Signer) {
	return context.WithoutCancel(ctx), func(message []byte) ([]byte, error) { return s.Sign(ctx, account, tx, message) }
}

// approve adds a verified approval for an account to a file.
func (s *Signer) approve(ctx context.Context, file *approval.File, account chain.Address) error {
	ctx, sign := s.bind(ctx, account, &file.Tx)
	return file.Sign(ctx, account, s.Key, sign)
}

// sign returns the encoding of a transaction with a verified signature for its sender.
func (c *call) sign(ctx context.Context, tx *chain.Tx) ([]byte, error) {
	ctx, sign := c.order.Signer.bind(ctx, tx.From, tx)
	return settlement.SignFor(ctx, c.genesis, tx, c.order.Signer.Key, sign)
}

// checkSignerSuffices refuses a transaction that its sender's signer cannot sign alone.
func (c *call) checkSignerSuffices(ctx context.Context, from *api.Account, tx *chain.Tx) error {
	by := c.order.Signer
	ownKey := by.Key == tx.From
	if ownKey && tx.Kind.Version() < chain.Version3 && from.CurrentKeys().Serial == 0 {
		return nil
	}
	if err := needVersion3(from); err != nil {
		return err
	}

	agreement, err := c.agreementOf(ctx, from, tx)
	if err != nil {
		return err
	}
	alone := chain.Signer{Account: tx.From, Key: by.Key}
	missing := agreement.Missing([]chain.Signer{alone})
	// A validator's node key may also sign a TxEnter. Whether this is that key is left to the nodes to check.
	mayBeNodeKey := tx.Kind == chain.TxEnter && !ownKey && !agreement.Counts(alone)

	flags := "--once NAME --out FILE"
	if settlement.CancelsTicket(tx) {
		flags = "--out FILE"
	}
	switch {
	case len(missing) == 0 || mayBeNodeKey:
		return nil
	case !agreement.Counts(alone) && tx.From == by.Account:
		return fmt.Errorf("nothing was sent: %w. If one key is not enough, add %s, "+
			"and let the others run 'posnet tx approve FILE'", notASignerError(agreement, alone), flags)
	}
	return fmt.Errorf("nothing was sent: this key alone does not suffice: %s. Add %s, "+
		"and let the others run 'posnet tx approve FILE --key-file KEY'", listMissing(missing), flags)
}

// agreementOf returns the agreement of tx: the accounts that must approve it, with their keys and thresholds. It is
// [approval.ReadAgreement], but does not read the sender's account, from, again if that is the only one that pays.
func (c *call) agreementOf(ctx context.Context, from *api.Account, tx *chain.Tx) (chain.Agreement, error) {
	onlyPays := tx.Kind == chain.TxTransfer || tx.Kind == chain.TxDeal
	othersPay := slices.ContainsFunc(tx.Payments(), func(part chain.Part) bool { return part.From != tx.From })
	issuerOf := c.engine.config.IssuerOf
	if issuerOf == nil && c.order.Preread.account(ctx, tx.From) != nil {
		issuerOf = c.order.Preread.issuerOf
	}
	if !onlyPays || othersPay || from.Address != tx.From || issuerOf == nil {
		return approval.ReadAgreement(ctx, c.nodes, tx)
	}

	current := from.CurrentKeys()
	own := chain.Keys{Pay: uint64(current.Pay), Admin: uint64(current.Admin), Keys: current.Keys}
	return tx.Agreement(chain.Directory{
		Issuer: func(asset chain.AssetID) (chain.Address, error) { return issuerOf(ctx, asset) },
		Keys:   func(chain.Address) (chain.Keys, error) { return own, nil },
	})
}

// notASignerError explains why a signature would not count.
func notASignerError(agreement chain.Agreement, by chain.Signer) error {
	for _, q := range agreement {
		if q.Account != by.Account {
			continue
		}
		fact := fmt.Sprintf("the key %s may not sign for the account %s", by.Key, q.Account)
		if by.Key == q.Account {
			fact = fmt.Sprintf("the account %s has replaced its keys, so its original key may not sign for it", q.Account)
		}
		return fmt.Errorf("%s. It needs %d of the keys %s: sign with one of those and --for %s",
			fact, q.Threshold, listAddresses(q.Keys), q.Account)
	}

	if accounts := AccountsListing(agreement, by.Key); len(accounts) > 0 {
		return fmt.Errorf("the account %s need not approve this transaction; "+
			"to approve it, add --for with an account that lists this key: %s", by.Account, listAddresses(accounts))
	}
	return fmt.Errorf("the account %s need not approve this transaction, and no account that must lists the key %s",
		by.Account, by.Key)
}

// AccountsListing returns the accounts of an agreement for which the approval of a key counts, each once.
func AccountsListing(agreement chain.Agreement, key chain.Address) (accounts []chain.Address) {
	for _, q := range agreement {
		if agreement.Counts(chain.Signer{Account: q.Account, Key: key}) && !slices.Contains(accounts, q.Account) {
			accounts = append(accounts, q.Account)
		}
	}
	return accounts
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
