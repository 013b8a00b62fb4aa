//go:build unix

package endurance

import (
	"context"
	"fmt"
	"math/rand/v2"
	"runtime"
	"sync"

	"github.com/posnet/posnet/hack/testing/process"
	"github.com/posnet/posnet/node/chain"
)

// actor is one goroutine of the test, with random choices of its own.
type actor struct {
	*world
	name   string
	rand   *rand.Rand
	turns  int    // that it has completed
	names  int    // that it has made
	height uint64 // it sends only to a node that has this block, so that its earlier transactions count
}

func (w *world) newActor(name string) *actor {
	seed := chain.Sum(chain.Uint64(w.seed), []byte(name))
	return &actor{world: w, name: name, rand: rand.New(rand.NewChaCha8(seed))}
}

// newName returns a name that is unique in the test.
func (a *actor) newName() string {
	a.names++
	return fmt.Sprintf("%s/%d", a.name, a.names)
}

// fatalf fails the test and ends the actor. The others end at their next step.
func (a *actor) fatalf(format string, args ...any) {
	a.fail(fmt.Errorf("%s: %s", a.name, fmt.Sprintf(format, args...)))
	runtime.Goexit()
}

func (a *actor) must(err error) {
	if err != nil {
		a.fatalf("%v", err)
	}
}

// until repeats a step until it succeeds.
func (a *actor) until(what string, step func(context.Context) error) {
	a.must(a.ctx.Err())
	if err := process.Poll(a.ctx, patience, step); err != nil {
		a.fatalf("waited for %s until %s: %v", patience, what, err)
	}
}

// await waits until a condition holds.
func (a *actor) await(what string, holds func() bool) {
	a.until(what, func(context.Context) error {
		if !holds() {
			return fmt.Errorf("the chain is at height %d", a.replay.height())
		}
		return nil
	})
}

// awaitBlocks waits until the chain has grown. Blocks pace the test, so that a slow machine gets less load.
func (a *actor) awaitBlocks(count uint64) {
	target := max(a.height, a.replay.height()) + count
	a.await(fmt.Sprintf("block %d is final", target), func() bool { return a.replay.height() >= target })
	a.height = target
}

// together plays each part as a new actor, and waits for all.
func (a *actor) together(parts ...func(*actor)) {
	var running sync.WaitGroup
	var children []*actor
	for _, play := range parts {
		child := a.newActor(a.newName())
		child.height = a.height
		children = append(children, child)
		running.Go(func() { play(child) })
	}
	running.Wait()

	a.must(a.ctx.Err())
	for _, child := range children {
		a.height = max(a.height, child.height)
	}
}

func pick[T any](a *actor, choices ...T) T { return choices[a.rand.IntN(len(choices))] }
