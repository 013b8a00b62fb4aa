package txcmd

import (
	"context"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"os"
	"strconv"
	"sync"

	"github.com/spf13/cobra"

	"github.com/posnet/posnet/cmd/posnet/cli"
	"github.com/posnet/posnet/cmd/posnet/internal/verifycmd"
	"github.com/posnet/posnet/internal/pay/payer"
	"github.com/posnet/posnet/node/chain"
	"github.com/posnet/posnet/node/httpapi/api"
	"github.com/posnet/posnet/node/httpapi/client"
	"github.com/posnet/posnet/node/notary"
)

// proofSuffix is appended to the name of a file for that of its proof.
const proofSuffix = ".proof.json"

// NewNotariseCommand returns posnet notarise.
func NewNotariseCommand() *cobra.Command {
	cmd := &cobra.Command{
		Use:   "notarise FILE",
		Short: "Put a file's hash on the chain, and write a proof next to it",
		Long: `Put the SHA-256 of a file on the chain, and write a proof to FILE.proof.json. With both, 'posnet verify' shows that
the file existed at that time, and in that form: offline, without an account, and also when the chain is gone.

The file stays on this machine; the hash is public. After any failure run the same command again: it continues where it stopped, and pays
nothing twice. An account pays the least fee for this. On a devnet use the faucet's key, whose path it prints.

If the account has notarised the file before, the command says so, writes that older proof again, and pays nothing.

Exit codes:
  0  the proof is written
  1  it failed
  3  it was begun and is not finished`,
		Example: `  posnet notarise contract.pdf --key-file alice.pem
  posnet verify contract.pdf contract.pdf.proof.json --genesis-hash 3f1c…`,
		Args: cobra.ExactArgs(1),
	}
	s := &txFlags{Remote: cli.AddRemoteFlags(cmd).AddAnswerFlags(cmd), waits: true}
	f := cmd.Flags()
	var proofFile string
	cli.PathVarFromEnv(f, &s.keyFile, "key-file", "POSNET_KEY_FILE", "account key `file` that pays the fee (PKCS#8 PEM); else POSNET_FAUCET_KEY")
	cli.PathVar(f, &proofFile, "out", "", "`file` for the proof, which must not exist (default: FILE.proof.json)")
	s.addOutboxFlag(f, "`directory` for what is signed, as of 'posnet tx'")
	s.addSignerFlags(f)
	f.BoolVar(&s.ticket, "ticket", false, "let the chain take the fee for this file only once, from any machine")
	cmd.RunE = func(cmd *cobra.Command, args []string) error {
		if proofFile == "" {
			proofFile = args[0] + proofSuffix
		}
		hash, err := verifycmd.HashFile(cmd, args[0])
		if err != nil {
			return err
		}

		// A proof that exists is shown without a key.
		key := sync.OnceValues(func() (*signer, error) { return feePayer(cmd, s) })
		order := payer.Order{Reusable: true, UseTicket: s.ticket}
		if _, err := os.Stat(proofFile); err != nil {
			if signer, err := key(); err == nil {
				order.Name = notaryName(hash, signer.address)
			}
		}

		return s.connectFor(cmd, &order, func(ctx context.Context, out *session) error {
			n := &notariser{session: out, flags: s, key: key, order: order, subject: order.Subject()}
			if err := n.notarise(ctx, hash, args[0], proofFile); err != nil {
				return exit(out.engine.Classify(err, n.subject))
			}
			return nil
		})
	}
	return cmd
}

// notariser is one run of 'posnet notarise'.
type notariser struct {
	*session
	flags   *txFlags
	key     func() (*signer, error)
	order   payer.Order   // without its transaction and terms
	subject payer.Subject // what an earlier run may have paid
}

// notarised is what the command shows.
type notarised struct {
	File string `json:"file"`
	*notary.Fact
	GenesisHash chain.Hash `json:"genesisHash"`
	Proof       string     `json:"proof"` // the file with it
	// Older means that the proof is of an earlier notarisation.
	Older bool `json:"older,omitempty"`
}

// notarise writes the proof to a file. It continues an earlier command that was interrupted.
func (s *notariser) notarise(ctx context.Context, file chain.Hash, name, to string) error {
	fact, err := s.readProof(ctx, to, file)
	older := true
	switch {
	case errors.Is(err, fs.ErrNotExist):
		if fact, older, err = s.obtainProof(ctx, file, to); err != nil {
			return err
		}
		s.warnOfOlderFile(ctx, name, file, fact)
	case errors.Is(err, errNoRecoveries):
		return fmt.Errorf("check %s: %w", to, err)
	case err != nil:
		return fmt.Errorf("%s exists and is never overwritten: move it away, or choose another name with --out; it does not prove this file: %w", to, err)
	}

	return cli.Render(s.cmd.OutOrStdout(), s.remote.Output, &notarised{notary.Memo(file), fact, s.engine.Genesis(), to, older}, func(w io.Writer, n *notarised) {
		cli.Row(w, "existed at", n.Time)
		cli.Row(w, "hash", n.File)
		cli.Row(w, "block", fmt.Sprintf("%d of %s", n.Height, n.ChainID))
		cli.Row(w, "proof", n.Proof)
		if n.Older {
			cli.Row(w, "note", "the file was already notarised: this is the older proof, and nothing was paid")
		}

		recoveryFile := ""
		if !n.Recovery.IsZero() {
			recoveryFile = "RECOVERY-FILE" // its name is unknown, and recovery.json may be an earlier plan
			cli.Row(w, "recovery", fmt.Sprintf("%s, as the node reports; readers need its file from the owners", n.Recovery))
		}
		cli.Row(w, "to check it", verifycmd.VerifyCommand(name, n.Proof, n.GenesisHash, recoveryFile))
	})
}

