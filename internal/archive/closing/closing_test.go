package closing

import (
	"bytes"
	"context"
	"encoding/csv"
	"errors"
	"io"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/posnet/posnet/hack/testing/golden"
	"github.com/posnet/posnet/hack/testing/httpapitest"
	"github.com/posnet/posnet/hack/testing/require"
	"github.com/posnet/posnet/node/chain"
	"github.com/posnet/posnet/node/staking"
	"github.com/posnet/posnet/node/statement"
	"github.com/posnet/posnet/node/store"
)

var must = require.NoError

func viewOf(t *testing.T, solo *httpapitest.Solo) *store.View {
	view, err := solo.Store().View()
	must(t, err)
	t.Cleanup(view.Close)
	return view
}

func listOf(t *testing.T, solo *httpapitest.Solo) (text string, rows [][]string) {
	var out bytes.Buffer
	must(t, WriteCSV(t.Context(), &out, viewOf(t, solo), statement.Period{}))
	text = out.String()
	rows, err := csv.NewReader(&out).ReadAll()
	must(t, err)
	return text, rows
}

// cellsOf returns the balance and the stake in the only row of an account's POS.
func cellsOf(t *testing.T, rows [][]string, account chain.Address) string {
	t.Helper()
	rows = slices.DeleteFunc(slices.Clone(rows), func(r []string) bool { return r[3] != account.String() || r[4] != "POS" })
	if len(rows) != 1 {
		t.Fatalf("%s has the rows %v", account, rows)
	}
	return strings.Join(rows[0][5:9], " ")
}

func TestTheListHasEachClosingBalanceOfAStatementAndTheTotals(t *testing.T) {
	t.Parallel()
	solo := httpapitest.New(t)
	solo.Trade()
	text, rows := listOf(t, solo)
	if !strings.HasPrefix(text, "\ufeff") || strings.Count(text, "\r\n") != len(rows) {
		t.Errorf("a spreadsheet needs a byte-order mark and CRLF: %q", text)
	}
	golden.Check(t, "testdata/market.golden", strings.NewReplacer("\ufeff", "", "\r", "").Replace(text))

	genesis, err := chain.ParseGenesis(solo.Genesis())
	must(t, err)
	reader := statement.Reader{Node: solo, Genesis: genesis}
	for _, r := range rows[1:] {
		if r[3] == "" {
			continue
		}
		var account chain.Address
		must(t, account.UnmarshalText([]byte(r[3])))
		s, err := reader.Read(t.Context(), account, r[4], statement.Period{})
		must(t, err)
		if closing := s.Format(s.Closing); closing != r[5] {
			t.Errorf("the statement closes with %s, and the list has %v", closing, r)
		}
	}
}

func TestAStakerOfTheGenesisWithoutAnAccountIsListedOnce(t *testing.T) {
	t.Parallel()
	for _, version := range []int{1, 2} {
		staker := chain.Address(httpapitest.Key(30).Public())
		solo := httpapitest.New(t, func(g *chain.Genesis) {
			g.Params.Staking.MinStake = 3 * chain.UnitsPerPOS
			if version == 1 {
				g.Params.Staking = chain.StakingParams{}
			}
			for _, v := range g.Validators {
				g.Bonds = append(g.Bonds, chain.GenesisBond{Staker: staker, Validator: v.Address, Amount: chain.UnitsPerPOS})
			}
		})

		_, rows := listOf(t, solo)
		if got := cellsOf(t, rows, staker); got != "0 2 0 0" {
			t.Errorf("version %d: got %s", version, got)
		}
	}
}

func TestAllUnbondingStakeOfAnAccountCounts(t *testing.T) {
	t.Parallel()
	const entries = staking.MaxLeaving + 1
	solo := httpapitest.New(t, func(g *chain.Genesis) { g.Params.MinFee = 0 })
	validator := chain.Address(solo.Validator.Public())

	txs := [][]byte{solo.Sign(solo.Faucet, chain.Tx{Kind: chain.TxStake, To: validator, Amount: 2000 * 1000, Nonce: 1})}
	for i := range uint64(entries) {
		lower := chain.Tx{Kind: chain.TxAdjust, To: validator, Nonce: i + 2, ValidUntil: 100}
		lower.Payload = chain.TargetPayload((1999 - i) * 1000)
		txs = append(txs, solo.Sign(solo.Faucet, lower))
	}
	solo.ForgeWith(txs)

	_, rows := listOf(t, solo)
	if got := cellsOf(t, rows, solo.Faucet.Public()); got != "998 0.999 1.001 0" {
		t.Errorf("got %s", got)
	}
}

func TestTheRowsAreDatedWithTheLastSecondOfThePeriod(t *testing.T) {
	t.Parallel()
	zone, err := statement.ParseZone("Europe/Berlin")
	must(t, err)
	period := statement.Period{Until: time.Date(2027, 1, 1, 0, 0, 0, 0, zone), Zone: zone}

	var out strings.Builder
	must(t, WriteCSV(t.Context(), &out, viewOf(t, httpapitest.New(t)), period))
	if !strings.Contains(out.String(), "time (Europe/Berlin),") || !strings.Contains(out.String(), "\n2026-12-31 23:59:59,0,") {
		t.Errorf("got %s", &out)
	}
}

func TestAnInterruptedListIsAnError(t *testing.T) {
	t.Parallel()
	ctx, cancel := context.WithCancel(t.Context())
	cancel()
	if err := WriteCSV(ctx, io.Discard, viewOf(t, httpapitest.New(t)), statement.Period{}); !errors.Is(err, context.Canceled) {
		t.Errorf("got %v", err)
	}
}
