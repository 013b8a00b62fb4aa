package recoverycmd

import (
	"cmp"
	"errors"
	"fmt"
	"slices"
	"strings"

	"github.com/posnet/posnet/cmd/posnet/cli"
	"github.com/posnet/posnet/node/chain"
	"github.com/posnet/posnet/node/httpapi/api"
	"github.com/posnet/posnet/node/recovery"
	"github.com/posnet/posnet/pkg/program/terminal"
)

const notHaltedAdvice = `It needs no recovery. If a validator has failed only seconds ago, try again.
To remove a lost validator from a chain that runs, use 'posnet tx decide --bar ADDRESS'.
If blocks do not become final although there is a quorum, run 'posnet doctor'.`

// lossSteps takes the height of the last block that is kept, and the first lost height.
const lossSteps = `The lost validators may have made blocks above %[1]d final without the survivors: the first lost height is %[2]d.
Payments in such blocks are undone, although their senders and receivers were told that they are final.
Before any node adopts the file:
- Look for a longer copy of the chain in the backups, nodes and disks of all owners, and plan with a node that has it.
- Choose --skip so that the empty blocks pass every height that a client or monitor has seen.
- Destroy the lost validators' machines. If they return, they continue their own branch and tell clients "final".
  So change the API tokens if one of them could still run. Never admit their keys again.
- Stop every other node that has a block from %[2]d on. It cannot adopt the file, and needs a new database.
- Close the API to clients. Lost transactions are valid again until they expire, even cancelled ones, and so are
  replaced account keys. For that reason, the nodes drop their pending transactions when they adopt the file.
When the chain runs again ('posnet query status' shows how many empty blocks are left):
- Restart 'posnet archive write' with --recovery and this file. On Kubernetes, the operator does that.
- Each payer lists its lost payments with 'posnet tx lost', and adds those without a name with --archive URL.
  With --repeat, the command repeats them under the same names. Desks list their lost requests.
  'posnet archive lost URL' lists all lost transactions that an archive has.
- Repeat the lost cancellations, freezes and key changes first. Then open the API, and repeat the payments.
- Receivers undo their entries from block %[2]d on. Exports continue, and keep those in the view lost_entries.
  A webhook with --on-loss notify (spec.webhooks[].onLoss: Notify) tells its receiver. Other webhooks and event
  streams stop if they have read a lost block.`

// lossAdvice says what a loss means, and what owners, payers and receivers must do.
func lossAdvice(firstLostHeight uint64) string {
	return fmt.Sprintf(lossSteps, firstLostHeight-1, firstLostHeight)
}

// explain adds to an error of [recovery.Plan] what to do about it.
func (p *PlanFlags) explain(err error, request recovery.Request, reports []*recovery.Report) error {
	var unaccounted *recovery.UnaccountedError
	switch {
	case errors.As(err, &unaccounted):
		return errors.New(p.describeMissing(unaccounted, request, reports))
	case errors.Is(err, recovery.ErrNotHalted):
		return fmt.Errorf("%w\n%s", err, notHaltedAdvice)
	case errors.Is(err, recovery.ErrMayLose):
		return fmt.Errorf("%w\n%s\nNo file was written. If all owners accept this, add --accept-loss",
			err, lossAdvice(highest(reports).Height+1))
	case dropsAll(request, haltedValidators(reports)):
		return fmt.Errorf("%w\nLeave out --drop, and use --accept-loss --replace-all with nodes that have new keys, "+
			"or --replace ADDRESS=identity.json with the path of a new identity", err)
	}
	return err
}

// planWithLoss returns what a failed request leads to if its user follows the advice, provided that this accepts a loss.
// Otherwise it returns nil.
func planWithLoss(failure error, reports []*recovery.Report, request recovery.Request) *recovery.List {
	if missing, ok := errors.AsType[*recovery.UnaccountedError](failure); ok {
		request.Drop = slices.Concat(request.Drop, missing.Validators)
	}
	request.AcceptLoss = true

	list, err := recovery.Plan(reports, request)
	if err != nil || !list.Newest().AcceptLoss {
		return nil
	}
	return list
}

