package txcmd

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"os"
	"slices"
	"strconv"
	"strings"

	"github.com/spf13/cobra"

	"github.com/posnet/posnet/cmd/posnet/cli"
	"github.com/posnet/posnet/cmd/posnet/internal/cosign"
	"github.com/posnet/posnet/internal/desk/deskapi"
	"github.com/posnet/posnet/internal/pay/addressbook"
	requests "github.com/posnet/posnet/internal/pay/request"
	"github.com/posnet/posnet/node/chain"
)

// deskAt returns the client of a desk that the user has named, with the token.
func deskAt(url string) (*deskapi.Client, error) {
	token := strings.TrimSpace(os.Getenv("POSNET_DESK_TOKEN"))
	if token == "" {
		return nil, errors.New("a desk needs a token: set POSNET_DESK_TOKEN")
	}
	return deskapi.NewClient(url, token)
}

// knownDesks returns the URLs in POSNET_DESKS, and that of --desk.
func (s *txFlags) knownDesks() []string {
	return strings.Fields(s.desk + " " + strings.ReplaceAll(os.Getenv("POSNET_DESKS"), ",", " "))
}

// deskOfLink returns the desk and the ID of a link. Anyone can send a link, so the desk must be known.
func (s *txFlags) deskOfLink(link string) (*deskapi.Client, chain.Hash, error) {
	url, id, err := deskapi.SplitLink(link)
	if err != nil {
		return nil, id, err
	}

	for _, written := range s.knownDesks() {
		known, err := deskapi.BaseURL(written)
		if err != nil {
			return nil, id, fmt.Errorf("POSNET_DESKS: %w", err)
		}
		if known == url {
			desk, err := deskAt(url)
			return desk, id, err
		}
	}
	return nil, id, fmt.Errorf("the link is not followed, because it would send your token to %s. If that is your "+
		"company's desk, name it with --desk or list it in POSNET_DESKS", url)
}

// deskLimit returns the context for a call of a desk before the command has a session.
func (s *txFlags) deskLimit(cmd *cobra.Command) (context.Context, context.CancelFunc) {
	return context.WithTimeoutCause(cmd.Context(), s.Timeout, fmt.Errorf("no answer within --timeout %s", s.Timeout))
}

func waitingCommand(s *txFlags) *cobra.Command {
	cmd := &cobra.Command{
		Use:   "waiting",
		Short: "List the pending requests at a desk",
		Long: `List the open requests of the desk that --desk names, or of the only one in POSNET_DESKS. The token is POSNET_DESK_TOKEN.
The list is what the desk says: 'posnet tx show LINK' checks a request on this machine.

Requests that the chain has lost come first. The desk sends one again only when a person asks, as on its page.`,
		Example: "  posnet tx waiting --desk https://desk.example.com",
		Args:    cobra.NoArgs,
		RunE:    func(cmd *cobra.Command, _ []string) error { return listWaiting(cmd, s) },
	}
	s.declare(cmd, flagUse{uses: []string{"desk"}})
	cmd.Flag("desk").Usage = "`URL` of the desk"
	return cmd
}

func listWaiting(cmd *cobra.Command, s *txFlags) error {
	known := s.knownDesks()
	if s.desk == "" && len(known) != 1 {
		return errors.New("name the desk with --desk URL")
	}
	desk, err := deskAt(known[0])
	if err != nil {
		return err
	}
	book, err := cli.AddressBook(cmd)
	if err != nil {
		return err
	}

	ctx, cancel := s.deskLimit(cmd)
	defer cancel()
	list, err := desk.List(ctx)
	if err != nil {
		return err
	}
	return cli.Render(cmd.OutOrStdout(), s.Output, list, func(w io.Writer, list *deskapi.List) { showWaiting(w, list, book) })
}

func showWaiting(w io.Writer, list *deskapi.List, book *addressbook.Book) {
	showLost(w, list)
	waiting := slices.DeleteFunc(slices.Clone(list.Requests), func(item deskapi.Item) bool { return item.Lost != nil })
	if len(waiting) == 0 {
		if len(list.Lost) == 0 && list.Unchecked == 0 {
			cli.Row(w, "no request waits")
		}
		return
	}

	if len(list.Lost) > 0 {
		cli.Row(w, "")
	}
	cli.Row(w, "NAME", "PAID ROWS", "STATUS", "WAITS FOR", "VALID UNTIL", "LINK")
	for _, item := range waiting {
		status := item.Status
		if item.Refusal != "" {
			status += ", but refused"
		}

		var missing []string
		for _, m := range item.Missing {
			missing = append(missing, fmt.Sprintf("%d for %s", m.More, book.Beside(cli.Short(m.Account), m.Account)))
		}
		waitsFor := cmp.Or(strings.Join(missing, ", "), "-")
		cli.Row(w, nameOfItem(item), paidRowsOfItem(item), status, waitsFor, chain.FormatUntil(item.ValidUntil), item.Link)
	}
}

