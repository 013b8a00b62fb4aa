// Package statement lists the changes of an account's balance, each with its time and reason, and the balance before them.
package statement

import (
	"cmp"
	"context"
	"encoding/csv"
	"errors"
	"fmt"
	"io"
	"math"
	"net/url"
	"regexp"
	"slices"
	"strconv"
	"time"

	"github.com/posnet/posnet/node/chain"
	"github.com/posnet/posnet/node/httpapi/api"
	"github.com/posnet/posnet/node/httpapi/client"
	"github.com/posnet/posnet/node/terminal"
)

// Line is one change of the balance, in base units.
type Line struct {
	Time    time.Time
	Height  uint64
	Kind    string // of a transaction or of a payout
	Blocks  int    // how many consecutive forged blocks of one day the line stands for
	Tx      *chain.Hash
	With    chain.Address // who got or sent it, or the validator
	Change  int64         // with the fee
	Fee     uint64
	Balance uint64 // afterwards
	Memo    string
}

// Statement is the lines of a period, oldest first.
type Statement struct {
	// Incomplete are transactions from before the node recorded payouts. Their Balance is unknown.
	Incomplete []Line
	Since      time.Time // as asked for
	Opening    uint64    // the balance before the first of Lines
	From       uint64    // the height from which on Lines are complete
	Lines      []Line
	Gap        *Gap // nil if the node knows all changes of the period
}

// ErrTooLong means that a statement has more lines than allowed.
var ErrTooLong = errors.New("the account has a long history")

// Read makes the statement of an account for blocks from since to before until; a zero time is no limit. It reads the history backwards,
// since only the current balance is known, and calls progress after each page. most limits the number of changes; 0: all.
func Read(ctx context.Context, c *client.Client, who chain.Address, since, until time.Time, most int, progress func(changes int)) (*Statement, error) {
	account, err := c.Account(ctx, who, false)
	if err != nil {
		return nil, err
	}
	s, balance, read := &Statement{Since: since}, int64(account.Balance), 0
	var first uint64                 // the height of the node's first block
	oldest := uint64(math.MaxUint64) // the height of the oldest change that was taken from the balance
	q := url.Values{"payouts": {"all"}, "limit": {"100"}}
	if !since.IsZero() {
		q.Set("since", since.Format(time.RFC3339Nano))
	}
	for {
		page, err := c.History(ctx, who, q)
		if err != nil {
			return nil, err
		}
		first = page.FirstHeight
		s.From = max(page.PayoutsFrom, first)
		if s.From > oldest {
			return nil, fmt.Errorf("%s removed blocks while the history was read: try again", c.Address())
		}
		for _, e := range Entries(page, true) {
			read++
			for _, line := range e.lines(who) {
				wanted := until.IsZero() || line.Time.Before(until)
				switch {
				case line.Height > account.Height: // it came after the balance was read
				case line.Height < s.From:
					if wanted {
						s.Incomplete = append(s.Incomplete, line)
					}
				default:
					oldest = line.Height
					line.Balance = uint64(balance)
					balance -= line.Change
					if balance < 0 {
						return nil, fmt.Errorf("the history of %s does not match its balance at %s: ask another node with --node", who, c.Address())
					}
					if wanted {
						s.add(line)
					}
				}
			}
		}
		progress(read)
		if page.Next == nil {
			break
		}
		if most > 0 && read >= most {
			return nil, fmt.Errorf("%w: more than %d changes", ErrTooLong, most)
		}
		q.Set("cursor", *page.Next)
	}
	s.Opening = uint64(balance)
	slices.Reverse(s.Lines)
	slices.Reverse(s.Incomplete)
	s.Gap, err = FindGap(ctx, c, first, s.From, since)
	return s, err
}

// add appends an older line. Consecutive forged blocks of one day are one line, since there may be thousands.
func (s *Statement) add(line Line) {
	if n := len(s.Lines); n > 0 && line.Kind == forged && s.Lines[n-1].Kind == forged && day(line.Time) == day(s.Lines[n-1].Time) {
		s.Lines[n-1].Blocks++
		s.Lines[n-1].Change += line.Change
		return
	}
	s.Lines = append(s.Lines, line)
}

// Kinds of payouts that need special treatment.
const (
	forged = "forged"
	refund = "refunded"
)

// Entry is a transaction of an account with what it paid out, or a payout alone.
type Entry struct {
	Tx      *api.HistoryTx
	Payouts []api.Payout // with Tx, those that it caused; otherwise one
}

// Height is the height of its block.
func (e *Entry) Height() uint64 {
	if e.Tx != nil {
		return e.Tx.Height
	}
	return e.Payouts[0].Height
}

