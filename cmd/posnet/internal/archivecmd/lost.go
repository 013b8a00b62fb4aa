package archivecmd

import (
	"errors"
	"fmt"
	"io"
	"log/slog"
	"slices"
	"time"

	"github.com/spf13/cobra"

	"github.com/posnet/posnet/cmd/posnet/cli"
	"github.com/posnet/posnet/internal/archive"
	"github.com/posnet/posnet/internal/archive/bucket"
	"github.com/posnet/posnet/node/chain"
	"github.com/posnet/posnet/node/httpapi/api"
	"github.com/posnet/posnet/node/settlement"
)

// lostOptions are the flags of posnet archive lost.
type lostOptions struct {
	location
	identities []string
	output     string
}

// lostReport is the answer of lost.
type lostReport struct {
	Losses []archive.LostRange `json:"losses"`
	Lost   []lostTx            `json:"lost"` // the urgent ones first, and otherwise in the order of the lost chain
}

// lostTx is a transaction of a lost block.
type lostTx struct {
	ID   chain.Hash `json:"id"`
	Kind string     `json:"kind"` // that of the transaction, or cancellation or unfreeze
	// Urgent marks a cancellation, freeze or change of keys: what it has prevented is possible again.
	Urgent bool `json:"urgent"`

	Recovery chain.Hash `json:"recovery"` // that has undone it
	Height   uint64     `json:"height"`
	Time     time.Time  `json:"time"` // of the block

	From     chain.Address `json:"from"`
	To       chain.Address `json:"to"`
	Nonce    uint64        `json:"nonce"` // or ticket
	Payments []lostPayment `json:"payments,omitempty"`
	Raw      api.Hex       `json:"raw"` // the signed transaction
}

// lostPayment is a transfer, or a part of a deal.
type lostPayment struct {
	From   chain.Address `json:"from"`
	To     chain.Address `json:"to"`
	Asset  string        `json:"asset"`
	Amount api.Units     `json:"amount"`
	Memo   string        `json:"memo,omitempty"`
}

func newLostCommand() *cobra.Command {
	o := &lostOptions{}
	cmd := &cobra.Command{
		Use:   "lost URL",
		Short: "List the transactions that a recovery has undone",
		Long: `Lost lists the transactions of all accounts in the blocks that a recovery has given up, as far as the archive has them.
Cancellations, freezes and changes of keys come first, because they must be repeated first. It asks no node, so it also
lists what was repeated since. A payer uses 'posnet tx lost' instead.

It checks that the blocks descend from the last kept one, and the signatures of their transactions. To prove that they
were final, run 'posnet archive verify --until HEIGHT' without --recovery.`,
		Example: `  posnet archive lost s3://books/web --genesis-hash $HASH --recovery recovery.json --identity backup.key`,
		Args:    cobra.ExactArgs(1),
		RunE:    func(cmd *cobra.Command, args []string) error { return o.run(cmd, args[0]) },
	}
	o.addFlags(cmd)
	cmd.Flag("recovery").Usage = "`file` of the recovery that the owners have adopted last (required)"
	addIdentityFlag(cmd, &o.identities)
	o.ignored.addFlag(cmd)
	cli.AddOutputFlag(cmd, &o.output)
	return cmd
}

func (o *lostOptions) run(cmd *cobra.Command, url string) error {
	if o.recoveryFile == "" {
		return errors.New("--recovery is required: name the file that the owners have adopted last")
	}
	cfg, err := o.config(url, bucket.Options{}, slog.New(newMeter(cmd)))
	if err != nil {
		return err
	}
	a, err := openToRead(cfg, o.identities)
	if err != nil {
		return err
	}
	if err := a.CheckDepartures(cmd.Context()); err != nil { // a rehearsal's file would call real payments lost
		return advise(err)
	}
	if err := a.CheckBranches(cmd.Context()); err != nil { // an older file would hide a loss
		return advise(err)
	}

	var urgent, others []lostTx
	losses, kept := archive.LossesOf(cfg.Recoveries)
	ranges, err := a.ReadLost(cmd.Context(), losses, kept, func(b *archive.LostBlock) error {
		for _, signed := range b.Txs {
			if tx := describeLost(b, signed); tx.Urgent {
				urgent = append(urgent, tx)
			} else {
				others = append(others, tx)
			}
		}
		return nil
	})
	if err != nil {
		return adviseLost(err)
	}

	report := lostReport{Losses: ranges, Lost: append([]lostTx{}, slices.Concat(urgent, others)...)}
	return cli.Render(cmd.OutOrStdout(), o.output, report, showLost)
}

func describeLost(b *archive.LostBlock, signed *chain.SignedTx) lostTx {
	tx := &signed.Tx
	lost := lostTx{
		ID: tx.ID(), Kind: tx.Kind.String(), Recovery: b.Loss.Recovery, Height: b.Header.Height, Time: b.Time(),
		From: tx.From, To: tx.To, Nonce: tx.Nonce, Raw: chain.Encode(signed),
	}

	switch {
	case settlement.CountsAsCancellation(tx):
		lost.Kind, lost.Urgent = "cancellation", true
		return lost
	case tx.Kind == chain.TxKeys:
		lost.Urgent = true
	case tx.Kind == chain.TxFreeze:
		freeze, _ := tx.Freeze() // decoding has checked it
		lost.Urgent = true       // also the end of a freeze, so that both keep their order
		if !freeze.Frozen {
			lost.Kind = "unfreeze"
		}
	}

	for _, part := range tx.Payments() {
		lost.Payments = append(lost.Payments, lostPayment{
			From: part.From, To: part.To, Asset: part.Asset.String(), Amount: api.Units(part.Amount), Memo: string(part.Memo),
		})
	}
	return lost
}

func showLost(w io.Writer, report lostReport) {
	if len(report.Losses) == 0 {
		cli.Row(w, "no recovery in the file has accepted a loss")
		return
	}
	for _, loss := range report.Losses {
		reach := "the archive has none of them"
		if loss.LastHeight > 0 {
			reach = fmt.Sprintf("the archive has them up to %d, and there may have been more", loss.LastHeight)
		}
		cli.Row(w, fmt.Sprintf("recovery %s: blocks are lost from height %d on; %s", loss.Recovery.Short(), loss.FirstHeight, reach))
	}
	if len(report.Lost) == 0 {
		cli.Row(w, "the archive has no lost transaction")
		return
	}

	cli.Row(w)
	cli.Row(w, "HEIGHT", "KIND", "ID", "FROM", "TO", "AMOUNT", "MEMO")
	for _, tx := range report.Lost {
		if len(tx.Payments) == 0 {
			cli.Row(w, tx.Height, tx.Kind, tx.ID, cli.Short(tx.From), cli.Short(tx.To), "", "")
		}
		for _, p := range tx.Payments {
			cli.Row(w, tx.Height, tx.Kind, tx.ID, cli.Short(p.From), cli.Short(p.To), p.amountText(), p.Memo)
		}
	}
}

// amountText shows an issued asset in base units, because only a node knows its decimals.
func (p lostPayment) amountText() string {
	if p.Asset == chain.POS.String() {
		return cli.POS(p.Amount)
	}
	return fmt.Sprintf("%d base units of %s", p.Amount, p.Asset)
}