// obtainProof writes the proof of an earlier notarisation, or else of a new one.
func (s *notariser) obtainProof(
	ctx context.Context, file chain.Hash, to string,
) (fact *notary.Fact, older bool, err error) {
	signer, err := s.key()
	if err != nil {
		return nil, false, err
	}

	if !s.engine.MayHaveHappened(s.subject) { // otherwise makeProof finishes what an earlier command began
		if p, fact := s.olderProof(ctx, file, signer.address); p != nil {
			return fact, true, verifycmd.Write(to, p)
		}
	}

	fact, err = s.makeProof(ctx, file, to, signer)
	return fact, false, err
}

// makeProof puts the hash on the chain, unless that was begun before, and writes the proof.
func (s *notariser) makeProof(ctx context.Context, file chain.Hash, to string, signer *signer) (*notary.Fact, error) {
	self := signer.address
	order := s.order
	order.Tx = chain.Tx{Kind: chain.TxTransfer, From: self, To: self, Amount: 1, Memo: []byte(notary.Memo(file))}
	order.Terms = s.terms(s.flags, signer)
	order.NextStep = "run this again"
	for {
		result := s.engine.Pay(ctx, order)
		sent, err := result.Sent, result.Err
		if client.Code(err) == string(chain.RefusedBalance) {
			return nil, fmt.Errorf("%w; the operator of the network can send it some, with 'posnet tx faucet %s 1 --key-file FAUCET.pem'", err, self)
		}
		if result.Outcome == payer.Failed {
			continue
		}
		if err != nil {
			return nil, err
		}
		if chain.IsTicket(sent.Nonce) {
			s.subject = s.subject.MaybePaidElsewhere(false) // a node has reported the ticket
		}
		id := sent.ID
		p, err := s.proof(ctx, id)
		switch code := client.Code(err); {
		case code == api.CodeTxNotFound && s.blockRemoved(ctx, sent.Height):
			result.ReleaseName()
			return nil, fmt.Errorf("the hash is on the chain, in transaction %s, and no node has a proof any more: %w; run this again to notarise the file once more, without --ticket", id, err)
		case code == api.CodePruned:
			return nil, payer.AsUnknown(fmt.Errorf("the hash is on the chain, and this node cannot prove it: %w; run this again with another --node, which costs nothing more", err))
		case err != nil:
			return nil, payer.AsUnknown(fmt.Errorf("the hash is on the chain, and its proof was not received: %w; run this again", err))
		}
		recoveries, err := s.recoveriesFor(ctx, p)
		if err != nil {
			return nil, payer.AsUnknown(fmt.Errorf("the hash is on the chain, and its proof was not checked: %w; run this again", err))
		}
		fact, err := p.CheckWith(s.engine.Genesis(), recoveries, file)
		if err != nil {
			return nil, payer.AsUnknown(fmt.Errorf("the node at %s gave a wrong proof: %w", s.client.Address(), err))
		}
		if err := verifycmd.Write(to, p); err != nil {
			return nil, payer.AsUnknown(err)
		}
		result.ReleaseName()
		return fact, nil
	}
}

// blockRemoved reports whether the nodes have pruned a block.
func (s *notariser) blockRemoved(ctx context.Context, height uint64) bool {
	_, err := s.client.Block(ctx, strconv.FormatUint(height, 10))
	return client.Code(err) == api.CodePruned
}

// proof asks again for some seconds where the node does not know the transaction: another one, behind the same address or named too, may have
// the newest block earlier.
func (s *notariser) proof(ctx context.Context, id chain.Hash) (p *notary.Proof, err error) {
	known, cancel := context.WithTimeout(ctx, optionalRequestTimeout)
	defer cancel()
	_ = cli.WaitFor(known, func() error {
		p, err = s.client.Proof(ctx, id)
		if client.Code(err) == api.CodeTxNotFound {
			return err
		}
		return nil
	})
	return p, err
}

// notaryName is the name of the payment for a file.
func notaryName(file chain.Hash, by chain.Address) string {
	return notary.Memo(file) + " by " + by.String()
}

// feePayer is the signer that pays the fee.
func feePayer(cmd *cobra.Command, s *txFlags) (*signer, error) {
	file := s.keyFile
	if file == "" {
		s.keySource = "POSNET_FAUCET_KEY"
		var err error
		if file, err = cli.ExpandHome(os.Getenv("POSNET_FAUCET_KEY")); err != nil {
			return nil, fmt.Errorf("POSNET_FAUCET_KEY: %w", err)
		}
	}

	signer, err := s.signerOr(cmd, file)
	if errors.Is(err, errNoKey) {
		return nil, errors.New("no key to pay the fee with: give --key-file FILE. On a devnet use the faucet's, whose path it prints. " +
			"Otherwise make one with 'posnet keys generate --out me.pem', and ask the operator of the network to send it 1 POS")
	}
	return signer, err
}
