package plugin

import (
	"errors"
	"time"

	"github.com/spf13/cobra"

	"github.com/posnet/posnet/cmd/posnet/cli"
	"github.com/posnet/posnet/cmd/posnet/internal/recoverycmd"
	"github.com/posnet/posnet/node/chain"
	"github.com/posnet/posnet/node/recovery"
)

// planner is one run of kubectl posnet recovery plan.
type planner struct {
	cluster *cluster

	flags    *recoverycmd.PlanFlags
	adopt    bool
	giveUpTo uint64        // the highest stored block that --adopt may give up
	wait     time.Duration // for the chain after --adopt

	// These are read once, at the start.
	network *network
	state   *recoveryState
	reports []*recovery.Report // of the pods
	own     []chain.Address    // see [cluster.ownValidators]; only for --replace-all and --adopt
}

func newPlan(c *cluster) *cobra.Command {
	p := &planner{cluster: c}
	cmd := &cobra.Command{
		Use: "plan [NETWORK]", Short: "Create a recovery record, and store it in a file and a ConfigMap",
		Long: `Ask every pod where the chain has halted, and make a recovery record. Write it to a file for the other owners,
and to a ConfigMap. No node adopts the record until you run the kubectl patch that this command prints.

The command also asks the archive of spec.backup. If the plan would give up blocks that are stored there, it names them,
and says how to keep them.

A sole owner can add --adopt. The command then sets spec.recovery, which cannot be undone, and waits until the network is
Ready. After an interruption, repeat it.`,
		Example: `  kubectl posnet recovery plan trade --drop ADDRESS --reason "initech has closed"
  kubectl posnet recovery plan web --accept-loss --replace-all --skip 61000 --adopt`,
		Args: cobra.MaximumNArgs(1),
		RunE: p.run,
	}
	p.flags = recoverycmd.AddPlanFlags(cmd, "the pods")

	f := cmd.Flags()
	f.BoolVar(&p.adopt, "adopt", false, "if you are the only owner: adopt the record, and wait until the network is Ready")
	f.Uint64Var(&p.giveUpTo, "give-up-to", 0, "with --adopt: give up the blocks that only the backup has, up to this `height`")
	f.DurationVar(&p.wait, "wait", 30*time.Minute, "with --adopt: how long to wait at most")
	return cmd
}

func (p *planner) run(cmd *cobra.Command, args []string) error {
	if !p.adopt && (cmd.Flags().Changed("give-up-to") || cmd.Flags().Changed("wait")) {
		return errors.New("--give-up-to and --wait need --adopt")
	}
	if err := p.observe(cmd, args); err != nil {
		return err
	}
	if p.adopt {
		begun, err := p.begunAdoption(cmd.Context())
		if err != nil {
			return err
		}
		if begun != nil {
			return p.resume(cmd, begun)
		}
	}

	p.showDates(cmd)
	proposal, err := p.propose(cmd)
	if err != nil {
		return err
	}
	if p.adopt {
		if err := p.checkAdoption(proposal); err != nil {
			return err
		}
	}

	if err := proposal.Write(cmd); err != nil {
		return err
	}
	name, err := p.cluster.present(cmd, p.network, proposal.List, proposal.Show)
	if err != nil {
		return err
	}
	if p.adopt {
		return p.adoptRecord(cmd, name, proposal)
	}

	if !p.state.Status.Restore.Rehearsal {
		_ = cli.Printf(cmd.ErrOrStderr(), "keep %s outside the cluster, and send it to every other owner, "+
			"who runs kubectl posnet recovery import", proposal.File)
	}
	if err := p.cluster.offer(cmd, p.network, name, proposal.List); err != nil {
		return err
	}
	proposal.Remind(cmd)
	return nil
}

// observe reads the network, and asks its pods.
func (p *planner) observe(cmd *cobra.Command, args []string) (err error) {
	p.network, err = p.cluster.findWhole(cmd.Context(), args)
	if err != nil {
		return err
	}
	p.state, err = p.cluster.readRecoveryState(cmd.Context(), p.network)
	if err != nil {
		return err
	}
	p.reports, err = p.cluster.collectReports(cmd, p.network)
	if err != nil {
		return err
	}

	if p.adopt || p.flags.ReplacesAll() {
		p.own = ownValidators(p.network, p.reports)
	}
	return nil
}

func (p *planner) propose(cmd *cobra.Command) (_ *recoverycmd.Proposal, err error) {
	facts := recoverycmd.Facts{Rehearsal: p.state.Status.Restore.Rehearsal, Adopts: p.adopt}
	facts.Reports, err = p.flags.AddReportFiles(p.reports)
	if err != nil {
		return nil, err
	}

	if p.flags.ReplacesAll() {
		heirs, err := p.cluster.heirs(cmd, p.network)
		if err != nil {
			return nil, err
		}
		facts.Succession = recoverycmd.Succession{Heirs: heirs, Own: p.own, SoleOwner: !p.network.isShared()}
	}

	facts.Backup = p.askBackup(cmd.Context())
	return p.flags.Plan(cmd, facts)
}
