package txcmd

import (
	"errors"
	"fmt"
	"slices"
	"strings"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"

	"github.com/posnet/posnet/cmd/posnet/cli"
	"github.com/posnet/posnet/internal/pay/addressbook"
	"github.com/posnet/posnet/internal/pay/payroll"
	"github.com/posnet/posnet/pkg/files/textfile"
)

// payrollFlags are --parts and the flags that need it.
type payrollFlags struct {
	path                       string
	dryRun, whole, skipPaid    bool
	failOnWarning, allowNoMemo bool
	accepted                   []string
	assets, columns, ignored   []string
	controlTotal, controlCount string
}

func (p *payrollFlags) define(f *pflag.FlagSet) {
	cli.PathVar(f, &p.path, "parts", "", "CSV or .xlsx `file` with one payment in each row; needs --once")
	f.BoolVar(&p.dryRun, "dry-run", false, "check the file of --parts and show its totals, without signing; with --for it needs no key")
	f.BoolVar(&p.whole, "whole", false, "with --parts and --out: write all deals to the file, so that each person approves once")
	f.StringArrayVar(&p.assets, "asset", nil,
		"`asset` of the rows of --parts, or SYMBOL=ASSET for each value of its currency column, such as EUR=EURB.812.3")
	f.StringArrayVar(&p.columns, "column", nil,
		"`ROLE=COLUMN`: the name or number of the column of --parts for from, to, amount, asset or memo, such as to=Wallet")
	f.StringArrayVar(&p.ignored, "ignore-column", nil, "name or number of a `column` of --parts that has no bearing on the payments")
	f.BoolVar(&p.allowNoMemo, "allow-no-memo", false,
		"pay the rows of --parts that have no reference, although nothing keeps another name from paying them again")
	f.BoolVar(&p.skipPaid, "skip-paid", false,
		"leave out the rows of --parts for whose invoice another name has paid exactly their sum; any other paid row still stops the run")
	f.StringVar(&p.controlTotal, "control-total", "", "`sum` that your accounting system shows for --parts; a difference refuses the file")
	f.StringVar(&p.controlCount, "control-count", "", "`number` of payments that your accounting system shows for --parts")
	f.StringSliceVar(&p.accepted, "accept-warnings", nil,
		"`kinds` of warnings about --parts that stop nothing, with commas: "+joinKinds(payroll.Kinds, ", "))
	f.BoolVar(&p.failOnWarning, "fail-on-warning", false,
		"also stop at a warning about a payee of --parts, and with --desk at one about the file")
}

// refuseWithoutFile fails if a flag is given that only --parts uses.
func (p *payrollFlags) refuseWithoutFile(cmd *cobra.Command) error {
	if p.dryRun {
		return errors.New("--dry-run needs --parts")
	}
	if p.whole {
		return errors.New("--whole needs --parts")
	}
	for _, name := range []string{
		"asset", "column", "ignore-column", "allow-no-memo", "control-total", "control-count", "fail-on-warning", "accept-warnings",
		"skip-paid",
	} {
		if cmd.Flags().Changed(name) {
			return fmt.Errorf("--%s needs --parts; a --part is always FROM,TO,AMOUNT,ASSET[,MEMO]", name)
		}
	}
	return nil
}

func (p *payrollFlags) options(cmd *cobra.Command, book *addressbook.Book) (payroll.Options, error) {
	options := payroll.Options{AllowNoMemo: p.allowNoMemo, IsKeyFile: func(written string) bool {
		_, isName := book.Similar(written)
		return isName || isFile(written)
	}}

	for _, flag := range []struct {
		name   string
		values []string
		apply  func(string) error
	}{
		{"asset", p.assets, options.SetAsset},
		{"column", p.columns, options.SetColumn},
		{"ignore-column", p.ignored, options.IgnoreColumn},
		{"control-total", []string{p.controlTotal}, options.SetControlTotal},
		{"control-count", []string{p.controlCount}, options.SetControlCount},
	} {
		if !cmd.Flags().Changed(flag.name) {
			continue
		}
		for _, value := range flag.values {
			if err := flag.apply(value); err != nil {
				return options, fmt.Errorf("--%s %s: %w", flag.name, textfile.Quote(value), err)
			}
		}
	}
	return options, nil
}

// read returns the file, and says on standard error how it was read. Its warnings need the run.
func (p *payrollFlags) read(cmd *cobra.Command, forDesk bool) (*payroll.File, error) {
	book, err := cli.AddressBook(cmd)
	if err != nil {
		return nil, err
	}
	options, err := p.options(cmd, book)
	if err != nil {
		return nil, err
	}
	options.ForDesk = forDesk
	content, err := textfile.ReadBytes(p.path, payroll.MaxBytes)
	if err != nil {
		return nil, fmt.Errorf("--parts: %w", err)
	}
	file, err := parseWithDefaultAsset(content, options)
	if err != nil {
		return nil, fmt.Errorf("%s: %w", p.path, err)
	}

	for _, note := range slices.Concat(file.Notes, file.Figures()) {
		if strings.HasPrefix(note, payroll.WarningPrefix) {
			continue
		}
		if err := cli.Printf(cmd.ErrOrStderr(), "posnet: %s", note); err != nil {
			return nil, err
		}
	}
	return file, nil
}

// parseWithDefaultAsset applies the default asset only to a file that has no column for it.
func parseWithDefaultAsset(content []byte, options payroll.Options) (*payroll.File, error) {
	file, err := payroll.Parse(content, options)
	asset := cli.DefaultAsset()
	if !errors.Is(err, payroll.ErrNoAsset) || asset == "" {
		return file, err
	}

	if err := options.SetAsset(asset); err != nil {
		return nil, fmt.Errorf("%s: %w", cli.AssetVariable, err)
	}
	if file, err = payroll.Parse(content, options); err != nil {
		return nil, err
	}
	file.Notes = append(file.Notes, fmt.Sprintf("the file names no asset: its rows pay %s, from %s", asset, cli.AssetVariable))
	return file, nil
}

// signer is [txFlags.signer]. For a dry run without a key, it has only the account of --for.
func (p *payrollFlags) signer(cmd *cobra.Command, s *txFlags) (*signer, error) {
	by, err := s.signer(cmd)
	if !p.dryRun || !errors.Is(err, errNoKey) {
		return by, err
	}
	if s.account == "" {
		return nil, errors.New("--dry-run needs the paying account: give --for ACCOUNT, or --key-file FILE")
	}
	return s.withoutKey(cmd)
}
