// Package sample sends the seven transactions of the original demonstration, and checks the result on every node.
package sample

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"slices"

	"github.com/spf13/cobra"

	"github.com/posnet/posnet/cmd/posnet/cli"
	"github.com/posnet/posnet/node/chain"
	"github.com/posnet/posnet/node/httpapi/api"
	"github.com/posnet/posnet/node/httpapi/client"
	"github.com/posnet/posnet/node/keys"
)

type sample struct {
	*cli.Remote
	faucetFile string

	out     io.Writer
	clients []*client.Client
	hash    chain.Hash
	params  chain.Params
}

// NewCommand returns posnet sample.
func NewCommand() *cobra.Command {
	cmd := &cobra.Command{
		Use:   "sample",
		Short: "Send seven sample transactions",
		Long: `Send seven sample transactions: the faucet funds three new accounts, one of them stakes 25 POS on a
validator, and another makes three transfers of 1 POS.

On a network where a block is due with two transactions, holds two, and is never empty (minTxs 2, maxTxs 2, maxIdle 0: a
'posnet devnet --seed-roles') that makes exactly three blocks and leaves one transaction waiting, on every node: all nodes
given with --node are checked. On any other network all seven become final.`,
		Example: `  posnet devnet --seed-roles
  posnet sample --faucet-key /tmp/posnet-devnet-…/faucet.pem --node http://127.0.0.1:8050,http://127.0.0.1:8051,http://127.0.0.1:8052`,
		Args: cobra.NoArgs,
	}
	s := &sample{Remote: cli.AddRemoteFlags(cmd)}
	cli.PathVarFromEnv(cmd.Flags(), &s.faucetFile, "faucet-key", "POSNET_FAUCET_KEY",
		"key `file` of the account that pays for it (or POSNET_FAUCET_KEY)")
	cmd.RunE = func(cmd *cobra.Command, _ []string) error {
		if s.faucetFile == "" {
			return errors.New("no faucet key: give --faucet-key FILE (a devnet prints where it is)")
		}
		if len(s.Nodes) == 0 {
			return cli.NoNode("node")
		}
		faucet, err := cli.LoadKey(cmd, s.faucetFile)
		if err != nil {
			return fmt.Errorf("%s: %w", cli.FlagOrVariable(cmd.Flags(), "faucet-key", "POSNET_FAUCET_KEY"), err)
		}
		ctx, cancel := context.WithTimeoutCause(cmd.Context(), s.Timeout, fmt.Errorf("not done within --timeout %s", s.Timeout))
		defer cancel()
		for _, address := range s.Nodes {
			c, err := client.New(address, nil)
			if err != nil {
				return err
			}
			defer c.Close()
			s.clients = append(s.clients, c)
		}
		s.out = cmd.OutOrStdout()
		if s.Output == "json" {
			s.out = io.Discard
		}
		result, err := s.run(ctx, faucet)
		if err != nil {
			return err
		}
		return cli.Render(cmd.OutOrStdout(), s.Output, result, showSample)
	}
	return cmd
}

// Result is the JSON output.
type Result struct {
	Nodes   int                `json:"nodes"`
	Blocks  []api.BlockSummary `json:"blocks"` // newest first
	Waiting int                `json:"waiting"`
	Pending []api.Tx           `json:"pending"`
}

func showSample(w io.Writer, r *Result) {
	_, _ = fmt.Fprintf(w, "\n%s and %s waiting, the same on %s\n", cli.Plural(len(r.Blocks), "block"), cli.Plural(r.Waiting, "transaction"), cli.Plural(r.Nodes, "node"))
	cli.ShowBlocks(w, r.Blocks)
	cli.ShowTxs(w, r.Pending)
}

func (s *sample) run(ctx context.Context, faucet keys.PrivateKey) (*Result, error) {
	c := s.clients[0]
	genesis, params, err := cli.Rules(ctx, c)
	if err != nil {
		return nil, err
	}
	s.hash, s.params = genesis.Hash(), params
	if err := cli.CheckChain(c.Address(), s.hash); err != nil {
		return nil, err
	}
	before, err := c.Status(ctx)
	if err != nil {
		return nil, err
	}
	if before.Mempool.Transactions > 0 {
		return nil, fmt.Errorf("%s waiting already: the sample needs an empty pool to count", cli.Plural(before.Mempool.Transactions, "transaction"))
	}
	target, err := s.target(ctx)
	if err != nil {
		return nil, err
	}
	var alice, staker, bob keys.PrivateKey
	for _, key := range []*keys.PrivateKey{&alice, &staker, &bob} {
		if *key, err = keys.Generate(nil); err != nil {
			return nil, err
		}
	}
	// In pairs, each final before the next: the second spends what the first funded, and nodes refuse what an account cannot pay.
	steps := [][]step{
		{{"fund alice", faucet, chain.TxTransfer, alice.Public(), 100}, {"fund staker", faucet, chain.TxTransfer, staker.Public(), 100}},
		{{"fund bob", faucet, chain.TxTransfer, bob.Public(), 100}, {"staker stakes", staker, chain.TxStake, target, 25}},
		{{"alice to bob", alice, chain.TxTransfer, bob.Public(), 1}, {"alice to bob", alice, chain.TxTransfer, bob.Public(), 1}},
		{{"alice to bob", alice, chain.TxTransfer, bob.Public(), 1}},
	}
	exact := s.params.MinTxs == 2 && s.params.MaxTxs == 2 && s.params.MaxIdle == 0
	for i, pair := range steps {
		if err := s.send(ctx, pair, i < len(steps)-1 || !exact); err != nil {
			return nil, err
		}
	}
	if exact {
		return s.check(ctx, before.Height, 3, 1, true)
	}
	tip, err := c.Status(ctx)
	if err != nil {
		return nil, err
	}
	return s.check(ctx, before.Height, tip.Height-before.Height, 0, false)
}

