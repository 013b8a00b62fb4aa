package commands_test

import (
	"bytes"
	"context"
	"encoding/csv"
	"encoding/json"
	"fmt"
	"io"
	"maps"
	"math/big"
	"net/http"
	"slices"
	"strconv"
	"strings"
	"testing"
	"time"

	"github.com/xuri/excelize/v2"

	"github.com/posnet/posnet/client"
	"github.com/posnet/posnet/cmd/posnet/cli"
	"github.com/posnet/posnet/cmd/posnet/internal/commands"
	"github.com/posnet/posnet/hack/testing/pgtest"
	"github.com/posnet/posnet/hack/testing/require"
	"github.com/posnet/posnet/node/chain"
	"github.com/posnet/posnet/node/httpapi/api"
	"github.com/posnet/posnet/node/statement"
)

func TestEveryWayToReadAgreesWithTheLedger(t *testing.T) { // the export needs a variable: not in parallel
	c := newMixedChain(t, 1)
	c.expectEveryKind()
	want := c.ledgerBalances()

	for way, read := range map[string]func(*testing.T) balances{
		"the API's entries":       func(t *testing.T) balances { return c.sum(c.entriesOfAPI(t, "*")) },
		"each account's entries":  c.entriesByAccount,
		"Go's Entries":            func(t *testing.T) balances { return c.entriesOfGo(t, false) },
		"Go's FollowEntries":      func(t *testing.T) balances { return c.entriesOfGo(t, true) },
		"statements as tables":    c.statements("table", rowsOfTable),
		"statements as JSON":      c.statements("json", rowsOfJSON),
		"statements as CSV":       c.statements("csv", rowsOfCSV),
		"statements as workbooks": c.statements("xlsx", rowsOfWorkbook),
		"posnet follow":           c.followed,
		"posnet export":           c.exported,
	} {
		t.Run(way, func(t *testing.T) {
			got := read(t)
			for h, units := range want {
				if got[h] != units {
					t.Errorf("%s has %d of %s, and the ledger says %d", h.account, got[h], h.asset, units)
				}
			}
		})
	}
}

// expectEveryKind keeps the history from becoming an easy one.
func (c *mixedChain) expectEveryKind() {
	kinds := map[string]bool{}
	for height := uint64(1); height <= c.Tip(); height++ {
		block, err := c.BlockAt(c.t.Context(), height)
		require.NoError(c.t, err)
		for index := range block.Block.Txs {
			kinds[c.TxAt(height, index).Tx.Kind.String()] = true
		}
	}
	for _, e := range c.entriesOfAPI(c.t, "*") {
		kinds["entry "+e.Kind] = true
	}

	for kind := chain.TxTransfer; kind <= chain.TxTake; kind++ {
		if !kinds[kind.String()] {
			c.t.Errorf("the history has no %s", kind)
		}
	}
	for _, kind := range []string{"sent", "received", "taken", "staked", "fee", "earned", "returned", "forged"} {
		if !kinds["entry "+kind] {
			c.t.Errorf("the history has no entry of the kind %s", kind)
		}
	}
}

// sum adds entries to the balances of the genesis.
func (c *mixedChain) sum(entries []api.Entry) balances {
	all := maps.Clone(c.opening)
	for _, e := range entries {
		all[holding{e.Account, e.Asset}] += int64(e.Amount)
	}
	return all
}

// isLast reports whether an entry ends the chain: each block ends with the reward of its forger.
func (c *mixedChain) isLast(e api.Entry) bool {
	return e.Height == c.Tip() && e.Kind == api.EntryForged
}

func (c *mixedChain) entriesOfAPI(t *testing.T, accounts string) (entries []api.Entry) {
	for cursor, more := c.Start(), true; more; {
		response, err := http.Get(c.url + "/api/v1/entries?asset=*&limit=7&accounts=" + accounts + "&cursor=" + cursor)
		require.NoError(t, err)
		var page api.EntryPage
		require.NoError(t, json.NewDecoder(response.Body).Decode(&page))
		require.NoError(t, response.Body.Close())

		entries = append(entries, page.Entries...)
		cursor, more = page.Next, page.More
	}
	return entries
}

// entriesByAccount reads through the node's index of accounts.
func (c *mixedChain) entriesByAccount(t *testing.T) balances {
	var entries []api.Entry
	for _, account := range c.accounts {
		entries = append(entries, c.entriesOfAPI(t, account.String())...)
	}
	return c.sum(entries)
}

func (c *mixedChain) entriesOfGo(t *testing.T, follows bool) balances {
	net, err := client.Connect(t.Context(), c.url)
	require.NoError(t, err)
	defer net.Close()
	read := net.Entries
	if follows {
		read = net.FollowEntries
	}

	var entries []api.Entry
	query := api.EntryQuery{Accounts: c.accounts, Assets: []string{api.AllAssets}, Cursor: c.Start(), Limit: 7}
	for page, err := range read(t.Context(), query) {
		require.NoError(t, err)
		entries = append(entries, page.Entries...)
		if slices.ContainsFunc(page.Entries, c.isLast) {
			break
		}
	}
	return c.sum(entries)
}

// start runs a command that does not end by itself, until the test ends, and returns its standard output.
func (c *mixedChain) start(t *testing.T, args ...string) io.Reader {
	stdout, pipe := io.Pipe()
	cmd := commands.New()
	cmd.SetArgs(append(args, "--node", c.url))
	cmd.SetOut(pipe)
	cmd.SetErr(t.Output())

	ended := make(chan error, 1)
	go func() {
		ended <- cmd.ExecuteContext(t.Context())
		_ = pipe.Close() // it cannot fail
	}()
	t.Cleanup(func() {
		_, _ = io.Copy(io.Discard, stdout) // the command may be writing
		require.NoError(t, <-ended)
	})
	return stdout
}

