//go:build unix

package endurance

import (
	"context"
	"errors"
	"sync"
	"sync/atomic"
	"testing"

	"github.com/posnet/posnet/client"
	"github.com/posnet/posnet/node/chain"
	"github.com/posnet/posnet/node/keys"
	"github.com/posnet/posnet/node/ledger/reference"
)

// account is a key pair of the test.
type account struct {
	keys.PrivateKey
	address chain.Address
}

func accountOf(key keys.PrivateKey) account { return account{key, key.Public()} }

func newAccount(name string) account { return accountOf(keys.FromSeed(chain.Sum([]byte(name)))) }

var (
	authority = newAccount("authority")
	bank      = newAccount("bank") // issues all assets
	customer  = newAccount("customer")
	shop      = newAccount("shop")
	employer  = newAccount("employer")
	company   = newAccount("company") // changes its keys
	staker    = newAccount("staker")
	traders   = []account{newAccount("trader 1"), newAccount("trader 2"), newAccount("trader 3")}

	// funded are the accounts of the genesis.
	funded = append([]account{authority, bank, customer, shop, employer, company, staker}, traders...)
)

// world is what all actors share.
type world struct {
	*cluster
	t    *testing.T
	seed uint64

	journal  *journal
	replay   *replay
	entries  entrySums
	euro     chain.AssetName
	deciding sync.Mutex // a validator has one vote at a time

	ctx        context.Context // ends at the first failure, which is its cause
	fail       context.CancelCauseFunc
	observers  sync.WaitGroup
	actors     sync.WaitGroup
	unfinished atomic.Int64 // actors that have not yet played their least number of turns
	stopping   atomic.Bool
}

func newWorld(t *testing.T, program string, seed uint64) *world {
	t.Helper()
	w := &world{cluster: newCluster(t, program), t: t, seed: seed}
	w.journal = newJournal()
	w.ctx, w.fail = context.WithCancelCause(t.Context())

	ledger, err := reference.Open(w.Genesis)
	if err != nil {
		t.Fatal(err)
	}
	w.replay = &replay{reference: ledger, final: map[string]client.Receipt{}}
	w.entries.sums = balancesOfReference(ledger)
	return w
}

// direct plays the actor that controls the processes and starts all others. It then reports the first failure of any.
func (w *world) direct(play func(*actor)) {
	finished := errors.New("the test has finished")
	w.observe("director", func(a *actor) {
		play(a)
		w.fail(finished)
	})
	w.observers.Wait()
	w.actors.Wait()

	if err := context.Cause(w.ctx); !errors.Is(err, finished) {
		w.t.Error(err)
	}
	w.CheckRunning()
}

// observe starts an actor that may run until the end of the test.
func (w *world) observe(name string, play func(*actor)) {
	w.observers.Go(func() { play(w.newActor(name)) })
}

// repeat starts an actor that plays at least so many turns, and then continues until stopActors.
func (w *world) repeat(name string, least int, turn func(*actor)) {
	w.unfinished.Add(1)
	w.actors.Go(func() {
		a := w.newActor(name)
		a.height = w.replay.height()
		for !w.stopping.Load() {
			turn(a)
			a.turns++
			if a.turns == least {
				w.t.Logf("height %d: %s has played %d turns", w.replay.height(), name, least)
				w.unfinished.Add(-1)
			}
			a.awaitBlocks(a.rand.Uint64N(4))
		}
	})
}

// stopActors lets each actor finish its turn.
func (w *world) stopActors() {
	w.stopping.Store(true)
	w.actors.Wait()
}
