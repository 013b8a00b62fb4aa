package withnode_test

import (
	"context"
	"crypto/ecdsa"
	"crypto/ed25519"
	"crypto/elliptic"
	"crypto/rand"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"sync"
	"testing"

	"github.com/posnet/posnet/client"
)

func TestOneOfSeveralWritersReplacesAValueOfADirOutbox(t *testing.T) {
	t.Parallel()
	box := client.DirOutbox(filepath.Join(t.TempDir(), "new"))
	var old []byte
	for round := range 3 {
		seen := make([]string, 8)
		var writers sync.WaitGroup
		for i := range seen {
			writers.Go(func() {
				err := box.Put(t.Context(), "order", fmt.Append(nil, round, i), old)
				now, errGet := box.Get(t.Context(), "order")
				if err := errors.Join(err, errGet); err != nil {
					t.Error(err)
				}
				seen[i] = string(now)
			})
		}
		writers.Wait()

		for _, value := range seen {
			if value != seen[0] || value == string(old) {
				t.Fatalf("after %q the writers read %q", old, seen)
			}
		}
		old = []byte(seen[0])
	}
}

func TestADirOutboxStoresNothingThatItWouldNotRead(t *testing.T) {
	t.Parallel()
	box := client.DirOutbox(t.TempDir())
	large := make([]byte, 4<<20+1)
	if err := box.Put(t.Context(), "large", large, nil); err == nil {
		t.Error("a value above the limit is stored")
	}

	if err := os.WriteFile(filepath.Join(string(box), "large"), large, 0o600); err != nil {
		t.Fatal(err)
	}
	if _, err := box.Get(t.Context(), "large"); err == nil {
		t.Error("a file above the limit is read")
	}
}

func TestADirOutboxKeepsAllNamesApartAndInside(t *testing.T) {
	t.Parallel()
	parent := t.TempDir()
	box := client.DirOutbox(filepath.Join(parent, "box"))
	long := strings.Repeat("ü", 300)
	names := []string{"a", "A", "%41", "../a", "a/b", ".", "..", "a\x00", long, long + "x"}
	for _, name := range names {
		if err := box.Put(t.Context(), name, []byte(name), nil); err != nil {
			t.Fatal(err)
		}
	}

	for _, name := range names {
		if got, err := box.Get(t.Context(), name); err != nil || string(got) != name {
			t.Errorf("%q has %q, %v", name, got, err)
		}
	}
	if files, _ := os.ReadDir(parent); len(files) != 1 {
		t.Errorf("files outside the outbox: %v", files)
	}
}

// oneSlot is the outbox of one order.
type oneSlot struct {
	signed []byte
	strict bool // it refuses names that it does not know
}

func (o *oneSlot) Get(_ context.Context, name string) ([]byte, error) {
	if o.strict && name != "order" {
		return nil, errors.New("no such order")
	}
	return o.signed, nil
}

func (o *oneSlot) Put(_ context.Context, name string, signed, _ []byte) error {
	if o.strict && name != "order" {
		return errors.New("no such order")
	}
	o.signed = signed
	return nil
}

func TestAnOutboxWithRoomForOneNamePaysOnce(t *testing.T) {
	t.Parallel()
	for _, strict := range []bool{false, true} {
		solo, net := connect(t)
		box := &oneSlot{strict: strict}
		for range 2 {
			payment := client.Payment{To: solo.Spare, Asset: "POS", Amount: 1000}
			if _, err := net.Pay(t.Context(), solo.Faucet, "order", payment, box); err != nil {
				t.Fatal(err)
			}
		}
		if got := balance(t, solo, solo.Spare); got != 1000 {
			t.Errorf("strict %t: %d were paid, not 1000 once", strict, got)
		}
	}
}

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

// unflushed is an outbox whose disk is full: it has the value in memory only.
type unflushed struct{ oneSlot }

func (u *unflushed) Put(ctx context.Context, name string, signed, old []byte) error {
	_ = u.oneSlot.Put(ctx, name, signed, old)
	return errors.New("no space left on device")
}

func TestATransactionWhoseWriteFailedIsNotSent(t *testing.T) {
	t.Parallel()
	solo, net := connect(t)
	_, err := net.Pay(t.Context(), solo.Faucet, "order", client.Payment{To: solo.Spare, Asset: "POS", Amount: 1000}, &unflushed{})
	if !errors.Is(err, client.ErrOutcomeUnknown) || !strings.Contains(err.Error(), "no space") {
		t.Errorf("got %v", err)
	}
	solo.Forge()
	if got := balance(t, solo, solo.Spare); got != 0 {
		t.Errorf("%d were paid", got)
	}
}
