package recoverycmd

import (
	"fmt"
	"io"
	"slices"

	"github.com/spf13/cobra"

	"github.com/posnet/posnet/cmd/posnet/cli"
	"github.com/posnet/posnet/node/chain"
	"github.com/posnet/posnet/node/recovery"
)

const confirmOffAdvice = `The survivors hold half of the stake or less. Confirm with the owners of the removed validators, or with their
provider, that those are permanently off. If they are only cut off, they could recover too, and there would be two chains.`

const heirsAdvice = `The stake of the listed stakers moves to new validators without their signatures, and can be slashed there.`

const rehearsalAdvice = "This is a rehearsal. No node of the real chain may adopt this record.\n" + PaymentsAdvice

// highRound is a round that a halted chain rarely reaches. Timeouts grow with the round.
const highRound = 100

// roundAdvice takes the first round.
const roundAdvice = `Voting starts in round %d, which is unusually high. Each failed round then takes long, and no later plan can start
lower. If the members have not reached such a round, a report or the file is false: plan again with nodes that you trust.`

// shown is the answer of posnet recovery show, as -o json prints it.
type shown struct {
	Fingerprint    chain.Hash      `json:"fingerprint"`
	BlockHeight    uint64          `json:"blockHeight"` // of the block that contains the record
	SurvivingStake uint64          `json:"survivingStake,string"`
	TotalStake     uint64          `json:"totalStake,string"`
	Record         chain.Recovery  `json:"record"`
	Earlier        []earlierRecord `json:"earlier"`
	Warnings       []string        `json:"warnings"`
	GivesUp        []StoredBlocks  `json:"givesUp,omitempty"` // only from a plan that has asked a backup

	rehearsal bool // no other owner compares the fingerprint
	brief     bool // the table is a summary
}

type earlierRecord struct {
	Fingerprint chain.Hash     `json:"fingerprint"`
	Replaced    bool           `json:"replaced"` // it will never be in the chain
	Record      chain.Recovery `json:"record"`
}

// Show prints the newest record of a list that is not nil, with its warnings and fingerprint. It prints JSON if the
// command has an --output that says so.
func Show(cmd *cobra.Command, list *recovery.List) error { return render(cmd, describe(list)) }

// ShowAdopted is [Show] for a record that a sole owner has adopted. Its table is a summary.
func ShowAdopted(cmd *cobra.Command, list *recovery.List, rehearsal bool) error {
	s := describeFor(list, rehearsal)
	s.brief = true
	return render(cmd, s)
}

// describeFor gives a rehearsal no advice for a real loss, which would harm the chain that still runs.
func describeFor(list *recovery.List, rehearsal bool) *shown {
	s := describe(list)
	if rehearsal {
		s.Warnings, s.rehearsal = []string{rehearsalAdvice}, true
	}
	return s
}

func render(cmd *cobra.Command, s *shown) error {
	output := "table"
	if flag := cmd.Flag("output"); flag != nil {
		output = flag.Value.String()
	}
	if s.brief {
		return cli.Render(cmd.OutOrStdout(), output, s, showSummary)
	}
	return cli.Render(cmd.OutOrStdout(), output, s, showTable)
}

func describe(list *recovery.List) *shown {
	r := list.Newest()
	s := &shown{
		Fingerprint: r.ID, BlockHeight: r.BlockHeight(), Record: r.Recovery,
		Earlier: []earlierRecord{}, Warnings: []string{},
	}
	s.SurvivingStake, s.TotalStake = r.Survivors()

	for _, other := range list.All() {
		if other != r {
			replaced := !slices.Contains(list.Path(), other)
			s.Earlier = append(s.Earlier, earlierRecord{Fingerprint: other.ID, Replaced: replaced, Record: other.Recovery})
		}
	}

	if r.AcceptLoss {
		s.Warnings = append(s.Warnings, "This recovery accepts a loss.\n"+lossAdvice(r.Height))
	}
	if len(r.Heirs) > 0 {
		s.Warnings = append(s.Warnings, heirsAdvice)
	}
	if s.SurvivingStake <= s.TotalStake/2 {
		s.Warnings = append(s.Warnings, confirmOffAdvice)
	}
	if r.Round > highRound {
		s.Warnings = append(s.Warnings, fmt.Sprintf(roundAdvice, r.Round))
	}
	return s
}

