package main

import (
	"context"
	"fmt"
	"slices"
	"strconv"
	"testing"
	"time"

	"github.com/posnet/posnet/hack/testing/pgtest"
	"github.com/posnet/posnet/hack/testing/process"
	"github.com/posnet/posnet/hack/testing/require"
)

func TestProcessExportAndStatementOfAnOldPeriodComeFromTheBackup(t *testing.T) {
	t.Parallel()
	require.Long(t, "needs a long chain")
	o := newOwners(t, 1)
	db := pgtest.New(t)
	original := o.Nodes[0]
	o.set("HASH", o.hash.String())
	o.set("EUR", o.run(`posnet tx issue EURB --key-file faucet.pem --wait -o json 2>/dev/null | jq -r .asset`))
	o.set("VALIDATOR", o.report(original).Address.String())
	const backUp = `mkdir -p backup; posnet archive write $PWD/backup --genesis-hash $HASH --once`
	o.run(`posnet tx stake $VALIDATOR 100 --key-file faucet.pem --wait
posnet tx transfer $PAYEE 3 --asset $EUR --key-file faucet.pem --wait
` + backUp)

	// The period begins right after the snapshot, so the restored node has no entries of an earlier block.
	snapshot, err := strconv.ParseUint(o.run(`ls backup/*/bases/* | cut -d- -f1`), 10, 64)
	if err != nil {
		t.Fatal(err)
	}
	since := o.timeAfter(original, snapshot)
	o.run(`posnet tx transfer $PAYEE 7 --asset $EUR --key-file faucet.pem --wait
posnet tx unstake $VALIDATOR 10 --key-file faucet.pem --wait`)
	until := o.timeAfter(original, o.payMany(3))
	o.payMany(3)
	period := fmt.Sprintf(" --since %s --until %s", since, until)

	restored := o.Add("restored")
	o.run(backUp+"\nposnet archive restore $PWD/backup --genesis-hash $HASH --data-dir restored"+period, "the snapshot of block")
	o.Start(restored)
	end := o.report(restored).Height

	for _, query := range []string{
		`posnet query statement faucet.pem` + period,
		`posnet query statement faucet.pem -o csv` + period,
		`posnet query statement faucet.pem -o json` + period + ` | jq 'del(.height)'`,
		`posnet query statement $PAYEE --asset $EUR` + period,
	} {
		const script = "export POSNET_NODE=%s; { %s; } 2>&1 | grep -v hint" // hints are about the newest balances
		want := o.run(fmt.Sprintf(script, original.URL(), query))
		if got := o.run(fmt.Sprintf(script, restored.URL(), query)); got != want {
			t.Errorf("%s shows\n%s\nwant\n%s", query, got, want)
		}
	}

	o.export(db, "original").await(patience, fmt.Sprint("complete AND height >= ", end))
	o.set("POSNET_EXPORT_TO", db.URL())
	o.background(fmt.Sprintf("posnet export --genesis-hash $HASH --schema restored --from %d --node %s", snapshot+1, restored.URL()), "export.log")
	o.awaitText("export.log", "the books match the chain in their balances")
	rows := func(schema string) []string {
		const query = `SELECT * FROM %s.entries WHERE time >= '%s' AND time < '%s' ORDER BY id`
		return db.Must(t, fmt.Sprintf(query, schema, since, until))
	}
	if got, want := rows("restored"), rows("original"); len(want) == 0 || !slices.Equal(got, want) {
		t.Errorf("the export has\n%q\nwant\n%q", got, want)
	}

	o.above(original, end+2, patience)
	status, err := restored.Client.Status(t.Context())
	if err != nil || status.Height != end || status.Peers > 0 {
		t.Errorf("the restored node reports %+v (%v), want height %d without peers", status, err, end)
	}
}

// timeAfter returns the millisecond after a block.
func (o *owners) timeAfter(p *process.Node, height uint64) (text string) {
	o.t.Helper()
	o.Until(patience, fmt.Sprint(p.Name, " has block ", height), func(ctx context.Context) error {
		block, err := p.Client.Block(ctx, strconv.FormatUint(height, 10))
		if err == nil {
			text = block.Time.Add(time.Millisecond).Format(time.RFC3339Nano)
		}
		return err
	})
	return text
}
