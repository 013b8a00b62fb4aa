package txcmd

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"

	"github.com/spf13/cobra"

	"github.com/posnet/posnet/cmd/posnet/cli"
	"github.com/posnet/posnet/cmd/posnet/internal/keyfile"
	"github.com/posnet/posnet/internal/pay/amounts"
	"github.com/posnet/posnet/internal/pay/payer"
	"github.com/posnet/posnet/internal/pay/payroll"
	"github.com/posnet/posnet/node/chain"
)

func dealCommand(s *txFlags) *cobra.Command {
	var parts, again []string
	var file payrollFlags
	cmd := &cobra.Command{
		Use:   "deal",
		Short: "Make several payments, all or none",
		Long: `Make up to 100 payments in one transaction, in any assets: all of them happen, or none. Every account that pays must
approve. If that is not only yours, write the deal to a file with --once and --out, and let the others run 'posnet tx approve'.

Each --part is a payment: FROM,TO,AMOUNT,ASSET[,MEMO]. FROM and TO are addresses or key files, and ASSET is POS or an
ID such as EURB.812.3. A memo has at most 40 bytes; a payment without one has that of --memo. Your account pays the fee,
and need not occur in any payment.

--parts pays a payroll: a CSV file with one payment in each row, all from your account. It checks every row and the sum, and then pays deals
of 100 rows, named NAME#1, NAME#2 and so on: the first alone, and then the others together. --timeout limits each step. The same
command continues an interrupted payroll, from any machine. Once it has begun, its file cannot change: cancel the name, and pay the
file under a new one with --skip-paid. With --out, it writes the next unpaid deal to a file. With --out and --whole, or with --desk, up to
10,000 rows wait as one request, which each person approves once.

A memo is the number of an invoice. The chain refuses one that another name has paid to the same payee. Put the period or instalment
into the memo of a payment that recurs, or name it with --again PAYEE,MEMO, which marks all payments of that invoice. A row
without a memo is refused: choose its column with --column memo=NAME, or give --memo, or --allow-no-memo if it has no reference.

The file's columns are from, to, amount, asset and memo; common names such as Wallet and Currency are recognised. --column names others,
and --asset gives the asset. A title, totals and rows of 0 are skipped. What is ignored or skipped is listed on standard error.
A warning about an unpaid row, such as one about a status or an equal row, stops the command unless you give --accept-warnings.
That flag does not accept a paid invoice: if it is the same bill, leave it out with --skip-paid, or delete the row.

POSNET_ASSET is the asset of a --part that is only FROM,TO,AMOUNT, and of a file without a column for it.`,
		Example: `  posnet tx deal --part acme.pem,mill.pem,100,EURB.812.3 --part mill.pem,acme.pem,5,BOLT.815.0 \
    --once trade-1 --key-file acme.pem --out trade.json
  posnet tx deal --parts suppliers.csv --once suppliers-2027-01 --key-file acme.pem
  posnet tx deal --parts suppliers.csv --once suppliers-2027-01 --for acme.pem --key-file alice.pem --out suppliers.json --whole
  posnet tx deal --parts export.csv --column to=Account --column amount=Net --column memo=Invoice --asset EURB.812.3 \
    --once suppliers-2027-02 --for acme.pem --dry-run`,
		Args: cobra.NoArgs,
		RunE: func(cmd *cobra.Command, _ []string) error {
			if file.path != "" && len(parts) > 0 {
				return errors.New("give --part or --parts, not both")
			}
			invoices, err := readAgain(cmd, s, again)
			if err != nil {
				return err
			}
			if file.path != "" {
				return payFile(cmd, s, &file, invoices)
			}
			if err := file.refuseWithoutFile(cmd); err != nil {
				return err
			}
			return dealOf(cmd, s, parts, invoices)
		},
	}
	cmd.Flags().StringArrayVar(&parts, "part", nil, "a payment, as `FROM,TO,AMOUNT,ASSET[,MEMO]`; repeat the flag for each")
	cmd.Flags().StringArrayVar(&again, "again", nil,
		"pay the invoice `PAYEE,MEMO` although it is already paid; repeat the flag for each; needs --once")
	file.define(cmd.Flags())
	s.completeAssets(cmd)
	return cmd
}

