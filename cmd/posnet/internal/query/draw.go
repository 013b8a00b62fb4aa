package query

import (
	"context"
	"fmt"
	"io"
	"slices"
	"strconv"
	"strings"

	"github.com/spf13/cobra"

	"github.com/posnet/posnet/cmd/posnet/cli"
	"github.com/posnet/posnet/node/chain"
	"github.com/posnet/posnet/node/httpapi/api"
	"github.com/posnet/posnet/node/httpapi/client"
	"github.com/posnet/posnet/node/keys"
	"github.com/posnet/posnet/node/stake"
	"github.com/posnet/posnet/pkg/files/tokenfile"
)

// verifiedDraw is a lottery draw that was recomputed from public data.
type verifiedDraw struct {
	*api.Draw
	Seed    string `json:"seedCheck"`   // what the seed was derived from
	Chance  string `json:"winnerShare"` // percent of the ring
	Checked bool   `json:"recomputed"`
	// Decided: the block was forged in this round.
	Decided bool `json:"decided"`

	draw stake.Draw
	won  stake.Arc // the winner's lots
	set  *stake.Set
}

func queryDraw(r *cli.Remote) *cobra.Command {
	var round int64
	var tokenFile string
	cmd := &cobra.Command{
		Use:   "draw HEIGHT",
		Short: "Who won the lottery of a block, and why",
		Long: `Compute the lottery of a height again from public data, and show who won and why.

What is checked here, without trusting the node's answer: the validators have the hash that the block's header commits to;
the seed follows from the block before (its forger's VRF proof), or from the genesis; the reference follows from seed, height
and round; and the validator whose lot is nearest is the one that forged the block.`,
		Example: `  posnet query draw 7
  posnet query draw 7 --round 1     # who would have been next`,
		Args: cobra.ExactArgs(1),
		RunE: func(cmd *cobra.Command, args []string) error {
			height, err := strconv.ParseUint(args[0], 10, 64)
			if err != nil || height == 0 {
				return fmt.Errorf("%q is not a height: heights begin at 1", args[0])
			}
			var want *uint64
			if round >= 0 {
				want = new(uint64(round))
			}
			return cli.Ask(r, cmd, func(ctx context.Context, c *client.Client) (*verifiedDraw, error) {
				if tokenFile != "" {
					token, err := tokenfile.ReadFirst(tokenFile)
					if err != nil {
						return nil, fmt.Errorf("--api-token-file: %w", err)
					}
					c.Token = token
				}
				return computeDraw(ctx, c, height, want)
			}, showDraw)
		},
	}
	cmd.Flags().Int64Var(&round, "round", -1, "another `round` of that height")
	cli.PathVar(cmd.Flags(), &tokenFile, "api-token-file", "",
		"`file` whose first token is sent to the node (default: POSNET_API_TOKEN or POSNET_API_TOKEN_FILE)")
	return cmd
}

func computeDraw(ctx context.Context, c *client.Client, height uint64, round *uint64) (*verifiedDraw, error) {
	id := strconv.FormatUint(height, 10)
	claimed, err := c.Draw(ctx, id, round)
	if err != nil {
		return nil, err
	}
	set, err := readSet(ctx, c, height)
	if err != nil {
		return nil, err
	}
	out := &verifiedDraw{Draw: claimed, set: set, Checked: true}
	block, err := c.Block(ctx, id)
	forged := err == nil
	if !forged && client.Code(err) != api.CodeBlockNotFound { // the current height has a draw before it has a block
		return nil, err
	}
	if forged && block.Header.Set != set.Hash() {
		return nil, fmt.Errorf("block %d commits to other validators than the node lists: do not trust it", height)
	}
	if out.Seed, err = checkSeed(ctx, c, height, claimed.Seed); err != nil {
		return nil, err
	}
	out.draw = set.Draw(claimed.Seed, height, claimed.Round)
	d := &out.draw
	winner := set.At(d.Winner)
	if d.Reference != uint64(claimed.Reference) || d.Total != uint64(claimed.Total) || winner.Address != claimed.Winner {
		return nil, fmt.Errorf("the node's draw of height %d round %d is wrong: computed here, the reference is %d and the winner %s", height, claimed.Round, d.Reference, winner.Address)
	}
	out.Decided = forged && block.Round == claimed.Round
	if out.Decided && block.Forger != winner.Address {
		return nil, fmt.Errorf("block %d was forged by %s, who did not win: %s did", height, block.Forger, winner.Address)
	}
	out.won = d.Arcs[slices.IndexFunc(d.Arcs, func(a stake.Arc) bool { return a.Validator == d.Winner })]
	out.Chance = fmt.Sprintf("%.4f", 100*float64(out.won.End-out.won.Start)/float64(d.Total))
	return out, nil
}

