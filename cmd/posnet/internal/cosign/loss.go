package cosign

import (
	"fmt"
	"io"

	"github.com/posnet/posnet/cmd/posnet/cli"
	"github.com/posnet/posnet/internal/pay/payer"
)

// cancelAgain is the next step for a payment whose cancellation is lost.
const cancelAgain = "repeat 'posnet tx cancel': until then, anyone who has the signed payment can send it"

// showLoss says what a recovery has undone under the name of a file or request. lost may be nil.
func showLoss(w io.Writer, lost *payer.LossReport) {
	if lost == nil {
		return
	}

	text := "a recovery has undone or interrupted it"
	if lost.Cancellation {
		text = "a recovery has undone the cancellation"
	}
	if lost.FirstLostHeight > 0 {
		text += fmt.Sprintf("; the first lost height is %d", lost.FirstLostHeight)
	}
	cli.Row(w, "lost", text)
}
