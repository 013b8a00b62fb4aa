package store

import (
	"bytes"
	"context"
	"errors"
	"math/rand/v2"
	"slices"
	"strings"
	"testing"

	"github.com/cockroachdb/pebble/v2/vfs"

	"github.com/posnet/posnet/hack/testing/require"
	"github.com/posnet/posnet/node/chain"
	"github.com/posnet/posnet/node/ledger"
)

var noError = require.NoError

// wantRecords compares the count with the script's state of a height.
func wantRecords(t *testing.T, s *Store, height uint64) {
	t.Helper()
	state, _ := content(height)
	if n, known := s.Records(); !known || n != int64(len(state)) {
		t.Errorf("%d records at height %d (known: %t), want %d", n, height, known, len(state))
	}
}

func TestTheNumberOfRecordsFollowsCommitsAndSurvivesCrashes(t *testing.T) {
	t.Parallel()
	disk := vfs.NewCrashableMem()
	s := mustRun(t, disk, Options{TreeCacheBytes: 1, TreeBufferHeights: 2}, 0)
	defer mustClose(t, s)
	noError(t, s.CountRecords(t.Context()))
	wantRecords(t, s, 0)

	for height := uint64(1); height <= 20; height++ {
		noError(t, commitNext(s, height))
		wantRecords(t, s, height)

		crashed := mustOpen(t, disk.CrashClone(vfs.CrashCloneCfg{}), Options{})
		wantRecords(t, crashed, height)
		mustClose(t, crashed)
	}
}

func TestRecordsAreCountedAgainAfterAReleaseThatDoesNotCount(t *testing.T) {
	t.Parallel()
	disk := vfs.NewMem()
	noError(t, importScript(disk, 9))
	s := mustOpen(t, disk, Options{})
	wantRecords(t, s, 9)
	s.records.atOpen.Store(nil) // the next commit leaves the stored number behind
	noError(t, commitNext(s, 10))
	mustClose(t, s)

	s = mustOpen(t, disk, Options{})
	defer mustClose(t, s)
	ended, cancel := context.WithCancel(t.Context())
	cancel()
	if err := s.CountRecords(ended); !errors.Is(err, context.Canceled) {
		t.Errorf("an interrupted count gave %v", err)
	}
	if n, known := s.Records(); known {
		t.Errorf("%d records are known before they are counted", n)
	}

	counted := make(chan error)
	for height := uint64(11); height <= 30; height++ {
		noError(t, commitNext(s, height))
		if height == 15 {
			go func() { counted <- s.CountRecords(t.Context()) }()
		}
	}
	noError(t, <-counted)
	wantRecords(t, s, 30)
}

func TestTheSizeOfTheStateIsWhatItsTablesTakeWithoutBlocks(t *testing.T) {
	t.Parallel()
	disk := vfs.NewMem()
	s := importRecords(t, disk, sampleRecords(ticketRecord, 5000))
	defer mustClose(t, s)
	want := tableBytes(t, disk)

	c, err := next(s, 2)
	noError(t, err)
	c.Block = make([]byte, 1<<20)
	_, _ = rand.NewChaCha8([32]byte{}).Read(c.Block) // it never fails
	noError(t, errors.Join(s.Commit(c), s.db.Flush()))

	got, err := s.StateBytes()
	if err != nil || got < want*95/100 || got > want*105/100 {
		t.Errorf("the state takes %d bytes (%v), want about %d", got, err, want)
	}
}

// BenchmarkRecordSize reports the bytes that a record of each kind takes: in a snapshot, on the disk of a node that has just
// joined, and at most on that of a node that adds tickets, or the names and invoices of single payments, in blocks of 100, from half
// of the records on. It also reports the bytes that a payment takes in a block.
//
//	go test ./node/store -run '^$' -bench RecordSize -benchtime 1x
func BenchmarkRecordSize(b *testing.B) {
	const records = 1_000_000
	for _, kind := range []struct {
		name   string
		record func(uint64) KV
	}{
		{"account", accountRecord}, {"holding", holdingRecord}, {"ticket", ticketRecord}, {"name", nameRecord}, {"invoice", invoiceRecord},
	} {
		b.Run(kind.name, func(b *testing.B) {
			for b.Loop() {
				all := sampleRecords(kind.record, records)
				b.ReportMetric(float64(len(chain.Encode(all[0].Key))+len(chain.Encode(all[0].Value))), "B-snapshot")

				disk := vfs.NewMem()
				noError(b, importRecords(b, disk, all).Close())
				b.ReportMetric(float64(tableBytes(b, disk))/records, "B-joined")
			}
		})
	}
	b.Run("running", func(b *testing.B) {
		for b.Loop() {
			b.ReportMetric(peakBytesPerRecord(b, sampleRecords(ticketRecord, records)), "B-peak")
		}
	})
	b.Run("running-named", func(b *testing.B) {
		for b.Loop() {
			b.ReportMetric(peakBytesPerRecord(b, sampleRecords(nameOrInvoiceRecord, records)), "B-peak")
		}
	})
	b.Run("block", func(b *testing.B) {
		for b.Loop() {
			reportPaymentSizes(b)
		}
	})
}

