package plugin

import (
	"cmp"
	"fmt"
	"io"
	"slices"
	"strings"
	"sync"
	"time"

	"github.com/spf13/cobra"

	"github.com/posnet/posnet/cmd/posnet/cli"
	"github.com/posnet/posnet/internal/saved"
	"github.com/posnet/posnet/node/chain"
	"github.com/posnet/posnet/node/httpapi/api"
)

// status is the output of the command. Fields that the resource's status also has keep their names and units.
type status struct {
	Name       string            `json:"name"`
	Namespace  string            `json:"namespace"`
	Height     uint64            `json:"height"`
	LiveFrom   string            `json:"liveFrom,omitempty"`  // the pod that reported height and shares
	LiveError  string            `json:"liveError,omitempty"` // why they are the operator's last record instead
	Warning    string            `json:"warning,omitempty"`
	Conditions []condition       `json:"conditions,omitempty"`
	Validators []validatorStatus `json:"validators,omitempty"`
	Owners     []owner           `json:"owners,omitempty"`
	Recovery   *recoveryStatus   `json:"recovery,omitempty"`
	Restore    *restoreStatus    `json:"restore,omitempty"`
	Backup     *backupStatus     `json:"backup,omitempty"`
	Saved      *saved.LastSave   `json:"saved,omitempty"`
	Exports    []deliveryStatus  `json:"exports,omitempty"`
	Webhooks   []deliveryStatus  `json:"webhooks,omitempty"`
	Desks      []deskStatus      `json:"desks,omitempty"`
	Clients    []clientStatus    `json:"clients,omitempty"`
	Next       []string          `json:"next,omitempty"`
	Advice     []string          `json:"advice,omitempty"` // lines about what is optional, unlike Next

	Image           string `json:"image,omitempty"`
	OperatorVersion string `json:"operatorVersion,omitempty"`
	NodesBehind     int    `json:"nodesBehind,omitempty"` // how many are older than the operator

	Operator   operatorState `json:"operator"`
	RecordedAt time.Time     `json:"recordedAt,omitzero"`  // when the operator last recorded a height
	Outdated   string        `json:"outdated,omitempty"`   // why conditions and states are not current
	LiveQuorum *bool         `json:"liveQuorum,omitempty"` // LiveFrom sees more than 2/3 of the stake online

	// LiveBehind are the validators of any owner that LiveFrom reports as too far behind to vote.
	LiveBehind []chain.Address `json:"liveBehind,omitempty"`
}

type validatorStatus struct {
	Pod     string        `json:"pod"`
	Ordinal int           `json:"ordinal"`
	Address chain.Address `json:"address,omitzero"`
	Lost    chain.Address `json:"lostAddress,omitzero"`
	Stake   string        `json:"stake,omitempty"`
	Share   string        `json:"share,omitempty"`
	State   string        `json:"state"`
	Message string        `json:"message,omitempty"`
	Version string        `json:"version,omitempty"`
	Live    liveState     `json:"live,omitempty"`
}

type restoreStatus struct {
	Rehearsal   bool   `json:"rehearsal,omitempty"`
	Hold        string `json:"hold,omitempty"` // what clients and desks wait for; empty if the network is open
	Height      uint64 `json:"height,omitempty"`
	Fingerprint string `json:"fingerprint,omitempty"`
	Message     string `json:"message,omitempty"`
}

type recoveryStatus struct {
	Fingerprint string   `json:"fingerprint"`
	Height      uint64   `json:"height"`            // of the block that contains the record
	Pending     bool     `json:"pending,omitempty"` // that block is not final
	WaitingFor  []string `json:"waitingFor,omitempty"`
}

type owner struct {
	Name       string `json:"name,omitempty"`
	Share      string `json:"share"`
	Validators int    `json:"validators"`
	Online     int    `json:"online"`
}

