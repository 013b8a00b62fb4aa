package withnode_test

import (
	"crypto/ecdsa"
	"crypto/ed25519"
	"crypto/elliptic"
	"crypto/rand"
	"errors"
	"os"
	"path/filepath"
	"runtime"
	"strings"
	"testing"

	"github.com/posnet/posnet/client"
	"github.com/posnet/posnet/hack/testing/httpapitest"
	"github.com/posnet/posnet/node/chain"
	"github.com/posnet/posnet/node/settlement"
)

// Releases since 4ce9d12 store the signed encoding, and the example shop keeps it in a file of the payment's name.
func TestAPaymentThatAnEarlierReleaseStoredIsResent(t *testing.T) {
	t.Parallel()
	solo, net := connect(t)
	dir := t.TempDir()
	if err := os.WriteFile(filepath.Join(dir, "0a1b"), solo.Transfer(1, 5), 0o600); err != nil {
		t.Fatal(err)
	}

	payment := client.Payment{To: solo.Spare, Asset: "POS", Amount: 5, Memo: "for you"}
	receipt, err := net.Pay(t.Context(), solo.Faucet, "0a1b", payment, client.DirOutbox(dir))
	if err != nil {
		t.Fatal(err)
	}
	if found, err := net.Node().Transaction(t.Context(), receipt.ID); err != nil || found.Tx.ValidUntil != 0 {
		t.Errorf("it was signed again: %+v, %v", found, err)
	}
}

func TestPayWithTakesEd25519SignersOnly(t *testing.T) {
	t.Parallel()
	solo, net := connect(t)
	box, payment := client.DirOutbox(t.TempDir()), client.Payment{To: solo.Spare, Asset: "POS", Amount: 1000}

	other, _ := ecdsa.GenerateKey(elliptic.P256(), rand.Reader)
	if _, err := net.PayWith(t.Context(), other, "order", payment, box); err == nil || !strings.Contains(err.Error(), "not an Ed25519 key") {
		t.Errorf("a P-256 key: %v", err)
	}
	seed := solo.Faucet.Seed()
	if _, err := net.PayWith(t.Context(), ed25519.NewKeyFromSeed(seed[:]), "order", payment, box); err != nil {
		t.Error(err)
	}
}

func TestADirOutboxReadsTheFileOfEachNameAndNoOther(t *testing.T) {
	t.Parallel()
	dir, long := t.TempDir(), strings.Repeat("ü", 300)
	files := map[string]string{
		"a": "a", "A": "%41", "%41": "%2541", "../a": "%2e%2e%2fa", "..": "%2e%2e", long: "+" + chain.Sum([]byte(long)).String(),
	}
	for name, file := range files {
		expectError(t, os.WriteFile(filepath.Join(dir, file), []byte(name), 0o600), nil)
	}

	for name := range files {
		if got, err := client.DirOutbox(dir).Get(t.Context(), name); err != nil || string(got) != name {
			t.Errorf("%q has %q, %v", name, got, err)
		}
	}

	for file, size := range map[string]int{"empty": 0, "large": 4<<20 + 1} {
		expectError(t, os.WriteFile(filepath.Join(dir, file), make([]byte, size), 0o600), nil)
		if _, err := client.DirOutbox(dir).Get(t.Context(), file); err == nil {
			t.Errorf("a file of %d bytes is read", size)
		}
	}
}

func TestAMissingDirOutboxIsEmptyAndIsNotCreated(t *testing.T) {
	t.Parallel()
	o, parent := newOffice(t), t.TempDir()
	must(o.pay("wages", client.DirOutbox(filepath.Join(parent, "state", "outbox"))))
	must(o.pay("rent", client.DirOutbox(parent)))

	if files := must(os.ReadDir(parent)); len(files) > 0 {
		t.Errorf("the payments have written %v", files)
	}
}