type step struct {
	what string
	from keys.PrivateKey
	kind chain.TxKind
	to   chain.Address
	pos  uint64
}

// send submits transactions, and with wait returns when they are final.
func (s *sample) send(ctx context.Context, steps []step, wait bool) error {
	c := s.clients[0]
	var ids []chain.Hash
	for _, p := range steps {
		a, err := c.Account(ctx, p.from.Public(), false)
		if err != nil {
			return err
		}
		tx := chain.Tx{Kind: p.kind, From: p.from.Public(), Nonce: a.NextNonce, To: p.to, Amount: p.pos * chain.UnitsPerPOS, Fee: s.params.MinFee, Memo: []byte(p.what)}
		id, err := cli.Submit(ctx, c, s.hash, p.from, tx)
		if err != nil {
			return fmt.Errorf("%s: %w", p.what, err)
		}
		ids = append(ids, id)
		_, _ = fmt.Fprintf(s.out, "sent  %-14s %4d POS  %s\n", p.what, p.pos, id.Short())
	}
	if !wait {
		return nil
	}
	for _, id := range ids {
		tx, err := c.WaitFinal(ctx, id)
		if err != nil {
			return err
		}
		_, _ = fmt.Fprintf(s.out, "final %s in block %d\n", id.Short(), tx.Height)
	}
	return nil
}

// target is the validator to stake on: the one with the least stake, which in the original demonstration had none.
func (s *sample) target(ctx context.Context) (chain.Address, error) {
	v, err := s.clients[0].Validators(ctx, 0)
	if err != nil {
		return chain.Address{}, err
	}
	free := slices.DeleteFunc(v.Validators, func(x api.Validator) bool { return x.Jailed })
	if len(free) == 0 {
		return chain.Address{}, errors.New("this network has no validator to stake on")
	}
	return slices.MinFunc(free, func(a, b api.Validator) int { return cmp.Compare(a.Stake, b.Stake) }).Address, nil
}

// check waits until every node has the expected blocks and waiting transactions, and fails if one has other blocks.
func (s *sample) check(ctx context.Context, from, blocks uint64, waiting int, exact bool) (*Result, error) {
	var first *Result
	for _, c := range s.clients {
		var got *Result
		err := cli.WaitFor(ctx, func() (err error) {
			got, err = look(ctx, c, from, blocks)
			switch {
			case err != nil:
				return err
			case uint64(len(got.Blocks)) < blocks:
				return fmt.Errorf("it has %d of %d blocks", len(got.Blocks), blocks)
			case got.Waiting != waiting:
				return fmt.Errorf("%s waiting, not %d", cli.Plural(got.Waiting, "transaction"), waiting)
			}
			return nil
		})
		if err != nil {
			return nil, fmt.Errorf("%s: %w", c.Address(), err)
		}
		if exact && uint64(len(got.Blocks)) != blocks {
			return nil, fmt.Errorf("%s made %d blocks of these transactions, not %d", c.Address(), len(got.Blocks), blocks)
		}
		first = cmp.Or(first, got)
		offset := len(got.Blocks) - int(blocks) // an idle network may have made another one since
		if got.Blocks[offset].Hash != first.Blocks[len(first.Blocks)-int(blocks)].Hash {
			return nil, fmt.Errorf("%s has another block %d than %s", c.Address(), got.Blocks[offset].Height, s.clients[0].Address())
		}
	}
	first.Nodes = len(s.clients)
	return first, nil
}

// look reads the blocks of a node above a height, and its pool.
func look(ctx context.Context, c *client.Client, from, blocks uint64) (*Result, error) {
	pool, err := c.Pool(ctx, "", 100)
	if err != nil {
		return nil, err
	}
	all, err := cli.LastBlocks(ctx, c, int(blocks)+1)
	if err != nil {
		return nil, err
	}
	all = slices.DeleteFunc(all, func(b api.BlockSummary) bool { return b.Height <= from })
	return &Result{Waiting: pool.Total, Pending: pool.Transactions, Blocks: all}, nil
}
