package txcmd

import (
	"errors"
	"fmt"
	"slices"
	"strings"

	"github.com/posnet/posnet/cmd/posnet/cli"
	"github.com/posnet/posnet/internal/pay/payer"
	"github.com/posnet/posnet/internal/pay/payroll"
	requests "github.com/posnet/posnet/internal/pay/request"
	"github.com/posnet/posnet/node/chain"
	"github.com/posnet/posnet/pkg/files/textfile"
)

// maxShownWarnings is how many warnings of one kind are printed. A refusal still names the lines of all.
const maxShownWarnings = 20

// acceptedKinds returns those of --accept-warnings.
func (p *payrollFlags) acceptedKinds() (kinds []payroll.Kind, _ error) {
	for _, name := range p.accepted {
		kind := payroll.Kind(strings.TrimSpace(name))
		if kind == "already-paid" {
			return nil, errors.New("--accept-warnings: a paid invoice cannot be accepted any more: leave such rows out with --skip-paid, " +
				"or name each that is to be paid again with --again PAYEE,MEMO")
		}
		if !slices.Contains(payroll.Kinds, kind) {
			return nil, fmt.Errorf("--accept-warnings: there is no kind %s: choose from %s", textfile.Quote(name), joinKinds(payroll.Kinds, ", "))
		}
		kinds = append(kinds, kind)
	}
	return kinds, nil
}

func joinKinds(kinds []payroll.Kind, separator string) string {
	names := make([]string, len(kinds))
	for i, kind := range kinds {
		names[i] = string(kind)
	}
	return strings.Join(names, separator)
}

// checkWarnings prints the warnings about a file, and fails for a paid invoice, and for the warnings that concern what is
// unpaid and are not accepted. With atDesk, approvers decide about those, unless --fail-on-warning is given, or this
// command leaves none to decide: see [session.refuseUndecided].
func (p *payrollFlags) checkWarnings(s *session, file *payroll.File, run *payroll.Run, atDesk bool) error {
	accepted, err := p.acceptedKinds()
	if err != nil {
		return err
	}
	file.CheckBalances(run)
	warnings := slices.Concat(file.AllWarnings(), run.EqualRows())
	s.printWarnings(warnings)
	if err := run.Compare(s.cmd.Context()); err != nil {
		return err
	}
	if err := file.CheckMemos(run); err != nil {
		return err
	}
	gaps, err := run.CheckInvoices(s.cmd.Context())
	if err != nil {
		return run.Classify(err)
	}
	s.printWarnings(gaps)

	isAccepted := func(w payroll.Warning) bool { return slices.Contains(accepted, w.Kind) }
	var refusal error
	if open := slices.DeleteFunc(run.OfUnpaid(slices.Concat(warnings, gaps)), isAccepted); len(open) > 0 {
		refusal = p.refusal(run, open, accepted)
	}
	if refusal != nil && (!atDesk || p.failOnWarning) {
		return run.Classify(refusal)
	}
	s.leftToApprovers = refusal

	if !p.failOnWarning {
		return nil
	}
	if count := s.warnOfUnknownPayees(run) + s.warnOfDoubtfulPayees(run); count > 0 {
		return run.Classify(payer.AsRefused(fmt.Errorf("the payees of %s have %s, so --fail-on-warning pays nothing: "+
			"remove the cause and repeat the command, or check each payee and omit the flag", p.path, cli.Plural(count, "warning"))))
	}
	return nil
}

// refuseUndecided returns the refusal that [payrollFlags.checkWarnings] has left to the approvers, if the signer's approval
// would complete the request. The desk would then pay it before anyone has decided about the warnings.
func (s *session) refuseUndecided(r *requests.Opened, signer *payer.Signer) error {
	needsOthers := func(m chain.Missing) bool { return m.More > 1 || !slices.Contains(m.Keys, signer.Key) }
	if s.leftToApprovers == nil || r.Status != requests.Incomplete || slices.ContainsFunc(r.Missing, needsOthers) {
		return nil
	}
	s.note("this key would complete the request before anyone has decided about the warnings")
	return r.Classify(s.leftToApprovers)
}

func (s *session) printWarnings(warnings []payroll.Warning) {
	counts := map[payroll.Kind]int{}
	for _, w := range warnings {
		if counts[w.Kind]++; counts[w.Kind] <= maxShownWarnings {
			cli.Warn(s.cmd, w.Text)
		}
	}
	for _, kind := range payroll.Kinds {
		if more := counts[kind] - maxShownWarnings; more > 0 {
			s.warn("and %d more of the kind %s", more, kind)
		}
	}
}

// refusal has a line for each kind of warning, with the ways on that work for it.
func (p *payrollFlags) refusal(run *payroll.Run, open []payroll.Warning, accepted []payroll.Kind) error {
	text := fmt.Sprintf("nothing was signed, because %s has %s:", p.path, cli.Plural(len(open), "warning"))
	for _, kind := range payroll.Kinds {
		ofKind := slices.DeleteFunc(slices.Clone(open), func(w payroll.Warning) bool { return w.Kind != kind })
		if len(ofKind) > 0 {
			text += fmt.Sprintf("\n  %s, in %s: %s", kind, payroll.Where(ofKind), waysOn(run, ofKind))
			accepted = append(accepted, kind)
		}
	}
	return payer.AsRefused(fmt.Errorf("%s\nIf you have checked those rows, and all are to be paid, give --accept-warnings %s",
		text, joinKinds(accepted, ",")))
}

// waysOn says how to end some warnings without accepting them.
func waysOn(run *payroll.Run, warnings []payroll.Warning) string {
	if warnings[0].Kind == payroll.KindMissingHistory {
		return "add a node that has the older blocks to --node, or compare the rows with your books"
	}

	correct := "correct the file"
	var ignores []string
	canIgnore := true
	for _, w := range warnings {
		if name := run.PendingDeal(w.Lines); name != "" {
			correct = fmt.Sprintf("cancel %s, which is sent and may still become final", name)
		}
		canIgnore = canIgnore && w.Column != ""
		if flag := "--ignore-column " + w.Column; !slices.Contains(ignores, flag) {
			ignores = append(ignores, flag)
		}
	}

	if !canIgnore {
		return correct
	}
	return fmt.Sprintf("%s, or give %s if that has no bearing on the payments", correct, strings.Join(ignores, " "))
}