func readSet(ctx context.Context, c *client.Client, height uint64) (*stake.Set, error) {
	v, err := c.Validators(ctx, height)
	if err != nil {
		return nil, err
	}
	return client.SetOf(v)
}

// checkSeed verifies that the seed of a height follows from the block before it, and returns how.
func checkSeed(ctx context.Context, c *client.Client, height uint64, seed chain.Hash) (string, error) {
	if height == 1 {
		g, _, err := c.Genesis(ctx)
		if err != nil {
			return "", err
		}
		if stake.GenesisSeed(g.Hash()) != seed {
			return "", fmt.Errorf("the seed of height 1 is not that of genesis %s", g.Hash())
		}
		return "it is the hash of the genesis", nil
	}
	id := strconv.FormatUint(height-1, 10)
	before, err := c.Block(ctx, id)
	if err != nil {
		return "", fmt.Errorf("check the seed against block %s: %w", id, err)
	}
	drawn, err := c.Draw(ctx, id, nil)
	if err != nil {
		return "", fmt.Errorf("check the seed against block %s: %w", id, err)
	}
	if len(before.Header.VRFProof) != chain.VRFProofBytes {
		if stake.NextSeed(drawn.Seed, nil) != seed {
			return "", fmt.Errorf("the seed does not follow from block %s, which has no VRF proof", id)
		}
		return fmt.Sprintf("block %s was forged in round %d, so its seed was hashed again, without a proof", id, before.Round), nil
	}
	set, err := readSet(ctx, c, height-1)
	if err != nil {
		return "", err
	}
	i, ok := set.Index(before.Forger)
	if !ok || set.Hash() != before.Header.Set {
		return "", fmt.Errorf("the forger of block %s is not in the set it commits to", id)
	}
	beta, err := keys.VRFVerify(set.At(i).Keys.VRF, stake.VRFInput(before.Header.Genesis, drawn.Seed, height-1), [keys.ProofSize]byte(before.Header.VRFProof))
	if err != nil {
		return "", fmt.Errorf("block %s: %w", id, err)
	}
	if stake.NextSeed(drawn.Seed, beta[:]) != seed {
		return "", fmt.Errorf("the seed does not follow from the VRF proof of block %s", id)
	}
	return fmt.Sprintf("it follows from the VRF proof in block %s, which only its forger %s could make, and in one way only", id, cli.Short(before.Forger)), nil
}

func showDraw(w io.Writer, v *verifiedDraw) {
	d := &v.draw
	winner := v.set.At(d.Winner)
	verb := "would win"
	if v.Decided {
		verb = "won"
	}
	fmt.Fprintf(w, "%s %s the lottery of height %d, round %d.\n\n", winner.Address, verb, d.Height, d.Round)
	fmt.Fprintf(w, "The reference fell on lot %s of %s. Lots %s to %s are the winner's: %s POS, %s %% of the ring.\n",
		cli.Thousands(d.Reference), cli.Thousands(d.Total), cli.Thousands(v.won.Start), cli.Thousands(v.won.End-1), chain.FormatPOS(v.won.End-v.won.Start), v.Chance)
	fmt.Fprintf(w, "The seed is %s: %s.\n", v.Draw.Seed.Short(), v.Seed)
	if len(d.Excluded) > 0 {
		var who []string
		for _, i := range d.Excluded {
			who = append(who, cli.Short(v.set.At(i).Address))
		}
		fmt.Fprintf(w, "Excluded from this round, which is drawn only if the winners of earlier ones make no block in time: %s.\n", strings.Join(who, ", "))
	}
	fmt.Fprintln(w, "Computed here from the chain's public data; the node's answer agrees.")
	fmt.Fprintln(w)
	fmt.Fprint(w, d.Ring(func(a stake.Arc) string { return cli.Short(v.set.At(a.Validator).Address) }))
}