// reportPaymentSizes reports the encoded bytes of payments with a memo of 12 bytes, without a name and with one: a transfer of POS,
// a payment of an asset with one approval, and a row in a deal of 100 with two approvals.
func reportPaymentSizes(b *testing.B) {
	const memo = "INV-2026-042"
	from, tag := sampleAddress(0), chain.TagOf([]byte(memo))
	row := chain.Part{From: from, To: sampleAddress(1), Asset: chain.AssetAt(1000, 0), Amount: 1e6, Memo: []byte(memo)}
	single := chain.Name{Tag: tag, Content: tag, Deals: 1, Reference: tag, Also: chain.LastTicket}
	deal := func(rows, approvals int) chain.SignedTx {
		payload := chain.DealPayload(slices.Repeat([]chain.Part{row}, rows))
		return chain.SignedTx{Tx: chain.Tx{Kind: chain.TxDeal, Payload: payload}, Approvals: make([]chain.Approval, approvals)}
	}

	for _, c := range []struct {
		unit   string
		signed chain.SignedTx
		name   chain.Name
	}{
		{"transfer", chain.SignedTx{Tx: chain.Tx{Kind: chain.TxTransfer, To: row.To, Amount: row.Amount, Memo: row.Memo}}, single},
		{"payment", deal(1, 1), single},
		{"row", deal(100, 2), chain.Name{Tag: tag, Content: tag, Deals: 100}},
	} {
		tx := &c.signed.Tx
		tx.From, tx.Nonce, tx.Fee, tx.ValidUntil = from, tag.Ticket(), 1000*c.signed.Weight(), 1_800_000_000_000
		payments := float64(len(tx.Payments()))
		b.ReportMetric(float64(len(chain.Encode(&c.signed)))/payments, "B-"+c.unit)
		tx.Name = c.name.Encode()
		b.ReportMetric(float64(len(chain.Encode(&c.signed)))/payments, "B-named-"+c.unit)
	}
}

// peakBytesPerRecord commits records, and prunes the tree as a node does by default.
func peakBytesPerRecord(b *testing.B, all []KV) (peak float64) {
	const perBlock = 100
	s, err := Open(vfs.NewMem(), "data", Options{})
	noError(b, err)
	noError(b, initialize(s))
	noError(b, s.CountRecords(b.Context()))

	for done := perBlock; done <= len(all); done += perBlock {
		noError(b, commitState(s, uint64(done/perBlock), all[done-perBlock:done]))
		if done >= len(all)/2 {
			size, err := s.StateBytes()
			noError(b, err)
			peak = max(peak, float64(size)/float64(done))
		}
		pruneAll(b, s, 1)
		noError(b, s.ReclaimTree(b.Context()))
	}
	noError(b, s.Close())
	return peak
}

func sampleAddress(i uint64) chain.Address { return chain.Address(chain.Sum(chain.Uint64(i))) }

func accountRecord(i uint64) KV {
	return KV{Key: ledger.AccountKey(sampleAddress(i)), Value: chain.Encode(ledger.Account{Balance: 1e9 + i, Nonce: 100})}
}

func holdingRecord(i uint64) KV {
	return KV{Key: ledger.HoldingKey(sampleAddress(i), chain.AssetAt(1, 0)), Value: chain.Encode([]uint64{1e9 + i, 0})}
}

// ticketRecord is a ticket of one of 100,000 payers.
func ticketRecord(i uint64) KV {
	id := sum("tx", i)
	ticket, _ := chain.TicketFor(id, "invoice") // the name is not empty
	return KV{Key: ledger.TicketKey(sampleAddress(i%100_000), ticket), Value: chain.Encode(ledger.Ticket{ID: id, Height: 1e6 + i})}
}

// nameRecord is that of a single payment of one of 100,000 payers.
func nameRecord(i uint64) KV {
	id := sum("tx", i)
	name := chain.NameTag(id, "invoice")
	record := ledger.Ticket{ID: id, Height: 1e6 + i, Name: name, Content: chain.TagOf(id[:])}
	return KV{Key: ledger.TicketKey(sampleAddress(i%100_000), name.Ticket()), Value: chain.Encode(record)}
}

func invoiceRecord(i uint64) KV {
	invoice := sum("invoice", i)
	return KV{Key: ledger.InvoiceKey(invoice), Value: chain.Encode(ledger.Invoice{Height: 1e6 + i, Owner: chain.TagOf(invoice[:])})}
}

func nameOrInvoiceRecord(i uint64) KV {
	if i%2 == 0 {
		return nameRecord(i)
	}
	return invoiceRecord(i)
}

func sampleRecords(record func(uint64) KV, n uint64) (all []KV) {
	for i := range n {
		all = append(all, record(i))
	}
	return all
}

// importRecords sorts records, and returns a store that has them as its state of height 1.
func importRecords(t testing.TB, disk vfs.FS, all []KV) *Store {
	slices.SortFunc(all, func(a, b KV) int { return bytes.Compare(a.Key, b.Key) })
	i, err := NewImport(disk, "data", Options{})
	noError(t, err)
	for _, kv := range all {
		noError(t, i.Add(kv.Key, kv.Value))
	}
	_, err = i.Build(1, nil)
	noError(t, err)
	noError(t, i.Commit(scriptBase(1)))

	s, err := Open(disk, "data", Options{})
	noError(t, err)
	return s
}

func tableBytes(t testing.TB, disk vfs.FS) (size uint64) {
	names, err := disk.List("data")
	noError(t, err)
	for _, name := range names {
		if strings.HasSuffix(name, ".sst") {
			info, err := disk.Stat(disk.PathJoin("data", name))
			noError(t, err)
			size += uint64(info.Size())
		}
	}
	return size
}