func TestADirOutboxThatNoReleaseCouldHaveCreatedMakesTheOutcomeUnknown(t *testing.T) {
	t.Parallel()
	o, parent := newOffice(t), t.TempDir()
	expectError(t, os.WriteFile(filepath.Join(parent, "file"), nil, 0o600), nil)
	expectError(t, os.Mkdir(filepath.Join(parent, "read-only"), 0o500), nil)

	var boxes []string
	if runtime.GOOS != "windows" {
		expectError(t, os.Symlink("unmounted", filepath.Join(parent, "link")), nil)
		boxes = append(boxes, "link", "link/outbox", "file/outbox")
	}
	if os.Getuid() > 0 { // root may write anywhere
		boxes = append(boxes, "read-only/outbox")
	}
	for _, box := range boxes {
		expectOnly(t, errorOf(o.pay("wages", client.DirOutbox(filepath.Join(parent, box)))), client.ErrOutcomeUnknown)
	}
	o.expectNothingSent()
}

func TestOnlyARecordWithTheTagDecidesBeforeTheOutbox(t *testing.T) {
	t.Parallel()
	o := newOffice(t)
	id := o.commit(o.named("named", wage.Amount))
	o.commit(o.payment("nameless", wage.Amount))

	broken := &table{err: errors.New("the database is down")}
	for _, box := range []*table{broken, o.holding("named", o.withNonce(1)), o.holding("named", o.payment("named", 6))} {
		receipt, err := o.pay("named", box)
		expectReceipt(t, receipt, err, id)
	}
	for _, name := range []string{"nameless", "unused"} {
		expectOnly(t, errorOf(o.pay(name, broken)), client.ErrOutcomeUnknown)
		expectOnly(t, o.cancel(name, broken), client.ErrOutcomeUnknown)
	}
	o.expectNothingSent()
}

func TestAStoredTicketEndsWithoutTheField(t *testing.T) {
	t.Parallel()
	for version, solo := range map[int]*httpapitest.Solo{3: httpapitest.NewVersion3(t), 4: newChain(t)} {
		o := officeOn(t, solo)
		for name, change := range map[string]func(*chain.Tx){
			"valid ":     func(*chain.Tx) {},
			"expired ":   func(tx *chain.Tx) { tx.ValidUntil = solo.Tip() },
			"too cheap ": func(tx *chain.Tx) { tx.Fee = 1 },
		} {
			tx := o.payment(name, wage.Amount)
			change(tx)
			receipt := must(o.pay(name, o.holding(name, tx)))

			paid := solo.TxAt(receipt.Height, 0).Tx
			if len(paid.Name) > 0 || paid.Nonce != tx.Nonce || (paid.ID() == tx.ID()) != (name == "valid ") {
				t.Errorf("version %d: %q is paid by %+v, and the outbox has %+v", version, name, paid, tx)
			}
		}
		o.expectPaid(3 * wage.Amount)
	}
}

func TestAStoredTicketIsSignedAgainIfItsKeyWasReplaced(t *testing.T) {
	t.Parallel()
	o := newOffice(t)
	box, successor := o.holding("wages", o.payment("wages", wage.Amount)), httpapitest.Key(31)
	change := chain.Tx{Kind: chain.TxKeys, To: o.from, Payload: chain.KeysPayload(1, must(chain.NewKeys(1, 1, successor.Public())))}
	o.solo.Commit(o.solo.Approve(change, httpapitest.Signer{Key: o.solo.Faucet}, httpapitest.Signer{Account: o.from, Key: successor}))

	payment := wage
	payment.For = o.from
	must(o.net.Pay(t.Context(), successor, "wages", payment, box))
	o.expectPaid(wage.Amount)
}

func TestTheOutboxRecognisesItsPrunedTransaction(t *testing.T) {
	t.Parallel()
	o := newOffice(t)
	tx, other := o.payment("wages", wage.Amount), o.payment("rent", 6)
	o.commit(tx)
	o.commit(other)
	o.solo.Prune(o.solo.Forge())

	receipt, err := o.pay("wages", o.holding("wages", tx))
	expectReceipt(t, receipt, err, tx.ID())
	expectOnly(t, errorOf(o.pay("rent", o.holding("rent", other))), client.ErrOtherPayment)

	_, err = o.pay("wages", nil)
	expectOnly(t, err, client.ErrOutcomeUnknown)
	expectError(t, err, settlement.ErrNoHistory)
}
