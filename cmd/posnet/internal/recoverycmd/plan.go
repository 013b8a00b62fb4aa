package recoverycmd

import (
	"cmp"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"unicode"
	"unicode/utf8"

	"github.com/spf13/cobra"

	"github.com/posnet/posnet/cmd/posnet/cli"
	"github.com/posnet/posnet/internal/recovery"
	"github.com/posnet/posnet/node/chain"
	"github.com/posnet/posnet/node/invitation"
	"github.com/posnet/posnet/node/textfile"
)

// PlanFlags are the flags of a command that plans a recovery, except for those that name nodes.
type PlanFlags struct {
	drop        []string
	replace     []string
	reportFiles []string
	reason      string
	out         string
	acceptLoss  bool
	skip        uint64
	heirs       []Heir
}

// AddPlanFlags adds them to a command.
func AddPlanFlags(cmd *cobra.Command) *PlanFlags {
	p := &PlanFlags{}
	f := cmd.Flags()
	f.StringSliceVar(&p.drop, "drop", nil, "`address` of a validator that is permanently lost, or several with commas")
	f.StringVar(&p.reason, "reason", "", "one line of `text` that says what happened; it stays in the chain")
	f.StringArrayVar(&p.reportFiles, "report", nil, "`file` of 'posnet recovery report' from another owner; repeat")
	cli.PathVar(f, &p.out, "out", "recovery.json", "`file` to write")
	f.BoolVar(&p.acceptLoss, "accept-loss", false,
		"continue with less than a third of the stake, although final blocks may be lost")
	f.Uint64Var(&p.skip, "skip", recovery.DefaultSkip,
		"with --accept-loss: `number` of empty blocks that follow, to pass every height that anyone has seen")
	f.StringArrayVar(&p.replace, "replace", nil,
		"if no validator survives: `ADDRESS=identity.json` moves a lost validator's stake to a new one; repeat")
	return p
}

// NeedsStakers reports whether the reports for [PlanFlags.Plan] must list the stakers.
func (p *PlanFlags) NeedsStakers() bool { return len(p.replace) > 0 }

// Plan makes a recovery from reports and those of --report, and writes it to --out. Its errors say what to do next. The
// caller passes the result to [Show], which has the warnings.
func (p *PlanFlags) Plan(cmd *cobra.Command, reports []*recovery.Report) (*recovery.List, error) {
	reports, err := p.addReportFiles(reports)
	if err != nil {
		return nil, err
	}
	if err := p.check(cmd); err != nil {
		return nil, err
	}
	request, err := p.request(reports)
	if err != nil {
		return nil, err
	}

	list, err := recovery.Plan(reports, request)
	if err != nil {
		return nil, p.explain(err, request, reports)
	}
	if p.reason == "" {
		return nil, errors.New(`say what happened with --reason "TEXT", which stays in the chain`)
	}
	if err := writeOnce(p.out, list.MarshalFile()); err != nil {
		return nil, err
	}

	if p.acceptLoss && !list.Newest().AcceptLoss {
		cli.Warn(cmd, "--accept-loss was not needed, and has no effect: the survivors hold a third of the stake or more")
	}
	return list, cli.Printf(cmd.ErrOrStderr(), "wrote %s; no node has changed", p.out)
}

// addReportFiles puts the reports of the files last, so that a node's fresh answer counts before them.
func (p *PlanFlags) addReportFiles(reports []*recovery.Report) ([]*recovery.Report, error) {
	for _, arg := range p.reportFiles {
		path, err := cli.ExpandHome(arg)
		if err != nil {
			return nil, err
		}
		more, err := readReports(path)
		if err != nil {
			return nil, err
		}
		reports = slices.Concat(reports, more)
	}
	return reports, nil
}

func (p *PlanFlags) check(cmd *cobra.Command) error {
	isLine := utf8.ValidString(p.reason) && !strings.ContainsFunc(p.reason, unicode.IsControl)
	switch {
	case !isLine || len(p.reason) > chain.MaxRecoveryReason:
		return fmt.Errorf("--reason: write one line of at most %d bytes", chain.MaxRecoveryReason)
	case cmd.Flags().Changed("skip") && !p.acceptLoss:
		return errors.New("--skip needs --accept-loss: without a loss, there are no heights to skip")
	case p.skip > chain.MaxRecoverySkip:
		return fmt.Errorf("--skip %d: at most %s blocks can be skipped", p.skip, cli.Thousands(chain.MaxRecoverySkip))
	}
	return nil
}

func (p *PlanFlags) request(reports []*recovery.Report) (recovery.Request, error) {
	// The reason is asked for last, so that a first call without flags lists the missing validators.
	request := recovery.Request{Reason: cmp.Or(p.reason, "none"), AcceptLoss: p.acceptLoss, Skip: p.skip}

	for _, arg := range p.drop {
		address, err := chain.ParseAddress(arg)
		if err != nil {
			return request, fmt.Errorf("--drop: %w; without --drop, the command lists the missing validators", err)
		}
		request.Drop = append(request.Drop, address)
	}

	for _, arg := range p.replace {
		replacement, err := readReplacement(arg)
		if err == nil {
			err = checkReplacement(replacement, request, reports)
		}
		if err != nil {
			return request, fmt.Errorf("--replace: %w", err)
		}
		request.Replace = append(request.Replace, replacement)
	}
	err := p.addHeirs(&request, reports)
	return request, err
}

// readReplacement reads ADDRESS=PATH, where the path is an identity file or a data directory.
func readReplacement(arg string) (none recovery.Replacement, _ error) {
	address, path, _ := strings.Cut(arg, "=")
	if path == "" {
		return none, errors.New("write it as ADDRESS=identity.json")
	}
	lost, err := chain.ParseAddress(address)
	if err != nil {
		return none, err
	}
	path, err = cli.ExpandHome(path)
	if err != nil {
		return none, err
	}
	if info, err := os.Stat(path); err == nil && info.IsDir() {
		path = filepath.Join(path, invitation.IdentityKey)
	}

	text, err := textfile.Read(path, invitation.MaxBytes)
	if err != nil {
		return none, fmt.Errorf("read the identity (posnet init makes one): %w", err)
	}
	identities, err := invitation.ParseIdentities(text)
	if err != nil {
		return none, fmt.Errorf("%s %w", path, err)
	}
	if len(identities) != 1 {
		return none, fmt.Errorf("%s has %d identities: name a file with one", path, len(identities))
	}
	return recovery.Replacement{Lost: lost, Address: identities[0].Address, Keys: identities[0].Keys}, nil
}

// checkReplacement refuses a validator that the request names already, and keys that are not new.
func checkReplacement(r recovery.Replacement, request recovery.Request, reports []*recovery.Report) error {
	if isNamed(request, r.Lost) {
		return fmt.Errorf("%s is named twice: either drop it, or replace it once", r.Lost)
	}
	for _, other := range request.Replace {
		if other.Address == r.Address {
			return fmt.Errorf("%s can replace only one validator: drop the other, or make more identities", r.Address)
		}
	}
	for _, v := range haltedValidators(reports) {
		if v.Address == r.Address || v.Keys.Consensus == r.Keys.Consensus {
			return fmt.Errorf("the identity has keys of the validator %s: make new ones with 'posnet init' in an empty directory",
				v.Address)
		}
	}
	return nil
}

// isNamed reports whether a request drops or replaces a validator.
func isNamed(request recovery.Request, a chain.Address) bool {
	replaces := func(r recovery.Replacement) bool { return r.Lost == a }
	return slices.Contains(request.Drop, a) || slices.ContainsFunc(request.Replace, replaces)
}
