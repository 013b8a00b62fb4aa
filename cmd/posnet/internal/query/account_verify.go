package query

import (
	"cmp"
	"context"
	"fmt"

	"github.com/posnet/posnet/cmd/posnet/cli"
	"github.com/posnet/posnet/cmd/posnet/internal/genesis"
	"github.com/posnet/posnet/node/chain"
	"github.com/posnet/posnet/node/httpapi/api"
	"github.com/posnet/posnet/node/httpapi/client"
	"github.com/posnet/posnet/node/recovery"
)

// trust is what the user has named as trusted. It has a genesis or its hash.
type trust struct {
	genesisHash       chain.Hash
	genesis, recovery string // paths
}

// readGenesis returns the genesis of the file, or else that of the node.
func (t trust) readGenesis(ctx context.Context, c *client.Client) (g *chain.Genesis, err error) {
	if t.genesis == "" {
		g, _, err = c.Genesis(ctx)
	} else {
		g, err = genesis.Read(t.genesis)
	}
	if err != nil {
		return nil, err
	}
	if !t.genesisHash.IsZero() && g.Hash() != t.genesisHash {
		return nil, fmt.Errorf("the genesis has the hash %s, and --genesis-hash is %s", g.Hash(), t.genesisHash)
	}
	return g, nil
}

// readRecoveries returns the recoveries with which a block is verified, or nil. It never takes those of the node:
// with a record of its own making, a node can prove anything under the true genesis.
func (t trust) readRecoveries(ctx context.Context, c *client.Client, height uint64) (*recovery.List, error) {
	adopted, err := genesis.NodeRecoveries(ctx, c)
	if err != nil {
		return nil, err
	}

	var trusted *recovery.List
	if t.recovery != "" {
		trusted, err = recovery.ReadFile(t.recovery)
		if err != nil {
			return nil, err
		}
	}

	needed := cmp.Or(adopted.Governing(height), adopted.Before(height))
	if needed != nil && trusted.Find(needed.ID) == nil {
		return nil, fmt.Errorf("the node says that the chain's validators were replaced by a recovery with the fingerprint %s: "+
			"get its file from a source that you trust, and give it with --recovery", needed.ID)
	}
	return trusted, nil
}

func verifiedAccount(
	ctx context.Context, c *client.Client, addr chain.Address, asset chain.AssetName, trusted trust,
) (account, error) {
	g, err := trusted.readGenesis(ctx, c)
	if err != nil {
		return account{}, err
	}
	a, err := readAccount(ctx, c, addr, asset, true)
	if err != nil {
		return account{}, err
	}
	if a.Proof == nil || a.Address != addr {
		return account{}, fmt.Errorf("the node gave no proof of %s", addr)
	}

	recoveries, err := trusted.readRecoveries(ctx, c, a.Proof.Height)
	if err != nil {
		return account{}, err
	}
	verifier, err := client.NewVerifier(g.Hash(), recoveries.Records())
	if err != nil {
		return account{}, err
	}
	set, err := verifier.TrustedSet(ctx, c, g, a.Proof.Height, a.Proof.Header.Set)
	if err != nil {
		return account{}, err
	}
	proven, err := verifier.VerifyAccount(set, a)
	if err != nil {
		return account{}, err
	}
	a.Balance, a.Nonce, a.Height = api.Units(proven.Balance), proven.Nonce, a.Proof.Height
	a.BlockTime = new(api.TimeOfMillis(a.Proof.Header.Time)) // only this shows that a node has proven an old block

	what, inTable := "balance and nonce", "balance"
	if a.Keys != nil || proven.Serial > 0 { // a node must not hide that the keys were changed
		what, inTable = "balance, nonce and keys", "balance and keys"
		a.Keys, err = verifier.VerifyKeys(set, a)
		if err != nil {
			return account{}, err
		}
	}
	if a.Holding != nil {
		what, inTable = "holding, "+what, "holding, "+inTable
		a.Holding, err = verifier.VerifyHolding(set, a, asset.String())
		if err != nil {
			return account{}, err
		}
	}

	by := fmt.Sprintf(", by %s on block %d of genesis %s",
		cli.Plural(len(a.Proof.Certificate.Signatures), "signature"), a.Proof.Height, g.Hash())
	if recoveries != nil {
		by += " and recovery " + recoveries.Fingerprint().String()
	}
	return account{Account: a, Verified: what + by, proven: inTable + by}, nil
}