// Entries are the transactions and payouts of a page in its order: newest or oldest first. In a block, payouts that belong to no
// transaction come after the transactions.
func Entries(page *api.HistoryPage, newestFirst bool) []Entry {
	var txs, alone []Entry
	for i := range page.Transactions {
		txs = append(txs, Entry{Tx: &page.Transactions[i]})
	}
	for _, p := range page.Payouts {
		i := slices.IndexFunc(txs, func(e Entry) bool { return p.Transaction != nil && *p.Transaction == e.Tx.Tx.Id })
		if i >= 0 {
			txs[i].Payouts = append(txs[i].Payouts, p)
		} else {
			alone = append(alone, Entry{Payouts: []api.Payout{p}})
		}
	}
	all, order := slices.Concat(txs, alone), 1
	if newestFirst {
		all, order = slices.Concat(alone, txs), -1
	}
	slices.SortStableFunc(all, func(a, b Entry) int { return order * cmp.Compare(a.Height(), b.Height()) })
	return all
}

// lines are the changes that an entry made to the balance of an account, newest first. Earnings of stake have their own line.
func (e *Entry) lines(who chain.Address) (all []Line) {
	var refunded uint64
	for i := range e.Payouts {
		p := &e.Payouts[i]
		if p.Kind == refund {
			refunded += uint64(p.Amount)
			continue
		}
		line := Line{Time: p.Time.Time, Height: p.Height, Kind: p.Kind, Tx: p.Transaction, With: p.Validator, Change: int64(p.Amount)}
		if p.Kind == forged {
			line.Blocks = 1
		}
		all = append(all, line)
	}
	if e.Tx == nil {
		return all
	}
	t := &e.Tx.Tx
	line := Line{Time: e.Tx.Time.Time, Height: e.Tx.Height, Kind: t.Kind.String(), Tx: &t.Id, With: t.To, Change: int64(refunded), Memo: t.Memo}
	if t.From == who {
		line.Fee = uint64(t.Fee)
		line.Change -= int64(t.Amount) + int64(t.Fee)
	} else {
		line.With = t.From
	}
	if t.Kind == chain.TxTransfer && t.To == who {
		line.Change += int64(t.Amount)
	}
	return append(all, line)
}

func day(t time.Time) string { return t.UTC().Format(time.DateOnly) }

// WriteCSV writes the statement as comma-separated values: times in UTC, amounts in POS.
func (s *Statement) WriteCSV(to io.Writer) error {
	w := csv.NewWriter(to)
	_ = w.Write([]string{"time", "height", "kind", "change", "fee", "balance", "with", "transaction", "memo"}) // see Error
	for i := range s.Incomplete {
		_ = w.Write(s.Incomplete[i].fields(""))
	}
	since, height := "", strconv.FormatUint(s.From, 10)
	switch {
	case s.Gap != nil:
		since = api.TimeOf(s.Gap.End).String()
	case !s.Since.IsZero():
		since, height = api.TimeOf(s.Since).String(), ""
	}
	_ = w.Write([]string{since, height, "balance brought forward", "", "", chain.FormatPOS(s.Opening), "", "", ""})
	for i := range s.Lines {
		_ = w.Write(s.Lines[i].fields(chain.FormatPOS(s.Lines[i].Balance)))
	}
	w.Flush()
	if err := w.Error(); err != nil {
		return fmt.Errorf("write the statement: %w", err)
	}
	return nil
}

func (l *Line) fields(balance string) []string {
	id, fee, memo := "", "", l.Memo
	if l.Tx != nil {
		id = l.Tx.String()
	}
	if l.Fee > 0 {
		fee = chain.FormatPOS(l.Fee)
	}
	if l.Blocks > 0 {
		memo = fmt.Sprintf("blocks: %d", l.Blocks)
	}
	return []string{
		api.TimeOf(l.Time).String(), strconv.FormatUint(l.Height, 10), asText(l.Kind), formatChange(l.Change), fee, balance,
		l.With.String(), id, asText(memo),
	}
}

func formatChange(units int64) string {
	if units < 0 {
		return "-" + chain.FormatPOS(uint64(-units))
	}
	return chain.FormatPOS(uint64(units))
}

// Spreadsheets run a cell that begins with one of these characters, also in its full-width form, as a formula.
const formulaSigns = `=+\-@＝＋－＠`

var (
	formulaAtStart = regexp.MustCompile(`^[\s\pZ]*[` + formulaSigns + `]`)
	// A spreadsheet that splits at another separator than the comma does not see the quotes around a field. It begins a cell
	// within the text, and takes a quote there for the opening one.
	formulaAfterSeparator = regexp.MustCompile(`([;|])([\s\pZ]*["` + formulaSigns + `])`)
)

// asText keeps a spreadsheet from running text that anyone may have written as a formula. Tabs and line ends become escapes.
func asText(text string) string {
	text = formulaAfterSeparator.ReplaceAllString(terminal.Line(text), "$1'$2")
	if formulaAtStart.MatchString(text) {
		return "'" + text
	}
	return text
}
