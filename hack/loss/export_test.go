//go:build unix

package loss

import (
	"context"
	"errors"
	"fmt"
	"strconv"
	"strings"

	"github.com/posnet/posnet/hack/testing/pgtest"
)

// export is a 'posnet export' that runs through the loss, and its database.
type export struct {
	w        *world
	database *pgtest.Database
}

func startExport(w *world) *export {
	e := &export{w: w, database: pgtest.NewDatabase(w.t)}
	w.env = append(w.env, "POSNET_EXPORT_TO="+e.database.URL())
	w.startService("export", "export", "--genesis-hash", w.genesis)
	return e
}

func (e *export) String() string { return "export" }

func (e *export) held(ctx context.Context) ([]payment, error) {
	sound, err := e.database.Query(ctx, "SELECT 1 FROM posnet.export WHERE complete AND differences = 0")
	if len(sound) == 0 {
		return nil, errors.Join(errors.New("the books are incomplete, or differ from the balances"), err)
	}
	return e.read(ctx, "entries")
}

func (e *export) undone() []payment {
	lost, err := e.read(e.w.t.Context(), "lost_entries")
	must(e.w.t, err)
	return lost
}

func (e *export) read(ctx context.Context, view string) ([]payment, error) {
	rows, err := e.database.Query(ctx, fmt.Sprintf(
		"SELECT memo, transaction, height, units FROM posnet.%s WHERE account = '%s' AND kind = 'received'", view, e.w.payee))

	var payments []payment
	for _, row := range rows {
		fields := strings.Split(row, "|")
		height, _ := strconv.ParseUint(fields[2], 10, 64) // a 0 differs from the chain
		amount, _ := strconv.ParseUint(fields[3], 10, 64)
		payments = append(payments, payment{fields[0], fields[1], height, amount})
	}
	return payments, err
}
