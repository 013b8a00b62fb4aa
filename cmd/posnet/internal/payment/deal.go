package payment

import (
	"context"
	"errors"
	"fmt"
	"strings"

	"github.com/spf13/cobra"

	"github.com/posnet/posnet/cmd/posnet/cli"
	"github.com/posnet/posnet/cmd/posnet/internal/keyfile"
	"github.com/posnet/posnet/node/chain"
	"github.com/posnet/posnet/node/textfile"
)

func (s *txFlags) deal() *cobra.Command {
	var parts []string
	var file string
	var dryRun bool
	cmd := &cobra.Command{
		Use:   "deal",
		Short: "Make several payments, all or none",
		Long: `Make up to 100 payments in one transaction, in any assets: all of them happen, or none. Every account that gives must
approve. If that is not only yours, write the deal to a file with --once and --out, and let the others run 'posnet tx approve'.

A part is FROM,TO,AMOUNT,ASSET[,MEMO]. FROM and TO are addresses or key files, and ASSET is POS or a full name such as EURB.812.3.
A memo has at most 40 bytes; a part without one has that of --memo. Your account pays the fee, and need not occur in any part.

--parts pays a payroll: a CSV file with one part in each row, all from your account. It checks every row and the sum, and then pays deals
of 100 rows, named NAME#1, NAME#2 and so on. It waits for each, up to --timeout. The same command continues an interrupted payroll,
from any machine. With --out, it writes the next unpaid deal to a file.`,
		Example: `  posnet tx deal --part acme.pem,mill.pem,100,EURB.812.3 --part mill.pem,acme.pem,5,BOLT.815.0 \
    --once trade-1 --key-file acme.pem --out trade.json
  posnet tx deal --parts wages.csv --once wages-2027-01 --key-file acme.pem`,
		Args: cobra.NoArgs,
		RunE: func(cmd *cobra.Command, _ []string) error {
			switch {
			case file != "" && len(parts) > 0:
				return errors.New("give --part or --parts, not both")
			case file != "":
				return s.payFile(cmd, file, dryRun)
			case dryRun:
				return errors.New("--dry-run needs --parts")
			}
			return s.dealOf(cmd, parts)
		},
	}
	cmd.Flags().StringArrayVar(&parts, "part", nil, "a payment, as `FROM,TO,AMOUNT,ASSET[,MEMO]`; repeat the flag for each")
	cli.PathVar(cmd.Flags(), &file, "parts", "", "CSV `file` with one payment in each row; needs --once")
	cmd.Flags().BoolVar(&dryRun, "dry-run", false, "check the file of --parts and show its totals, without signing")
	return cmd
}

// dealOf sends the deal of the values of --part.
func (s *txFlags) dealOf(cmd *cobra.Command, texts []string) error {
	if len(texts) == 0 {
		return errors.New("a deal needs parts: give --part FROM,TO,AMOUNT,ASSET for each payment, or --parts FILE")
	}
	if len(texts) > chain.MaxParts {
		return fmt.Errorf("a deal has at most %d parts, not %d", chain.MaxParts, len(texts))
	}

	parts := make([]writtenPart, len(texts))
	for i, text := range texts {
		var err error
		if parts[i], err = parsePart(cmd, text); err != nil {
			return fmt.Errorf("--part %s: %w", textfile.Quote(text), err)
		}
	}

	signer, err := s.signer(cmd)
	if err != nil {
		return err
	}
	return s.send(cmd, dealRequest(signer, parts))
}

// writtenPart is a part as people write it. Its amount can be read only when the asset's decimals are known.
type writtenPart struct {
	from, to      chain.Address
	amount, asset string
	memo          []byte
}

func parsePart(cmd *cobra.Command, text string) (part writtenPart, err error) {
	fields := strings.SplitN(text, ",", 5)
	if len(fields) < 4 {
		return part, errors.New("write FROM,TO,AMOUNT,ASSET or FROM,TO,AMOUNT,ASSET,MEMO")
	}

	if part.from, err = keyfile.ReadAddress(cmd, fields[0]); err != nil {
		return part, err
	}
	if part.to, err = keyfile.ReadAddress(cmd, fields[1]); err != nil {
		return part, err
	}
	part.amount = fields[2]
	part.asset = strings.TrimSpace(fields[3])
	if part.asset != "" && strings.Trim(part.asset, "0123456789") == "" {
		return part, errors.New("commas separate the fields: write the amount with a decimal point, and without separators")
	}
	if len(fields) == 5 {
		part.memo, err = chain.TextMemo(fields[4])
	}
	return part, err
}

// dealRequest asks for payments whose assets the nodes have yet to describe.
func dealRequest(by *signer, written []writtenPart) request {
	prepare := func(ctx context.Context, s *sender, r *request) error {
		if err := s.refusePayrollName(ctx, r.tx.From); err != nil {
			return err
		}

		parts := make([]chain.Part, len(written))
		for i, w := range written {
			var err error
			parts[i], err = s.resolvePart(ctx, w)
			if err != nil && len(written) > 1 {
				return fmt.Errorf("part %d: %w", i+1, err)
			}
			if err != nil {
				return err
			}
		}
		r.setPayments(parts)
		return nil
	}
	return request{signer: by, tx: chain.Tx{Kind: chain.TxDeal}, prepare: prepare}
}

func (s *sender) resolvePart(ctx context.Context, w writtenPart) (chain.Part, error) {
	asset, err := s.assets.Named(ctx, w.asset)
	if err != nil {
		return chain.Part{}, err
	}
	amount, err := asset.Parse(w.amount)
	if err != nil {
		return chain.Part{}, err
	}

	part := chain.Part{From: w.from, To: w.to, Asset: asset.ID, Amount: amount, Memo: w.memo}
	return part, part.Check()
}

// setPayments makes the request a deal, or a transfer if it is one payment of its sender in POS, which every shop notices.
func (r *request) setPayments(parts []chain.Part) {
	first := parts[0]
	twoMemos := len(first.Memo) > 0 && len(r.tx.Memo) > 0
	if len(parts) > 1 || first.Asset != chain.POS || first.From != r.tx.From || twoMemos {
		r.tx.Kind = chain.TxDeal
		r.tx.Payload = chain.DealPayload(parts)
		return
	}

	r.tx.Kind = chain.TxTransfer
	r.tx.To = first.To
	r.tx.Amount = first.Amount
	if len(first.Memo) > 0 {
		r.tx.Memo = first.Memo
	}
}

// transferAsset sends a deal with one part.
func (s *txFlags) transferAsset(cmd *cobra.Command, recipient, amount, asset string) error {
	if amount == "all" {
		return errors.New("the amount all is only for POS: 'posnet query balances' shows how much of an asset you have")
	}
	to, err := keyfile.ReadAddress(cmd, recipient)
	if err != nil {
		return err
	}
	signer, err := s.signer(cmd)
	if err != nil {
		return err
	}
	return s.send(cmd, dealRequest(signer, []writtenPart{{from: signer.account, to: to, amount: amount, asset: asset}}))
}