func newStatus(c *cluster) *cobra.Command {
	return &cobra.Command{
		Use: "status [NETWORK]", Short: "Show the chain, backup, books, desks and clients, and what to do next",
		Example: "  kubectl posnet status -n posnet-demo", Args: cobra.MaximumNArgs(1),
		RunE: func(cmd *cobra.Command, args []string) error {
			n, _, err := c.find(cmd.Context(), args)
			if err != nil {
				return err
			}

			s := &n.Status.status
			s.Name, s.Namespace = n.Metadata.Name, n.Metadata.Namespace
			s.RecordedAt = n.Status.HeightTime

			// Both take several calls of kubectl, and neither reads what the other sets.
			var comparison sync.WaitGroup
			comparison.Go(func() { s.Saved = c.lastSave(cmd, n) })
			s.Operator = c.findOperator(cmd.Context())
			c.observe(cmd.Context(), n)
			s.Advice = c.absentLimitAdvice(cmd.Context(), n)
			comparison.Wait()

			s.NodesBehind = s.countBehind()
			s.Next = append(c.nextSteps(n), c.saveSteps(s)...)
			return cli.Render(cmd.OutOrStdout(), c.output, s, showStatus)
		},
	}
}

// brokenChain returns the reason if the chain is lost or has forked, and otherwise "".
func (s *status) brokenChain() string {
	for _, k := range s.Conditions {
		if k.Reason == "NodesDisagree" || k.Reason == "ChainLost" {
			return k.Reason
		}
	}
	return ""
}

// recoveryStep leads to a restore first if a recovery may give up blocks of the backup.
func (s *status) recoveryStep() string {
	const ifLost = "if the missing validators are permanently lost, "
	if b := s.Backup; b != nil && b.Height > 0 && (s.LiveFrom == "" || b.Height > s.Height) {
		return ifLost + "restore the backup before a recovery, unless a pod has all its blocks: " +
			"see docs/troubleshooting.md#the-backup-is-ahead"
	}
	return ifLost + "see docs/recovery.md#on-kubernetes"
}

// restoreStages are the reasons of a network that is restored from its backup.
var restoreStages = []string{"Restoring", "RestoreFailed", "Restored"}

// restoreStage returns the reason of Ready if it is one of these, and otherwise "".
func (s *status) restoreStage() string {
	for _, k := range s.Conditions {
		if k.Type == "Ready" && slices.Contains(restoreStages, k.Reason) {
			return k.Reason
		}
	}
	return ""
}

// restoreSteps begins with the stage of the restore, and leaves out the conditions that only follow from it.
func (s *status) restoreSteps() []string {
	steps := []string{"see docs/troubleshooting.md#" + strings.ToLower(s.restoreStage())}
	for _, k := range s.Conditions {
		needsAction := k.Type == "Stalled" && k.Status == "True" || k.Reason == "Failing"
		if needsAction && !slices.Contains(steps, k.step()) {
			steps = append(steps, k.step())
		}
	}
	return steps
}

// nextSteps begins with the operator, because most other remedies need it.
func (c *cluster) nextSteps(n *network) (steps []string) {
	const runbook = "see docs/troubleshooting.md#posnetoperatordown"
	switch {
	case n.Status.Operator == operatorDown:
		steps = append(steps, "start the operator: "+runbook)
	case n.Status.ObservedGeneration < n.Metadata.Generation:
		steps = append(steps, "wait for the operator to read the spec; if it does not, "+runbook)
	case n.Status.Outdated != "":
		steps = append(steps, "wait for the operator to update its record; if it does not, "+runbook)
	}
	return append(steps, c.networkSteps(n)...)
}

