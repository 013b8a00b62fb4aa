//go:build unix

package loss

import (
	"strings"

	"github.com/posnet/posnet/hack/testing/process"
	"github.com/posnet/posnet/hack/testing/require"
)

// payer is a person or an application with an account, and the program with which it pays.
type payer interface {
	// steps returns one function for each of its kinds of order. Each makes a new one final, and tells the oracle.
	steps() []func()
	beforeLoss()
	afterLoss()

	// status is the program's word for what has become of an order.
	status(o *order) string
	// listLost returns the orders that the program names as lost.
	listLost() []*order
	repeatLost(lost []*order)
	// repeatAll asks for each name again, and to pay those that are cancelled. That must change nothing.
	repeatAll()
}

var libraries = []string{"go", "typescript", "python"}

func newPayers(w *world) []payer {
	payers := []payer{newClerk(w), newScript(w), newDesk(w)}
	for _, name := range libraries {
		driver, err := process.CommandIn(w.t.Context(), "POSNET_CONFORMANCE_"+strings.ToUpper(name))
		require.NoError(w.t, err)
		if len(driver) == 0 {
			w.t.Logf("the %s library is left out: it has no driver", name)
			continue
		}
		payers = append(payers, newLibrary(w, w.accounts[name], driver))
	}
	return payers
}
