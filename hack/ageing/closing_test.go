//go:build unix

package ageing

import (
	"encoding/json"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/posnet/posnet/node/chain"
	"github.com/posnet/posnet/node/httpapi/api"
	"github.com/posnet/posnet/node/ledger/reference"
)

const euroDecimals = 2

// closing is the end of a year.
type closing struct {
	instant string   // just after its last block
	height  uint64   // of that block
	want    []string // the rows of the list by the reference ledger, from the kind on

	list string // as the program has made it
	err  error  // why it has made none
}

// closeBooks ends the year, and pays in the first block of the next. It compares the statements of an account.
func (w *world) closeBooks(a *account) closing {
	c := closing{
		instant: time.UnixMilli(int64(w.reference.Time) + 1).UTC().Format(time.RFC3339Nano),
		height:  w.reference.Height, want: w.referenceRows(),
	}
	lastBlock := time.UnixMilli(int64(w.reference.Time)).UTC().Format(time.RFC3339Nano) // the node may lack the blocks before it
	balances := map[string]uint64{
		api.AssetPOS:    w.posOf(a.address).balance,
		w.euro.String(): w.reference.Holdings[reference.Holder{Account: a.address, Asset: w.euro.ID}].Amount.Uint64(),
	}
	w.send(w.issuer, "transfer", a.address.String(), "500", "--asset", w.euro.String())

	for asset, want := range balances {
		out, err := w.ask(w.node, "query", "statement", a.address.String(), "--asset", asset,
			"--since", lastBlock, "--until", c.instant, "-o", "json")
		must(w.t, err)
		var statement struct{ Closing api.SignedUnits }
		must(w.t, json.Unmarshal([]byte(out), &statement))
		if statement.Closing != api.SignedUnits(want) {
			w.t.Errorf("the statement of %s closes with %d after block %d, want %d", asset, statement.Closing, c.height, want)
		}
	}

	w.backUp()
	c.list, c.err = w.listBalances(c.instant, w.backupKeys[len(w.backupKeys)-1:], "--since", "latest")
	return c
}

func (w *world) listBalances(before string, keys []string, flags ...string) (string, error) {
	args := []string{"archive", "balances", w.path("archive"), "--genesis-hash", w.genesis, "--before", before}
	for _, key := range keys {
		args = append(args, "--identity", key)
	}
	return w.run(append(args, flags...)...)
}

// compare takes the results of [world.listBalances].
func (c *closing) compare(list string, err error) error {
	if err != nil {
		return err
	}

	var got []string
	for _, line := range strings.Split(strings.TrimSpace(list), "\r\n")[1:] {
		_, row, _ := strings.Cut(line, fmt.Sprintf(",%d,", c.height))
		got = append(got, row)
	}
	slices.Sort(got)
	if !slices.Equal(got, c.want) {
		return fmt.Errorf("the list is\n%s\nand after block %d the reference ledger has\n%s", list, c.height, strings.Join(c.want, "\n"))
	}
	return nil
}

// posAmounts are in base units.
type posAmounts struct{ balance, bonded, unbonding, earned uint64 }

func formatPOS(units uint64) string { return chain.FormatAmount(units, chain.POSDecimals) }

func (p posAmounts) cells() string {
	return strings.Join([]string{formatPOS(p.balance), formatPOS(p.bonded), formatPOS(p.unbonding), formatPOS(p.earned)}, ",")
}

// posOf returns what an account has by the reference ledger.
func (w *world) posOf(address chain.Address) (p posAmounts) {
	if a := w.reference.Accounts[address]; a != nil {
		p.balance = a.Balance.Uint64()
	}
	two64 := reference.N(1 << 32).Times(reference.N(1 << 32))
	for name, bond := range w.reference.Bonds {
		if name.Staker == address {
			p.bonded += w.reference.BondValue(address, name.Validator).Uint64()
			p.earned += bond.Shares.Times(w.reference.Validators[name.Validator].Earned.Minus(bond.Seen)).Over(two64).Uint64()
		}
	}
	for _, entry := range w.reference.Queue[w.reference.First:] {
		if entry.Staker == address {
			p.unbonding += entry.Amount.Uint64()
		}
	}
	return p
}

// referenceRows returns the sorted rows of a list of the reference ledger's present state.
func (w *world) referenceRows() (rows []string) {
	var total posAmounts
	for address := range w.reference.Accounts {
		p := w.posOf(address)
		if p != (posAmounts{}) {
			rows = append(rows, fmt.Sprintf("account,%s,POS,%s,", address, p.cells()))
		}
		total = posAmounts{total.balance + p.balance, total.bonded + p.bonded, total.unbonding + p.unbonding, total.earned + p.earned}
	}

	var euros uint64
	for holder, holding := range w.reference.Holdings {
		amount := chain.FormatAmountFixed(holding.Amount.Uint64(), euroDecimals)
		switch {
		case holder.Account == w.issuer.address:
			rows = append(rows, fmt.Sprintf("issuer,%s,%s,-%s,,,,", holder.Account, w.euro, amount))
		case !holding.Amount.IsZero():
			rows = append(rows, fmt.Sprintf("account,%s,%s,%s,,,,", holder.Account, w.euro, amount))
			euros += holding.Amount.Uint64()
		}
	}

	rows = append(rows,
		fmt.Sprintf("total,,%s,%s,,,,", w.euro, chain.FormatAmountFixed(euros, euroDecimals)),
		fmt.Sprintf("total,,POS,%s,", total.cells()),
		fmt.Sprintf("supply,,POS,%s,,,,", formatPOS(w.reference.Supply.Uint64())),
	)
	slices.Sort(rows)
	return rows
}
