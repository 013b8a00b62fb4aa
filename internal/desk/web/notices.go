package web

import (
	"context"
	"net/http"
	"time"

	"github.com/posnet/posnet/internal/pay/addressbook"
	"github.com/posnet/posnet/node/explorer"
	"github.com/posnet/posnet/node/httpapi/api"
)

// noticesTimeout is how long a page waits for the state of its node.
const noticesTimeout = 3 * time.Second

// noNode is the notice of a desk whose nodes do not answer.
var noNode = []explorer.Notice{{
	Headline: "No node answers the desk.", Text: "It cannot show or change requests meanwhile. Tell its administrator.", Outdates: true,
}}

// notices returns what every page says at its top about the desk's node and the chain.
func (s *site) notices(ctx context.Context, book *addressbook.Book) []explorer.Notice {
	ctx, cancel := context.WithTimeout(ctx, noticesTimeout)
	defer cancel()
	nodes := s.desk.Nodes().TryingOnce()
	nodes.Retrying = nil
	status, err := nodes.Status(ctx)
	if err != nil {
		return noNode
	}

	return explorer.NoticesOf(status, func() []api.Validator {
		if all, err := nodes.Validators(ctx, 0); err == nil {
			return all.Validators
		}
		return nil
	}, book.Name)
}

// showNotices answers the explorer's script notices.js with the top of a page.
func (s *site) showNotices(w http.ResponseWriter, r *http.Request) error {
	return s.page(r, "", nil).writePart(w, "error", "notices")
}
