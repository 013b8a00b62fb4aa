package recoverycmd

import (
	"cmp"
	"errors"
	"fmt"
	"slices"
	"strings"
	"time"
	"unicode"
	"unicode/utf8"

	"github.com/spf13/cobra"

	"github.com/posnet/posnet/cmd/posnet/cli"
	"github.com/posnet/posnet/node/chain"
	"github.com/posnet/posnet/node/recovery"
	"github.com/posnet/posnet/pkg/program/terminal"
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
	replaceAll  bool
}

// Facts are what a command has found out for a plan.
type Facts struct {
	// Reports include those of [PlanFlags.AddReportFiles].
	Reports []*recovery.Report
	// Succession is needed if [PlanFlags.ReplacesAll].
	Succession Succession
	Backup     Backup
	// Rehearsal means that the nodes are a copy of a chain that runs elsewhere. They give up nothing.
	Rehearsal bool
	// Adopts means that a sole owner adopts the record with the same command, which then prints only a summary.
	Adopts bool
}

// allLostReason is the default of --reason with --replace-all.
const allLostReason = "no validator has survived"

// AddPlanFlags adds them to a command. heirs says in the help which validators --replace-all takes.
func AddPlanFlags(cmd *cobra.Command, heirs string) *PlanFlags {
	p := &PlanFlags{}
	f := cmd.Flags()
	f.StringSliceVar(&p.drop, "drop", nil, "`address` of a validator that is permanently lost, or several with commas")
	f.StringVar(&p.reason, "reason", "", "one line of `text` that says what happened; it stays in the chain")
	f.StringArrayVar(&p.reportFiles, "report", nil, "`file` of 'posnet recovery report' from another owner; repeat")
	cli.PathVar(f, &p.out, "out", "recovery.json", "`file` to write; if the default is taken, the fingerprint is added to it")
	f.BoolVar(&p.acceptLoss, "accept-loss", false,
		"continue with less than a third of the stake, although final blocks may be lost")
	f.Uint64Var(&p.skip, "skip", recovery.DefaultSkip,
		"with --accept-loss: `number` of empty blocks that follow, to pass every height that anyone has seen")
	f.StringArrayVar(&p.replace, "replace", nil,
		"if no validator survives: `ADDRESS=identity.json` moves a lost validator's stake to a new one; repeat")
	f.BoolVar(&p.replaceAll, "replace-all", false,
		"if no validator survives: "+heirs+" replace the lost validators, in the order of their stake, and the rest is dropped")
	return p
}

// ReplacesAll reports whether --replace-all is set.
func (p *PlanFlags) ReplacesAll() bool { return p.replaceAll }

// Plan makes a recovery from the facts, and prints the warnings that must come first. It writes no file. Its
// errors say what to do next.
func (p *PlanFlags) Plan(cmd *cobra.Command, facts Facts) (*Proposal, error) {
	reports := facts.Reports
	if err := p.check(cmd); err != nil {
		return nil, err
	}
	request, err := p.request(reports, &facts.Succession)
	if err != nil {
		return nil, err
	}

	list, err := recovery.Plan(reports, request)
	if facts.Rehearsal && errors.Is(err, recovery.ErrMayLose) {
		return nil, fmt.Errorf("%w; add --accept-loss: the real chain loses nothing in a rehearsal", err)
	}
	if err != nil {
		if withLoss := planWithLoss(err, reports, request); withLoss != nil {
			p.propose(cmd, withLoss, &facts).Remind(cmd) // before the error suggests --accept-loss
		}
		return nil, p.explain(err, request, reports)
	}
	if p.givenReason() == "" {
		return nil, errors.New(`say what happened with --reason "TEXT", which stays in the chain`)
	}

	proposal := p.propose(cmd, list, &facts)
	proposal.Remind(cmd)
	if text := proposal.Stored.confirmation(); text != "" {
		cmd.PrintErrln(terminal.Line(text))
	}
	if p.acceptLoss && !list.Newest().AcceptLoss {
		cli.Warn(cmd, "--accept-loss was not needed, and has no effect: the survivors hold a third of the stake or more")
	}
	if p.replaceAll && !facts.Adopts {
		facts.Succession.report(cmd, list.Newest(), reports)
	}
	return proposal, nil
}

// propose compares a list with the backup.
func (p *PlanFlags) propose(cmd *cobra.Command, list *recovery.List, facts *Facts) *Proposal {
	proposal := &Proposal{
		List: list, Stored: facts.Backup.compare(list),
		File: p.out, namesFile: cmd.Flags().Changed("out"), rehearsal: facts.Rehearsal, adopts: facts.Adopts,
	}
	if !facts.Rehearsal {
		proposal.warnings = proposal.Stored.warnings(time.Now())
	} else if !proposal.namesFile {
		proposal.File = rehearsalFile
	}
	return proposal
}

// AskFor reports whether these flags could have made a record.
func (p *PlanFlags) AskFor(r *recovery.Record) bool {
	for _, arg := range p.drop {
		address, err := chain.ParseAddress(arg)
		isDropped := func(v chain.RecoveryValidator) bool { return v.Address == address }
		if err != nil || !slices.ContainsFunc(r.Removed, isDropped) {
			return false
		}
	}
	replaces := p.replaceAll || len(p.replace) > 0
	return r.Reason == p.givenReason() && replaces == (len(r.Heirs) > 0)
}

// givenReason is --reason or its default; "" if there is neither.
func (p *PlanFlags) givenReason() string {
	if p.reason == "" && p.replaceAll {
		return allLostReason
	}
	return p.reason
}

// AddReportFiles puts the reports of --report last, so that a node's fresh answer counts before them.
func (p *PlanFlags) AddReportFiles(reports []*recovery.Report) ([]*recovery.Report, error) {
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

func (p *PlanFlags) request(reports []*recovery.Report, succession *Succession) (recovery.Request, error) {
	// The reason is asked for last, so that a first call without flags lists the missing validators.
	request := recovery.Request{Reason: cmp.Or(p.givenReason(), "none"), AcceptLoss: p.acceptLoss, Skip: p.skip}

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
	if !p.replaceAll {
		return request, nil
	}
	err := succession.complete(&request, reports)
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
	heir, err := readHeir(path)
	return recovery.Replacement{Lost: lost, Address: heir.Address, Keys: heir.Keys}, err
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
