package query

import (
	"cmp"
	"context"
	"fmt"
	"io"
	"slices"

	"github.com/spf13/cobra"

	"github.com/posnet/posnet/cmd/posnet/cli"
	"github.com/posnet/posnet/node/httpapi/api"
	"github.com/posnet/posnet/node/httpapi/client"
)

const (
	// unnamed stands for the validators that claim no owner.
	unnamed = "(unnamed)"

	ownerHelp = "An owner is the name that a node claims with --owner. The chain does not check it."
)

func queryValidators(r *cli.Remote) *cobra.Command {
	var height uint64
	cmd := ask(r, "validators", "The validators and their stake", " --height 3",
		func(c *client.Client, ctx context.Context) (*api.Validators, error) { return c.Validators(ctx, height) }, showValidators)
	cmd.Long = "The validators and their stake, and the share of each owner.\n" + ownerHelp
	cmd.Flags().Uint64Var(&height, "height", 0, "the set of this `height` (default: the one being decided)")
	return cmd
}

func showValidators(w io.Writer, v *api.Validators) {
	cli.Row(w, fmt.Sprintf("height %d, %s at stake", v.Height, cli.POS(v.TotalStake)))
	row := table(w, 8, slices.ContainsFunc(v.Validators, func(x api.Validator) bool { return x.Owner != "" }))
	row("VALIDATOR", "STAKE", "SHARE", "BONDED", "FORGED", "ONLINE", "JAILED", "MISSED", "OWNER")
	for _, x := range v.Validators {
		row(x.Address, cli.POS(x.Stake), x.Share+" %", cli.POS(x.Bonded), x.Forged, online(&x), yes(x.Jailed), x.Missed, cmp.Or(x.Owner, "-"))
	}
	if len(v.Owners) > 0 {
		cli.Row(w)
		cli.Row(w, "OWNER", "STAKE", "SHARE", "ONLINE")
	}
	for _, o := range v.Owners {
		cli.Row(w, cmp.Or(o.Name, unnamed), cli.POS(o.Stake), o.Share+" %", fmt.Sprintf("%d of %d", o.Online, o.Validators))
	}
	for _, x := range v.Validators {
		if x.Note != "" {
			cli.Row(w)
			cli.Row(w, x.Address.String()+": "+x.Note)
		}
	}
}

// online is the column ONLINE.
func online(v *api.Validator) string {
	if v.Trailing {
		return "behind"
	}
	return yes(v.Online)
}

// showOffline names the owners that have validators offline or behind, if the chain has owners. A status does not say
// whose validators are the ones behind.
func showOffline(w io.Writer, s *api.Status) {
	var offline []string
	for _, o := range s.Owners {
		if o.Online < o.Validators {
			offline = append(offline, fmt.Sprintf("%s: %d of %s", cmp.Or(o.Name, unnamed), o.Validators-o.Online, cli.Plural(o.Validators, "validator")))
		}
	}
	if len(s.Owners) > 0 && len(offline) == 0 {
		offline = []string{"none"}
	}

	label := "owners offline"
	if s.TrailingStake > 0 {
		label += " or behind"
	}
	cli.Rows(w, label, offline...)
}

// table returns a function that writes a row: only its first columns, unless wide is set.
func table(w io.Writer, columns int, wide bool) func(cells ...any) {
	return func(cells ...any) {
		if !wide {
			cells = cells[:columns]
		}
		cli.Row(w, cells...)
	}
}