func (c *cluster) networkSteps(n *network) (steps []string) {
	if reason := n.Status.brokenChain(); reason != "" { // the remedies of the other conditions could destroy the ledger
		steps = []string{"keep every volume, and reset no pod", "see docs/troubleshooting.md#" + strings.ToLower(reason)}
		if reason == "ChainLost" {
			steps = append(steps, n.Status.recoveryStep())
		}
		return steps
	}
	if n.Status.restoreStage() != "" {
		return n.Status.restoreSteps()
	}
	for _, k := range n.Status.Conditions {
		if k.needsAction() && !slices.Contains(steps, k.step()) {
			steps = append(steps, k.step())
		}
	}
	steps = append(steps, c.warningSteps(n)...)
	if n.Status.Reason == "NoQuorum" {
		steps = append(steps, n.Status.recoveryStep())
	}
	for _, v := range n.Status.Validators {
		if v.State == stateUnreachable || v.State == api.StateStopped {
			return append(steps, c.hint("logs", v.Pod), c.hint("doctor", v.Pod))
		}
	}
	return steps
}

// warningSteps are for what needs the owner although no condition fails.
func (c *cluster) warningSteps(n *network) (steps []string) {
	backup := cmp.Or(n.Status.status.Backup, &backupStatus{})
	if len(backup.OtherChains) > 0 {
		steps = append(steps, "see docs/troubleshooting.md#otherchain")
	}
	if len(backup.Warnings) > 0 {
		steps = append(steps, "see docs/troubleshooting.md#backupwarning")
	}
	if restore := n.Status.status.Restore; restore != nil && restore.Hold == "UntilOpened" {
		steps = append(steps, c.hint("open", n.Metadata.Name))
	}
	return steps
}

func showStatus(w io.Writer, s *status) {
	if s.restoreStage() == "Restored" { // the nodes know nothing of the restore, so their advice misleads
		for i, v := range s.Validators {
			if v.State != stateUnreachable && v.State != api.StateStopped {
				s.Validators[i].Message = ""
			}
		}
	}
	parts := s.parts()
	referToRepetitions(s.shownMessages(parts))

	cli.Row(w, "network", s.Namespace+"/"+s.Name)
	cli.Row(w, "height", fmt.Sprintf("%d, from %s", s.Height, cmp.Or(s.LiveFrom, "the operator's last record ("+s.LiveError+")")))
	showFreshness(w, s)
	showBehind(w, s)
	showVersions(w, s)
	for _, k := range s.Conditions {
		if s.shows(k) {
			s.showCondition(w, k)
		}
	}
	if s.Restore != nil {
		cli.Row(w, "restore", s.Restore.Message)
	}
	if s.Saved != nil {
		showLastSave(w, s.Saved)
	}
	if s.Recovery != nil {
		showRecovery(w, s.Recovery)
	}
	cli.Row(w)
	cli.Row(w, "POD", "VALIDATOR", "STAKE", "SHARE", "VERSION", "STATE")
	for _, v := range s.Validators {
		cli.Row(w, v.Pod, cli.Short(v.Address), cmp.Or(v.Stake, "0")+" POS", cmp.Or(v.Share, "-"),
			cmp.Or(v.Version, "-"), s.stateOf(v))
	}
	if len(s.Owners) > 0 {
		cli.Row(w)
		cli.Row(w, "CLAIMED OWNER", "SHARE", "ONLINE")
	}
	for _, o := range s.Owners {
		cli.Row(w, cmp.Or(o.Name, "(unnamed)"), o.Share, fmt.Sprintf("%d of %d", o.Online, o.Validators))
	}
	if s.Outdated != "" {
		for i := range parts {
			parts[i].state = "was " + cmp.Or(parts[i].state, "unknown")
		}
	}
	showParts(w, parts)
	cli.Row(w)
	if len(s.Next) == 0 {
		cli.Row(w, "next", "no action needed")
	}
	cli.Rows(w, "next", s.Next...)
	cli.Rows(w, "advice", s.Advice...)
}

func showRecovery(w io.Writer, r *recoveryStatus) {
	progress := fmt.Sprintf("final in block %d", r.Height)
	if r.Pending {
		progress = fmt.Sprintf("pending: block %d is not final yet", r.Height)
	}
	cli.Rows(w, "recovery", r.Fingerprint, "  "+progress)
	cli.Rows(w, "waiting for", r.WaitingFor...)
}