// dealOf sends the deal of the values of --part.
func dealOf(cmd *cobra.Command, s *txFlags, texts []string, again payroll.Invoices) error {
	if len(texts) == 0 {
		return errors.New("a deal needs payments: give --part FROM,TO,AMOUNT,ASSET for each, or --parts FILE")
	}
	if len(texts) > chain.MaxParts {
		return fmt.Errorf("a deal has at most %d payments, not %d", chain.MaxParts, len(texts))
	}

	parts := make([]amounts.WrittenPart, len(texts))
	for i, text := range texts {
		var err error
		if parts[i], err = parsePart(cmd, text); err != nil {
			return fmt.Errorf("%s: %w", cli.NthValue("--part", i, len(texts)), err)
		}
	}

	signer, err := s.signer(cmd)
	if err != nil {
		return err
	}
	r := dealRequest(signer, parts)
	r.again = func(out *session, tx *chain.Tx) []byte {
		out.noteUnmatched(again, tx.Payments())
		return payroll.MarkAgain(tx, again.Has)
	}
	return s.send(cmd, r)
}

// readAgain reads the values of --again.
func readAgain(cmd *cobra.Command, s *txFlags, values []string) (payroll.Invoices, error) {
	if len(values) > 0 && s.once == "" {
		return nil, payer.ErrAgainWithoutName
	}
	invoices, err := payroll.ParseInvoices(values, func(written string) (chain.Address, error) { return keyfile.ReadAddress(cmd, written) })
	if err != nil {
		return nil, fmt.Errorf("--again %w", err)
	}
	return invoices, nil
}

// noteUnmatched names the values of --again that mark none of some payments. That is no error: a script may keep one for
// a rent that is not in every file, and the chain still refuses the invoice that a misspelt one was meant for.
func (s *session) noteUnmatched(again payroll.Invoices, payments []chain.Part) {
	for _, invoice := range again {
		if !slices.ContainsFunc(payments, invoice.Matches) {
			s.note(fmt.Sprintf("--again %q has no effect: no payment has that payee and memo", invoice.Written))
		}
	}
}

func parsePart(cmd *cobra.Command, text string) (part amounts.WrittenPart, err error) {
	fields := strings.SplitN(text, ",", 5)
	if len(fields) == 3 && cli.DefaultAsset() != "" {
		fields = append(fields, cli.DefaultAsset())
	}
	if len(fields) < 4 {
		return part, errors.New("write FROM,TO,AMOUNT,ASSET or FROM,TO,AMOUNT,ASSET,MEMO")
	}

	if part.From, err = keyfile.ReadAddress(cmd, fields[0]); err != nil {
		return part, fmt.Errorf("FROM: %w", err)
	}
	if part.To, err = keyfile.ReadAddress(cmd, fields[1]); err != nil {
		return part, fmt.Errorf("TO: %w", err)
	}
	part.Amount = fields[2]
	part.Asset = strings.TrimSpace(fields[3])
	if part.Asset != "" && strings.Trim(part.Asset, "0123456789") == "" {
		return part, chain.AmountError("commas separate the fields: write the amount with a decimal point, and without separators")
	}
	if len(fields) == 5 {
		part.Memo, err = chain.TextMemo(fields[4])
	}
	return part, err
}

// dealRequest asks for payments whose assets the nodes have yet to describe.
func dealRequest(by *signer, written []amounts.WrittenPart) request {
	prepare := func(ctx context.Context, s *session, tx *chain.Tx) error {
		parts := make([]chain.Part, len(written))
		for i, w := range written {
			var err error
			parts[i], err = s.assets.Part(ctx, w)
			err = cli.OfferAssets(ctx, s.client, w.From, err)
			if err != nil && len(written) > 1 {
				return fmt.Errorf("payment %d: %w", i+1, err)
			}
			if err != nil {
				return err
			}
		}
		payer.SetPayments(tx, parts)
		return nil
	}
	return request{signer: by, tx: chain.Tx{Kind: chain.TxDeal}, prepare: prepare}
}

// transferAsset sends a deal with one part.
func transferAsset(cmd *cobra.Command, s *txFlags, recipient, amount, asset string) error {
	if amount == "all" {
		return chain.AmountError("the amount all is only for --asset POS: 'posnet query balances' shows how much of an asset you have")
	}
	to, err := keyfile.ReadAddress(cmd, recipient)
	if err != nil {
		return err
	}
	signer, err := s.signer(cmd)
	if err != nil {
		return err
	}
	part := amounts.WrittenPart{From: signer.account, To: to, Amount: amount, Asset: asset}
	return s.send(cmd, dealRequest(signer, []amounts.WrittenPart{part}))
}
