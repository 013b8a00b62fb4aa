package txcmd

import (
	"context"
	"fmt"
	"path/filepath"

	"github.com/spf13/cobra"

	"github.com/posnet/posnet/cmd/posnet/cli"
	"github.com/posnet/posnet/internal/pay/outbox"
	"github.com/posnet/posnet/node"
	"github.com/posnet/posnet/node/chain"
	"github.com/posnet/posnet/node/httpapi/api"
	"github.com/posnet/posnet/node/keys"
)

func registerCommand(s *txFlags) *cobra.Command {
	var dataDir string
	cmd := &cobra.Command{
		Use:   "register",
		Short: "Register a node's account as a validator",
		Long: `Register a node's account as a validator: consensus key, VRF key and node key go on the chain, each with a proof that
it is held. The keys are read from the node's data directory and stay there. Stake comes after, with 'posnet tx stake'; then the
running node joins the validator set automatically.`,
		Example: `  posnet tx register --data-dir n3 --wait
  posnet tx stake n3/account.pem 25 --key-file n3/account.pem --wait`,
		Args: cobra.NoArgs,
		RunE: func(cmd *cobra.Command, _ []string) (err error) {
			// No lock is taken: the directory may be that of a running node, since registering signs no vote.
			accountFile, peerFile, validator := (&node.Config{DataDir: dataDir, KeyFile: s.keyFile}).KeyFiles()
			var k [3]keys.PrivateKey
			for i, file := range []string{validator[0], validator[1], peerFile} {
				if k[i], err = cli.LoadKey(cmd, file); err != nil {
					return fmt.Errorf("--data-dir, %s: %w", filepath.Base(file), err)
				}
			}
			consensus, vrf, peer := k[0], k[1], k[2]
			if s.keyFile == "" {
				s.keySource = "--data-dir, " + filepath.Base(accountFile)
			}
			account, err := s.signerOr(cmd, accountFile)
			if err != nil {
				return err
			}
			prove := func(_ context.Context, s *session, _ *api.Account, _ []*outbox.Entry, tx *chain.Tx) error {
				r := &chain.Registration{Keys: chain.ValidatorKeys{Consensus: consensus.Public(), VRF: vrf.Public(), Peer: peer.Public()}}
				msg := chain.RegistrationMessage(s.engine.Genesis(), tx.From, &r.Keys)
				r.ConsensusProof, r.VRFProof, r.PeerProof = consensus.Sign(msg), vrf.Sign(msg), peer.Sign(msg)
				tx.Payload = chain.Encode(r)
				return nil
			}
			return s.send(cmd, request{signer: account, tx: chain.Tx{Kind: chain.TxRegister, To: account.account}, fill: prove, advice: afterRegister})
		},
	}
	cli.PathVar(cmd.Flags(), &dataDir, "data-dir", "posnet-data", "data `directory` of the node")
	return cmd
}

// afterRegister shows the next steps.
func afterRegister(ctx context.Context, s *session, who chain.Address) string {
	rules, err := s.client.Rules(ctx)
	if err != nil { // the advice can do without them
		rules = &api.Rules{Params: chain.ParamsV1()}
	}
	least := max(rules.Params.Staking.MinStake, 1)
	text := fmt.Sprintf("\nNext: bond %s POS or more to it, from any account:\n  posnet tx stake %s %s --key-file FILE --wait\n", chain.FormatPOS(least), who, chain.FormatPOS(max(least, chain.UnitsPerPOS)))
	switch {
	case rules.Protocol < 2:
	case rules.Params.Staking.Closed != 0:
		text += "This network is closed: ask its authority or its validators to admit it, with\n  posnet tx decide --admit " + who.String() + "\nThen its node joins the validator set automatically.\n"
	default:
		text += "Then its node joins the validator set automatically, within seconds if it runs and has caught up.\n"
	}
	return text
}
