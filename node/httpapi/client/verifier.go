package client

import (
	"fmt"

	"github.com/posnet/posnet/node/chain"
	"github.com/posnet/posnet/node/httpapi/api"
	"github.com/posnet/posnet/node/ledger"
	"github.com/posnet/posnet/node/recovery"
	"github.com/posnet/posnet/node/stake"
)

// Verifier checks the answers of nodes against a genesis and the recoveries that its user trusts. A recovery replaces
// the validators of a halted chain. Package-level functions such as [VerifyAccount] do the same as the methods of the
// same name, but trust no recovery.
type Verifier struct {
	genesis    chain.Hash
	recoveries *recovery.List
}

// NewVerifier returns the verifier of a chain. records are those of a recovery file, and may be empty. They must come
// from a source that you trust as much as that of the genesis: the validators that a record names can sign any block,
// and the verifier accepts it.
func NewVerifier(genesis chain.Hash, records []chain.Recovery) (*Verifier, error) {
	list, err := recovery.NewList(records)
	if err == nil {
		err = list.CheckGenesis(genesis)
	}
	if err != nil {
		return nil, fmt.Errorf("read the trusted recoveries: %w", err)
	}
	return &Verifier{genesis: genesis, recoveries: list}, nil
}

// CheckHeader is [Verifier.CheckHeader] for a chain without recoveries.
func CheckHeader(genesis chain.Hash, set *stake.Set, height uint64, h *chain.Header, cert *chain.Certificate) error {
	return (&Verifier{genesis: genesis}).CheckHeader(set, height, h, cert)
}

// VerifyAccount is [Verifier.VerifyAccount] for a chain without recoveries.
func VerifyAccount(genesis chain.Hash, set *stake.Set, a *api.Account) (ledger.Account, error) {
	return (&Verifier{genesis: genesis}).VerifyAccount(set, a)
}

// VerifyKeys is [Verifier.VerifyKeys] for a chain without recoveries.
func VerifyKeys(genesis chain.Hash, set *stake.Set, a *api.Account) (*api.Keys, error) {
	return (&Verifier{genesis: genesis}).VerifyKeys(set, a)
}

// VerifyAsset is [Verifier.VerifyAsset] for a chain without recoveries.
func VerifyAsset(genesis chain.Hash, set *stake.Set, a *api.Asset) error {
	return (&Verifier{genesis: genesis}).VerifyAsset(set, a)
}

// VerifyTicket is [Verifier.VerifyTicket] for a chain without recoveries.
func VerifyTicket(genesis chain.Hash, set *stake.Set, t *api.Ticket) error {
	return (&Verifier{genesis: genesis}).VerifyTicket(set, t)
}
