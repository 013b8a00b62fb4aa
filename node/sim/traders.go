package sim

import (
	"maps"
	"slices"

	"github.com/posnet/posnet/node/chain"
	"github.com/posnet/posnet/node/keys"
)

// Traders is how many accounts issue and exchange assets from version 3 on. Their keys also speak for each other.
const Traders = 4

// Two traders keep a property for the whole run, so that an attack on it is invalid in every later state.
const (
	Bank    = 0           // issues all assets; after its first change of keys, one key can pay and two are admins
	Suspect = Traders - 1 // is never unfrozen
)

// Trader is the account of a trader.
func (s *Simulation) Trader(i int) chain.Address { return s.traders[i].Public() }

// Assets lists the issued assets, ascending.
func (s *Simulation) Assets() []chain.AssetID { return slices.Sorted(maps.Keys(s.Reference.Assets)) }

// Serial is how often the keys of an account were changed.
func (s *Simulation) Serial(account chain.Address) uint64 {
	if a := s.Reference.Accounts[account]; a != nil {
		return a.Serial
	}
	return 0
}

// Signers are enough keys for a transaction, according to the reference.
func (s *Simulation) Signers(tx *chain.Tx) (signers []chain.Signer) {
	agreement, err := tx.Agreement(chain.Directory{
		Issuer: func(id chain.AssetID) (chain.Address, error) { return s.Reference.Assets[id].Issuer, nil },
		Keys:   func(a chain.Address) (chain.Keys, error) { return s.Reference.KeysOf(a), nil },
	})
	if err != nil {
		panic(err) // the caller made a malformed transaction
	}

	for _, q := range agreement {
		for _, key := range q.Keys[:q.Threshold] {
			if signer := (chain.Signer{Account: q.Account, Key: key}); !slices.Contains(signers, signer) {
				signers = append(signers, signer)
			}
		}
	}
	return signers
}

// Approve signs a transaction with keys of traders or of the nodes' accounts. By default it has the least fee, and
// expires soon.
func (s *Simulation) Approve(tx chain.Tx, signers ...chain.Signer) *chain.SignedTx {
	if tx.Fee == 0 {
		tx.Fee = s.Reference.Next.MinFee * tx.Weight(len(signers))
	}
	if tx.ValidUntil == 0 {
		tx.ValidUntil = s.Now + 20_000
	}

	signed := &chain.SignedTx{Tx: tx}
	for _, by := range signers {
		signed.Approvals = append(signed.Approvals, chain.Approve(s.GenesisHash, tx.ID(), by, s.privateKey(by.Key).Sign))
	}
	chain.SortApprovals(signed.Approvals)
	return signed
}

func (s *Simulation) privateKey(public chain.Address) keys.PrivateKey {
	for _, key := range s.traders {
		if key.Public() == public {
			return key
		}
	}
	return s.Nodes[slices.IndexFunc(s.Nodes, func(n *Node) bool { return n.Address() == public })].Account
}