// showLost prints the requests that the chain has lost, in the desk's order.
func showLost(w io.Writer, list *deskapi.List) {
	if list.Unchecked > 0 {
		cli.Row(w, fmt.Sprintf("the chain has lost blocks; requests that the desk has yet to check: %d", list.Unchecked))
	}
	if len(list.Lost) == 0 {
		return
	}

	cli.Row(w, "LOST", "PAID ROWS", "FIRST LOST HEIGHT", "WHAT TO DO", "LINK")
	for _, item := range list.Lost {
		loss := cmp.Or(item.Lost, &deskapi.Loss{}) // the desk is not trusted
		height := "unknown"
		if loss.FirstHeight > 0 {
			height = strconv.FormatUint(loss.FirstHeight, 10)
		}
		cli.Row(w, nameOfItem(item), paidRowsOfItem(item), height, adviceForLostItem(item, *loss), item.Link)
	}
}

func adviceForLostItem(item deskapi.Item, loss deskapi.Loss) string {
	switch {
	case loss.Cancelled && requests.IsOpen(item.Status):
		return "cancel it again"
	case loss.Cancelled:
		return "dismiss it"
	case item.Status == requests.Complete && loss.Urgent:
		return "send it again first"
	case item.Status == requests.Complete:
		return "send it again, or dismiss it"
	case item.Status == requests.Incomplete:
		return "approve it, and send it again"
	case item.Status == requests.Expired:
		return "expired: propose it again under this name"
	}
	return item.Status + ": see its page"
}

func nameOfItem(item deskapi.Item) string {
	if item.Cancellation {
		return cmp.Or(item.Name, "-") + " (cancellation)"
	}
	return cmp.Or(item.Name, "-")
}

func paidRowsOfItem(item deskapi.Item) string {
	if item.Rows == 0 {
		return "-"
	}
	return fmt.Sprintf("%d of %d", item.PaidRows, item.Rows)
}

func rejectCommand(s *txFlags) *cobra.Command {
	var reason string
	cmd := &cobra.Command{
		Use:   "reject LINK",
		Short: "Reject a request at a desk before it has all approvals",
		Long: `Close a request that lacks approvals at its desk, which frees its name for a corrected one. It needs no key.
It also dismisses a request that the chain has lost.

It revokes no signature: a copy of the request can still be completed and sent. 'posnet tx cancel LINK' prevents that, and
also stops a request that is complete.`,
		Example: "  posnet tx reject https://desk.example.com/requests/5f1c… --desk https://desk.example.com",
		Args:    cobra.ExactArgs(1),
		RunE:    func(cmd *cobra.Command, args []string) error { return reject(cmd, s, args[0], reason) },
	}
	cmd.Flags().StringVar(&reason, "reason", "", "`text` that says why, for the desk's record")
	return followsLinks(s.declare(cmd, flagUse{uses: []string{"desk"}}))
}

func reject(cmd *cobra.Command, s *txFlags, link, reason string) error {
	desk, id, err := s.deskOfLink(link)
	if err != nil {
		return err
	}

	ctx, cancel := s.deskLimit(cmd)
	defer cancel()
	item, err := desk.Reject(ctx, id, reason)
	if err != nil {
		return err
	}
	return cli.Render(cmd.OutOrStdout(), s.Output, item, func(w io.Writer, item *deskapi.Item) {
		cli.Row(w, "name", item.Name)
		cli.Row(w, "status", item.Status)
		if item.PaidRows > 0 {
			cli.Row(w, "paid", fmt.Sprintf("%d of %d rows", item.PaidRows, item.Rows))
		}
		cli.Row(w, "note", cosign.RejectionNote)
		cli.Row(w, "link", item.Link)
	})
}

// followsLinks describes --desk for a command that uses it only to trust a link.
func followsLinks(cmd *cobra.Command) *cobra.Command {
	cmd.Flag("desk").Usage = "`URL` of the desk whose link may get POSNET_DESK_TOKEN, besides those in POSNET_DESKS"
	return cmd
}