// dropsAll reports whether a request leaves no validator, and names no new one.
func dropsAll(request recovery.Request, validators []chain.RecoveryValidator) bool {
	isKept := func(v chain.RecoveryValidator) bool { return !isNamed(request, v.Address) }
	return len(validators) > 0 && len(request.Replace) == 0 && !slices.ContainsFunc(validators, isKept)
}

// describeMissing lists the validators that cannot continue, and the flags that remove them.
func (p *PlanFlags) describeMissing(
	missing *recovery.UnaccountedError, request recovery.Request, reports []*recovery.Report,
) string {
	var total uint64
	stakes := map[chain.Address]uint64{}
	anySurvives := false
	for _, v := range haltedValidators(reports) {
		total += v.Stake
		stakes[v.Address] = v.Stake
		isLost := isNamed(request, v.Address) || slices.Contains(missing.Validators, v.Address)
		anySurvives = anySurvives || !isLost
	}

	lines := []string{cli.Plural(len(missing.Validators), "validator") + " cannot continue the chain:"}
	var addresses []string
	for i, a := range missing.Validators {
		addresses = append(addresses, a.String())
		weight := ""
		if stake, ok := stakes[a]; ok { // the heir of a pending record has none yet
			weight = fmt.Sprintf(" (%s, %s of the stake)", pos(stake), share(stake, total))
		}
		lines = append(lines, fmt.Sprintf("  %s%s: %s", a, weight, terminal.Line(missing.Causes[i])))
	}

	lines = append(lines, "If a validator can come back with its own data directory or volume, start it instead.")
	hasReported := func(a chain.Address) bool {
		return slices.ContainsFunc(reports, func(r *recovery.Report) bool { return r.Address == a })
	}
	if slices.ContainsFunc(missing.Validators, func(a chain.Address) bool { return !hasReported(a) }) {
		lines = append(lines,
			"If it runs but these nodes do not hear it, get its report before you drop it: "+
				"ask its node too, or add its owner's --report.",
			"It may be cut off, or unable to sign, and it may have blocks that the others lack.")
	}
	if slices.ContainsFunc(missing.Validators, hasReported) {
		lines = append(lines, "One that has permanently lost only its votes must be dropped too. "+
			"It can be admitted again afterwards: see docs/recovery.md#after-a-recovery")
	}

	flags := "--drop " + strings.Join(addresses, ",")
	needsHeirs := !anySurvives && len(request.Replace) == 0
	if needsHeirs {
		flags = "--replace-all"
	} else if p.givenReason() == "" {
		flags += ` --reason "WHAT HAPPENED"`
	}
	hasOldKeys := func(r *recovery.Report) bool { return stakes[r.Address] > 0 }
	if needsHeirs && slices.ContainsFunc(reports, hasOldKeys) {
		lines = append(lines, "The new validators need new keys: "+
			"restore the backup into new directories or volumes, and ask only those nodes.")
	}
	if !request.AcceptLoss && (needsHeirs || planWithLoss(missing, reports, request) != nil) {
		lines = append(lines, "Less than a third of the stake survives, so final blocks may be lost.")
		flags = "--accept-loss " + flags
	}
	return strings.Join(append(lines, "If all of these are permanently lost, add:", "  "+flags), "\n")
}

// highest returns the report with the highest block. There must be one.
func highest(reports []*recovery.Report) *recovery.Report {
	return slices.MaxFunc(reports, func(a, b *recovery.Report) int { return cmp.Compare(a.Height, b.Height) })
}

// haltedValidators lists the validators of the height at which the chain has halted.
func haltedValidators(reports []*recovery.Report) []chain.RecoveryValidator {
	if len(reports) == 0 {
		return nil
	}
	return highest(reports).Validators
}

func pos(units uint64) string { return cli.POS(api.Units(units)) }

// share formats a part of a total in percent, rounded down.
func share(part, total uint64) string {
	if total == 0 || part > total {
		return "an unknown part"
	}
	permille := chain.MulDiv(part, 1000, total)
	return fmt.Sprintf("%d.%d %%", permille/10, permille%10)
}
