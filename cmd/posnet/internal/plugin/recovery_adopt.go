package plugin

import (
	"context"
	"fmt"
	"slices"
	"time"

	"github.com/spf13/cobra"

	"github.com/posnet/posnet/cmd/posnet/cli"
	"github.com/posnet/posnet/cmd/posnet/internal/recoverycmd"
	"github.com/posnet/posnet/node/chain"
	"github.com/posnet/posnet/node/recovery"
	"github.com/posnet/posnet/pkg/pause"
	"github.com/posnet/posnet/pkg/program/terminal"
)

const (
	// adoptionPoll is the time between two looks at the status.
	adoptionPoll = 2 * time.Second
	// refusalLasts is after how many looks a refusal counts. The operator may see the patch before the ConfigMap.
	refusalLasts = 10
)

// checkAdoption refuses a plan that needs more than the word of this owner, or that the owner may not have meant.
func (p *planner) checkAdoption(proposal *recoverycmd.Proposal) error {
	const refused = "--adopt has changed nothing: "
	const compare = "Plan without --adopt, compare the fingerprint with the other owners, and run the patch that it prints"

	record, stored := proposal.List.Newest(), proposal.Stored
	if stranger, ok := p.foreignMember(record); ok {
		return fmt.Errorf(refused+"the validator %s continues the chain, and none of your pods runs it.\n"+compare, stranger)
	}
	if p.state.Status.Restore.Rehearsal {
		return nil
	}
	if stranger, ok := p.foreignRemoved(record); ok {
		return fmt.Errorf(refused+"the plan removes the validator %s, which may be another owner's. If that owner "+
			"recovers too, there are two chains.\n"+compare, stranger)
	}

	last := stored.LastGivenUp()
	switch isAllowed := stored.IsIntended() || last <= p.giveUpTo; {
	case !isAllowed && stored.HasGrown:
		return fmt.Errorf(refused+"blocks were stored after the restore, so the old chain seems to be alive.\n"+
			"Only if it has stopped, and you want to lose its blocks, add --give-up-to %d", last)
	case !isAllowed:
		return fmt.Errorf(refused+"the plan gives up blocks that the backup has.\n"+
			"Keep them as the warning above says. Only if you want to lose them, add --give-up-to %d", last)
	case stored.NeededSkip() > 0:
		return fmt.Errorf(refused+"the backup has block %d, and the empty blocks must pass every height that was seen.\n"+
			"Add --skip %d, or more", last, stored.NeededSkip())
	}
	return nil
}

// runs reports whether a validator is that of one of the pods.
func (p *planner) runs(a chain.Address) bool {
	for _, v := range p.network.Status.Validators {
		if v.Address == a {
			return true
		}
	}
	return slices.ContainsFunc(p.reports, func(r *recovery.Report) bool { return r.Address == a })
}

// foreignMember returns a validator that continues under a record, and is none of the pods'.
func (p *planner) foreignMember(r *recovery.Record) (chain.Address, bool) {
	for _, v := range r.Members {
		if !p.runs(v.Address) {
			return v.Address, true
		}
	}
	return chain.Address{}, false
}

// foreignRemoved returns a validator that a record removes, and that may be another owner's. Without any knowledge of
// owners, the spec decides.
func (p *planner) foreignRemoved(r *recovery.Record) (chain.Address, bool) {
	if len(p.own) == 0 && !p.network.isShared() {
		return chain.Address{}, false
	}
	for _, v := range r.Removed {
		if !p.runs(v.Address) && !slices.Contains(p.own, v.Address) {
			return v.Address, true
		}
	}
	return chain.Address{}, false
}

// begunAdoption returns the list that the same command has put into the spec before, or nil. A record of an earlier
// disaster does not count, nor does one that the pods refuse.
func (p *planner) begunAdoption(ctx context.Context) (*recovery.List, error) {
	spec := p.network.Spec.Recovery
	if spec.ConfigMap == "" || p.state.refusal() != "" {
		return nil, nil
	}
	manifest, err := p.cluster.kubectl(ctx, "get", "configmap", spec.ConfigMap, "--ignore-not-found", "--output=json")
	if err != nil {
		return nil, explainForbidden(fmt.Errorf("read the ConfigMap %s: %w", spec.ConfigMap, err), "get configmaps")
	}

	list := listIn(manifest)
	if list == nil || list.Fingerprint().String() != spec.Fingerprint || !p.flags.AskFor(list.Newest()) {
		return nil, nil
	}
	record := list.Newest()
	_, hasStranger := p.foreignMember(record)
	isFinal := slices.ContainsFunc(p.reports, func(r *recovery.Report) bool { return r.Height >= record.BlockHeight() })
	hasQuorum := slices.ContainsFunc(p.reports, func(r *recovery.Report) bool { return r.HasQuorum })
	if hasStranger || (isFinal && !hasQuorum) {
		return nil, nil
	}
	return list, nil
}

