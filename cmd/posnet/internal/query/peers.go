package query

import (
	"cmp"
	"fmt"
	"io"
	"slices"
	"time"

	"github.com/spf13/cobra"

	"github.com/posnet/posnet/cmd/posnet/cli"
	"github.com/posnet/posnet/node/chain"
	"github.com/posnet/posnet/node/httpapi/api"
	"github.com/posnet/posnet/node/httpapi/client"
)

const admissionHelp = `A private node also shows whether each peer is a member, a guest or a stranger, which nodes list each guest, and
the guests that each peer lists. A member or guest that is not private serves the chain to anyone.`

func queryPeers(r *cli.Remote) *cobra.Command {
	cmd := ask(r, "peers", "The connected peers of a node", "", (*client.Client).Peers, showPeers)
	cmd.Long = cmd.Short + ". A relayed connection runs through another peer.\n" + ownerHelp + "\n\n" + admissionHelp
	return cmd
}

func showPeers(w io.Writer, p *api.Peers) {
	row := table(w, 8, slices.ContainsFunc(p.Peers, func(x api.Peer) bool { return x.Owner != "" || x.Relayed }))
	row("PEER", "ADDRESS", "DIRECTION", "HEIGHT", "CONNECTED", "LATENCY", "VALIDATOR", "VERSION", "OWNER", "RELAYED")
	for _, x := range p.Peers {
		validator, _ := chain.ParseAddress(x.Validator) // zero if it is none
		connected := time.Since(x.ConnectedSince.Time).Round(time.Second)
		latency := fmt.Sprintf("%.1f ms", x.LatencyMs)
		row(x.PeerID, x.Address, x.Direction, x.Height, connected, latency,
			cli.Short(validator), cmp.Or(x.Version, "-"), cmp.Or(x.Owner, "-"), yes(x.Relayed))
	}

	if slices.ContainsFunc(p.Peers, func(x api.Peer) bool { return x.Admission != "" }) {
		fmt.Fprintln(w)
		showAdmissions(w, p.Peers)
	}
}

// showAdmissions writes a row for each peer, and more rows for a peer with several hosts or guests.
func showAdmissions(w io.Writer, peers []api.Peer) {
	cli.Row(w, "PEER", "ADMISSION", "PRIVATE", "GUEST OF", "LISTS")
	for _, p := range peers {
		hosts, guests := listOrDash(p.GuestOf), listOrDash(p.Guests)
		cli.Row(w, p.PeerID, p.Admission, privacyOf(&p), hosts[0], guests[0])
		for i := 1; i < max(len(hosts), len(guests)); i++ {
			cli.Row(w, "", "", "", cellAt(hosts, i), cellAt(guests, i))
		}
	}
}

func listOrDash(list *[]string) []string {
	if list == nil || len(*list) == 0 {
		return []string{"-"}
	}
	return *list
}

func cellAt(list []string, i int) string {
	if i >= len(list) {
		return ""
	}
	return list[i]
}

func privacyOf(p *api.Peer) string {
	switch {
	case p.Private:
		return "yes"
	case p.NotPrivate:
		return "NO"
	}
	return "-" // it is a stranger, or has just connected
}

// showPrivacy writes the row of the status that only a private node has.
func showPrivacy(w io.Writer, p *api.Privacy) {
	if p == nil {
		return
	}
	cli.Row(w, "private", fmt.Sprintf("yes, connected to %s, %s and %s",
		cli.Plural(p.Members, "member"), cli.Plural(p.Guests, "guest"), cli.Plural(p.Strangers, "stranger")))
}