func showTable(w io.Writer, s *shown) {
	showFields(w, s)
	showValidators(w, "CONTINUES", s.Record.Members, s.TotalStake)
	showValidators(w, "REMOVED", s.Record.Removed, s.TotalStake)
	showHeirs(w, s.Record.Heirs)
	showEarlier(w, s.Earlier)

	for _, warning := range s.Warnings {
		fmt.Fprintf(w, "\nWARNING: %s\n", warning)
	}
	fmt.Fprintf(w, "\nFINGERPRINT  %s\n\n", s.Fingerprint)
	if s.rehearsal {
		return
	}
	fmt.Fprintln(w, "Compare all of it with every other owner over another channel than the file came by, such as a phone call.")
	fmt.Fprintln(w, "Adopt the file only if all have the same fingerprint. An adoption cannot be undone.")
}

// showSummary leaves out what only other owners need, and what is to be done before an adoption.
func showSummary(w io.Writer, s *shown) {
	r := &s.Record
	showLoss(w, s)
	validators := fmt.Sprintf("%d replaced, %d dropped", len(r.Heirs), len(r.Removed)-len(r.Heirs))
	if s.rehearsal {
		validators += ", only in this rehearsal: no node of the real chain may adopt the record"
	} else if r.AcceptLoss {
		validators += ": the old ones must never run again"
	}
	cli.Row(w, "validators", validators)
	cli.Row(w, "FINGERPRINT", s.Fingerprint)
	if r.Round > highRound {
		fmt.Fprintf(w, "WARNING: "+roundAdvice+"\n", r.Round)
	}
}

func showFields(w io.Writer, s *shown) {
	r := &s.Record
	cli.Row(w, "reason", r.Reason)
	cli.Row(w, "genesis hash", r.Genesis)
	cli.Row(w, "continues after", fmt.Sprintf("block %d, %s", r.Height-1, r.Parent))

	carried := "none"
	if c := r.Carried; c != nil {
		carried = fmt.Sprintf("block %d, %s, with prevotes of round %d: it may be final, and is kept",
			c.Height, c.BlockHash, c.Round)
		if r.AcceptLoss {
			carried += ", but the lost validators may have made another one final"
		}
	}
	cli.Row(w, "carried block", carried)
	cli.Row(w, "record in", fmt.Sprintf("block %d, on which the members vote from round %d on", s.BlockHeight, r.Round))
	showLoss(w, s)
	cli.Row(w, "surviving stake",
		fmt.Sprintf("%s of %s, %s", pos(s.SurvivingStake), pos(s.TotalStake), share(s.SurvivingStake, s.TotalStake)))

	if !r.Previous.IsZero() {
		cli.Row(w, "follows", r.Previous)
	}
	for _, replaced := range r.Replaces {
		cli.Row(w, "replaces", replaced)
	}
}

func showLoss(w io.Writer, s *shown) {
	r := &s.Record
	empty := cli.Thousands(r.EmptyUntil - s.BlockHeight + 1)
	cli.Row(w, "empty blocks", fmt.Sprintf("%s, up to block %d; then payments continue", empty, r.EmptyUntil))

	loss := "no"
	if r.AcceptLoss {
		loss = fmt.Sprintf("YES, of all blocks above %d: the first lost height is %d", r.Height-1, r.Height)
	}
	cli.Row(w, "accepts a loss", loss)
}

func showValidators(w io.Writer, heading string, validators []chain.RecoveryValidator, total uint64) {
	if len(validators) == 0 {
		return
	}
	fmt.Fprintln(w)
	cli.Row(w, heading, "STAKE", "SHARE", "CONSENSUS KEY", "VRF KEY", "PEER KEY")
	for _, v := range validators {
		cli.Row(w, v.Address, pos(v.Stake), share(v.Stake, total),
			shortKey(v.Keys.Consensus), shortKey(v.Keys.VRF), shortKey(v.Keys.Peer))
	}
}

// shortKey is the beginning of a key. The JSON has all of it.
func shortKey(key chain.PublicKey) string { return fmt.Sprintf("%x…", key[:4]) }

func showHeirs(w io.Writer, heirs []chain.Heir) {
	for _, heir := range heirs {
		fmt.Fprintln(w)
		cli.Row(w, "new validator", heir.Address)
		cli.Row(w, "takes over from", heir.Lost)

		var stakers []string
		for _, staker := range heir.Stakers {
			stakers = append(stakers, staker.String())
		}
		cli.Rows(w, "the stake of", stakers...)
	}
}

func showEarlier(w io.Writer, earlier []earlierRecord) {
	if len(earlier) == 0 {
		return
	}
	fmt.Fprintln(w)
	cli.Row(w, "EARLIER RECORD", "HEIGHT", "STATE", "ACCEPTS A LOSS", "REASON")
	for _, e := range earlier {
		state, loss := "followed", "no"
		if e.Replaced {
			state = "replaced"
		}
		if e.Record.AcceptLoss {
			loss = "YES"
		}
		cli.Row(w, e.Fingerprint, e.Record.Height, state, loss, e.Record.Reason)
	}
}
