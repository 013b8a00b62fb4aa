package exporter

import (
	"fmt"
	"os"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/posnet/posnet/hack/testing/golden"
	"github.com/posnet/posnet/hack/testing/pgtest"
	"github.com/posnet/posnet/node/chain"
	"github.com/posnet/posnet/node/httpapi/api"
)

// queriesOf returns the SQL below a heading of a page of the manual.
func queriesOf(t *testing.T, name, heading string) (all []string) {
	t.Helper()
	page, err := os.ReadFile("../../../docs/" + name)
	must(t, err)

	_, section, _ := strings.Cut(string(page), "\n### "+heading+"\n")
	section, _, _ = strings.Cut(section, "\n##")
	for _, block := range strings.Split(section, "\n```sql\n")[1:] {
		sql, _, _ := strings.Cut(block, "\n```")
		all = append(all, sql)
	}
	if len(all) == 0 {
		t.Fatalf("%s has no SQL below %q", name, heading)
	}
	return all
}

// asAccountant runs SQL in psql with some variables, as a role that has only the privileges that the manual grants.
func (f *fixture) asAccountant(sql string, variables ...string) string {
	f.t.Helper()
	args := []string{"--quiet", "--no-align", "--tuples-only"}
	for _, variable := range variables {
		args = append(args, "-v", variable)
	}
	psql := f.db.Psql(f.t.Context(), args...)
	psql.Env = append(os.Environ(), "PGTZ=UTC")
	psql.Stdin = strings.NewReader("SET ROLE accountant;\n" + sql)

	out, err := psql.CombinedOutput()
	if err != nil {
		f.t.Fatalf("%v\n%s\n%s", err, sql, out)
	}
	return strings.TrimSpace(string(out))
}

func (f *fixture) hireAccountant() {
	_, _ = f.db.Query(f.t.Context(), `CREATE ROLE accountant`) // another test may have created it
	f.db.Must(f.t, `GRANT CREATE ON SCHEMA public TO accountant;`+queriesOf(f.t, "export.md", "The views")[0])
}

func equalLines(t *testing.T, got string, want ...string) {
	t.Helper()
	if got != strings.Join(want, "\n") {
		t.Errorf("got\n%s\nwant\n%s", got, strings.Join(want, "\n"))
	}
}

func dropKind(kind string) func(*api.EntryPage) {
	return func(page *api.EntryPage) {
		page.Entries = slices.DeleteFunc(page.Entries, func(e api.Entry) bool { return e.Kind == kind })
	}
}

func TestTheManualsStatementAndBalancesAddUp(t *testing.T) {
	pgtest.AlsoInShort(t)
	t.Parallel()
	f := newFixture(t)
	n := f.node
	shop, supplier, faucet := addressOf(1), addressOf(2), chain.Address(n.Faucet.Public())
	forgeAfter := func(days int) {
		n.Pace = uint64((time.Duration(days) * 24 * time.Hour).Milliseconds())
		n.Forge()
	}

	n.pay(shop, 10*pos, "January")
	forgeAfter(30)
	n.pay(shop, 5*pos/2, "at midnight")
	forgeAfter(1)
	n.submit(person(1), chain.Tx{Kind: chain.TxTransfer, To: supplier, Amount: 4 * pos, Memo: []byte("rent")})
	forgeAfter(27)
	n.pay(shop, pos, "March")
	forgeAfter(1)

	f.scope.Accounts = []chain.Address{shop, supplier}
	f.settle()
	f.hireAccountant()

	statement := queriesOf(t, "export.md", "A month's statement")[0]
	equalLines(t, f.asAccountant(statement, "account="+shop.String(), "asset=POS", "month=2026-02-01"),
		"2026-02-01 00:00:00+00|opening balance||||10.000000",
		"2026-02-01 00:00:00+00|received|"+faucet.String()+"|at midnight|2.500000|12.500000",
		"2026-02-28 00:00:00+00|sent|"+supplier.String()+"|rent|-4.000000|8.500000",
		"2026-02-28 00:00:00+00|fee||rent|-0.001000|8.499000",
		"2026-03-01 00:00:00+00|closing balance||||8.499000")

	balances := []string{shop.String() + "|POS|8.499000", supplier.String() + "|POS|4.000000"}
	slices.Sort(balances)
	atDate := queriesOf(t, "export.md", "Balances at a date")[0]
	equalLines(t, f.asAccountant(atDate, "date=2026-03-01"), balances...)
}