func (c *mixedChain) followed(t *testing.T) balances {
	lines := json.NewDecoder(c.start(t, "follow", "--from", "1", "--asset", "*", "-o", "json"))
	var entries []api.Entry
	for {
		var e api.Entry
		require.NoError(t, lines.Decode(&e))
		entries = append(entries, e)
		if c.isLast(e) {
			return c.sum(entries)
		}
	}
}

func (c *mixedChain) exported(t *testing.T) balances {
	db := pgtest.NewDatabase(t)
	t.Setenv("POSNET_EXPORT_TO", db.URL())
	c.start(t, "export", "--genesis-hash", c.GenesisHash().String())

	ctx, cancel := context.WithTimeout(t.Context(), 3*time.Minute)
	defer cancel()
	require.NoError(t, cli.WaitFor(ctx, func() error {
		rows, err := db.Query(ctx, `SELECT height, complete FROM posnet.export`)
		if err == nil && !slices.Equal(rows, []string{fmt.Sprint(c.Tip(), "|t")}) {
			return fmt.Errorf("the export is at %q", rows)
		}
		return err
	}))

	all := balances{}
	for _, row := range db.Must(t, `SELECT account, asset, units FROM posnet.balances`) {
		cells := strings.Split(row, "|")
		account, err := chain.ParseAddress(cells[0])
		require.NoError(t, err)
		all[holding{account, cells[1]}], err = strconv.ParseInt(cells[2], 10, 64)
		require.NoError(t, err)
	}
	return all
}

// statementRows are the numbers of a statement, as it shows them.
type statementRows struct {
	opening, closing string
	amounts          []string
}

// statements returns a reader of the closing balances in one format, which checks that each statement adds up.
func (c *mixedChain) statements(format string, parse func(*testing.T, []byte) statementRows) func(*testing.T) balances {
	return func(t *testing.T) balances {
		all := balances{}
		for _, account := range c.accounts {
			for _, unit := range c.units {
				var file bytes.Buffer
				cmd := commands.New()
				cmd.SetArgs([]string{"query", "statement", account.String(), "--asset", unit.Asset, "-o", format, "--node", c.url})
				cmd.SetOut(&file)
				cmd.SetErr(io.Discard) // the period has not ended, which is a warning
				require.NoError(t, cmd.ExecuteContext(t.Context()))

				rows := parse(t, file.Bytes())
				sum, closing := baseUnits(t, rows.opening, unit.Decimals), baseUnits(t, rows.closing, unit.Decimals)
				for _, amount := range rows.amounts {
					sum += baseUnits(t, amount, unit.Decimals)
				}
				if sum != closing {
					t.Errorf("the statement of %s in %s adds up to %d, and closes with %d", account, unit.Asset, sum, closing)
				}
				all[holding{account, unit.Asset}] = closing
			}
		}
		return all
	}
}

func baseUnits(t *testing.T, number string, decimals int) int64 {
	t.Helper()
	units, ok := new(big.Rat).SetString(fmt.Sprint(number, "e", decimals))
	if !ok || !units.IsInt() {
		t.Fatalf("%q is no amount with %d decimals", number, decimals)
	}
	return units.Num().Int64()
}

func rowsOfTable(_ *testing.T, text []byte) (rows statementRows) {
	for line := range strings.Lines(string(text)) {
		switch cells := strings.Fields(line); {
		case strings.HasPrefix(line, "opening balance"):
			rows.opening = cells[2]
		case strings.HasPrefix(line, "closing balance"):
			rows.closing = cells[2]
		case len(cells) > 6 && cells[2] == "UTC": // date, time, zone, kind, counterparty, amount, balance
			rows.amounts = append(rows.amounts, cells[5])
		}
	}
	return rows
}

func rowsOfJSON(t *testing.T, text []byte) statementRows {
	var s statement.Statement
	require.NoError(t, json.Unmarshal(text, &s))
	rows := statementRows{opening: s.Format(s.Opening), closing: s.Format(s.Closing)}
	for _, month := range s.Months {
		for _, row := range month.Rows {
			rows.amounts = append(rows.amounts, s.Format(row.Amount))
		}
	}
	return rows
}

func rowsOfCSV(t *testing.T, file []byte) statementRows {
	cells, err := csv.NewReader(bytes.NewReader(file)).ReadAll()
	require.NoError(t, err)
	return rowsOfSheet(cells)
}

func rowsOfWorkbook(t *testing.T, file []byte) statementRows {
	book, err := excelize.OpenReader(bytes.NewReader(file))
	require.NoError(t, err)
	defer book.Close()
	cells, err := book.GetRows("Sheet1", excelize.Options{RawCellValue: true})
	require.NoError(t, err)
	return rowsOfSheet(cells)
}

// rowsOfSheet reads a sheet whose entries lie between the opening and the closing balance.
func rowsOfSheet(cells [][]string) statementRows {
	amount, balance, last := slices.Index(cells[0], "amount"), slices.Index(cells[0], "balance"), len(cells)-1
	rows := statementRows{opening: cells[1][balance], closing: cells[last][balance]}
	for _, row := range cells[2:last] {
		rows.amounts = append(rows.amounts, row[amount])
	}
	return rows
}