// resume continues after an interruption.
func (p *planner) resume(cmd *cobra.Command, list *recovery.List) error {
	if err := recoverycmd.ShowAdopted(cmd, list, p.state.Status.Restore.Rehearsal); err != nil {
		return err
	}
	cmd.PrintErrln("the spec names this record already, so nothing was planned")
	return p.finishAdoption(cmd, list.Newest())
}

// adoptRecord sets spec.recovery to the record in a ConfigMap.
func (p *planner) adoptRecord(cmd *cobra.Command, configMap string, proposal *recoverycmd.Proposal) error {
	patch := recoveryPatch(p.network, configMap, proposal.List.Fingerprint())
	if _, err := p.cluster.kubectl(cmd.Context(), patch...); err != nil {
		return explainForbidden(fmt.Errorf("set spec.recovery: %w", err), "patch posnetworks")
	}

	if !p.state.Status.Restore.Rehearsal {
		_ = cli.Printf(cmd.ErrOrStderr(), "adopted; keep %s outside the cluster. If Git holds your spec, commit there: "+
			"recovery: {configMap: %s, fingerprint: %q}", proposal.File, configMap, proposal.List.Fingerprint().String())
	}
	return p.finishAdoption(cmd, proposal.List.Newest())
}

func (p *planner) finishAdoption(cmd *cobra.Command, record *recovery.Record) error {
	if err := p.awaitReady(cmd, record.ID.String()); err != nil {
		return err
	}
	for _, line := range p.nextSteps(record) {
		cmd.PrintErrln(terminal.Line(line))
	}
	return nil
}

// awaitReady waits until the chain runs under a record. A cluster that does not answer for a while is no failure.
func (p *planner) awaitReady(cmd *cobra.Command, fingerprint string) error {
	ctx, cancel := context.WithTimeout(cmd.Context(), p.wait)
	defer cancel()
	display := cli.NewProgress(cmd.ErrOrStderr(), false)
	defer display.Clear()
	status := p.cluster.hint("status", p.network.Metadata.Name)

	var stage string
	refusals := 0
	for {
		s, err := p.cluster.readRecoveryState(ctx, p.network)
		switch {
		case err != nil:
			display.Show(err.Error())
		case s.Spec.Recovery.Fingerprint != fingerprint:
			return fmt.Errorf("spec.recovery no longer names the record: if Git holds your spec, commit it there; see %s", status)
		case s.runsUnder(fingerprint):
			return nil
		case s.refusal() != "":
			if refusals++; refusals >= refusalLasts {
				return fmt.Errorf("the record is refused: %s\nRemove the cause, and repeat this command", s.refusal())
			}
		case s.isCurrent():
			refusals = 0
			ready := s.ready()
			if ready.Reason != stage {
				stage = ready.Reason
				display.Note(ready.Reason + ": " + ready.Message)
			} else {
				display.Show(fmt.Sprintf("%.100s", ready.Message))
			}
		}

		if !pause.For(ctx, adoptionPoll) {
			return fmt.Errorf("the spec has the record, and the network is not Ready yet: repeat this command to wait "+
				"longer, or see %s", status)
		}
	}
}

// runsUnder reports whether the network is Ready, and the block of a record is final.
func (s *recoveryState) runsUnder(fingerprint string) bool {
	isFinal := s.Status.Recovery.Fingerprint == fingerprint && !s.Status.Recovery.Pending
	return s.isCurrent() && isFinal && s.ready().Status == "True"
}

// nextSteps says what is left to do when the chain runs.
func (p *planner) nextSteps(record *recovery.Record) []string {
	name := p.network.Metadata.Name
	open := "  " + p.cluster.hint("open", name)
	if p.state.Status.Restore.Rehearsal {
		return []string{"The rehearsal is Ready. " + recoverycmd.PaymentsAdvice, "To try its clients and desks, open it:", open}
	}

	lines := []string{"The network is Ready. Next:"}
	if record.AcceptLoss {
		lines = append(lines,
			fmt.Sprintf("- Blocks from %d on are lost. Each payer lists what it has lost, and repeats its cancellations, "+
				"freezes and key changes first:", record.Height),
			"  posnet tx lost")
	}
	if record.AcceptLoss && p.state.Spec.Restore != nil {
		lines = append(lines, "- Then let clients and desks in:", open)
	}
	if len(record.Heirs) == 0 {
		lines = append(lines, "- Replace the lost pods, as the status says:", "  "+p.cluster.hint("status", name))
	}
	return append(lines, "- Save the network again, because a later restore needs this recovery:",
		"  "+p.cluster.saveCommand(name))
}