func TestHostileMemosAndLookalikesNeitherStopTheExportNorPayAnOrder(t *testing.T) {
	t.Parallel()
	f := newFixture(t)
	n := f.node
	shop := addressOf(1)

	hostile := []string{
		"open\x00", "\x00open", "open\xff", "\xed\xa0\x80", "open ", "OPEN", "оpen", "open\u200b", "open\n", "%", `\x6f70656e`,
		"'; DROP TABLE posnet.entry_rows; --", "\\.\n", strings.Repeat("\x01", chain.MaxMemoBytes),
	}
	for _, memo := range hostile {
		n.pay(shop, pos, memo)
	}
	n.pay(shop, pos, "paid")
	n.pay(shop, pos, "zaplaceno ✓")
	n.pay(shop, pos-1, "too little")
	n.pay(addressOf(2), pos, "other account")
	n.pay(shop, pos, "other asset")
	n.pay(shop, pos, "other kind")
	n.Forge()

	// As a node of a later protocol might send them.
	n.editEntries = func(page *api.EntryPage) {
		for i := range page.Entries {
			switch e := &page.Entries[i]; e.Memo {
			case "other asset":
				e.Asset = "P0S.1.0"
			case "other kind":
				e.Kind = "taken"
			}
		}
	}
	f.settle()
	f.hireAccountant()

	queries := queriesOf(t, "export.md", "Unpaid orders")
	f.asAccountant(queries[0] + fmt.Sprintf(`
		INSERT INTO orders SELECT reference, '%s', 'POS', 1
		FROM unnest('{open,paid,zaplaceno ✓,too little,other account,other asset,other kind}'::text[]) AS reference`, shop))
	equalLines(t, f.asAccountant(queries[1]),
		"open|1|POS|0|1", "other account|1|POS|0|1", "other asset|1|POS|0|1", "other kind|1|POS|0|1", "too little|1|POS|0.999999|0.000001")

	var signed []string
	for _, memo := range hostile {
		signed = append(signed, fmt.Sprintf("%x", memo))
	}
	received := `SELECT %s FROM posnet.entries WHERE kind = 'received' ORDER BY height, index LIMIT %d`
	f.shows(fmt.Sprintf(received, `encode(memo_bytes, 'hex')`, len(hostile)), signed...)
	f.shows(fmt.Sprintf(received, `memo`, 5), "NULL", "NULL", "NULL", "NULL", "open ")
	f.shows(`SELECT units, amount FROM posnet.entries WHERE asset = 'P0S.1.0' AND kind = 'received'`, "1000000|NULL")
}

func TestTheManualsUnpaidOrdersAreSummedByMemo(t *testing.T) {
	pgtest.AlsoInShort(t)
	t.Parallel()
	f := newFixture(t)
	n := f.node
	shop, supplier, customer := addressOf(1), addressOf(2), chain.Address(n.Faucet.Public())

	for memo, amounts := range map[string][]uint64{
		"instalments": {2, 3}, "partly": {2}, "twice": {5, 5}, "twice and refunded": {5, 5}, "refunded": {5}, "as a supplier's": {5},
	} {
		for _, amount := range amounts {
			n.pay(shop, amount*pos, memo)
		}
	}
	n.Forge()
	for memo, to := range map[string]chain.Address{"twice and refunded": customer, "refunded": customer, "as a supplier's": supplier} {
		n.submit(person(1), chain.Tx{Kind: chain.TxTransfer, To: to, Amount: 5 * pos, Memo: []byte(memo)})
		n.Forge()
	}
	f.settle()
	f.hireAccountant()

	queries := queriesOf(t, "export.md", "Unpaid orders")
	f.asAccountant(queries[0] + fmt.Sprintf(`
		INSERT INTO orders SELECT reference, '%s', 'POS', 5
		FROM unnest('{open,instalments,partly,twice,twice and refunded,refunded,as a supplier''s}'::text[]) AS reference`, shop))
	equalLines(t, f.asAccountant(queries[1]),
		"open|5|POS|0|5", "partly|5|POS|2.000000|3.000000", "refunded|5|POS|0.000000|5.000000", "twice|5|POS|10.000000|-5.000000")
}

func TestQueriesByAccountMemoAndTimeUseAnIndex(t *testing.T) {
	t.Parallel()
	f := newFixture(t)
	f.settle()
	f.db.Must(t, `
		INSERT INTO posnet.account_numbers (public_key, address)
		SELECT sha256(int4send(i)), 'pos1' || i FROM generate_series(1, 1000) AS i;
		INSERT INTO posnet.entry_rows (height, index, line, time, account, asset, units, kind, memo, memo_is_text)
		SELECT i, 0, 0, to_timestamp(i), 1 + i % 1000, 1, 1, 'received', convert_to('order ' || i, 'UTF8'), true
		FROM generate_series(1, 20000) AS i;
		ANALYZE`)

	for index, condition := range map[string]string{
		"entry_rows_pkey":    `account = 'pos17' AND asset = 'POS'`,
		"entry_rows_by_memo": `memo = 'order 7'`,
		"entry_rows_by_time": `time < to_timestamp(7)`,
	} {
		plan := strings.Join(f.db.Must(t, `EXPLAIN SELECT * FROM posnet.entries WHERE `+condition), "\n")
		if !strings.Contains(plan, index) {
			t.Errorf("%s does not use %s:\n%s", condition, index, plan)
		}
	}
}

// Programs read these columns. The golden file may only gain lines.
func TestTheViewsKeepTheirColumnsAndExplainThem(t *testing.T) {
	pgtest.AlsoInShort(t)
	t.Parallel()
	f := newFixture(t)
	f.settle()

	const columns = `
		FROM pg_class c JOIN pg_attribute a ON a.attrelid = c.oid
		WHERE c.relnamespace = 'posnet'::regnamespace AND c.relkind = 'v'`
	f.shows(`SELECT c.relname, a.attname` + columns +
		` AND (col_description(c.oid, a.attnum) IS NULL OR obj_description(c.oid, 'pg_class') IS NULL)`)

	all := f.db.Must(t, `SELECT c.relname || '.' || a.attname || ' ' || format_type(a.atttypid, NULL)`+columns+
		` ORDER BY c.relname, a.attnum`)
	golden.Check(t, "testdata/views.golden", strings.Join(all, "\n")+"\n")
}
