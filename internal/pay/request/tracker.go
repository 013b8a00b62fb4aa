package request

import (
	"context"
	"fmt"
	"slices"
	"sync"
	"time"

	"golang.org/x/sync/errgroup"

	"github.com/posnet/posnet/internal/pay/amounts"
	"github.com/posnet/posnet/internal/pay/invoices"
	"github.com/posnet/posnet/internal/pay/payer"
	"github.com/posnet/posnet/node/approval"
	"github.com/posnet/posnet/node/chain"
	"github.com/posnet/posnet/node/httpapi/api"
)

// maxCachedDeals bounds the deals that a tracker caches. They take about 10 MiB.
const maxCachedDeals = 50_000

// stepsAtOnce is how many steps of [Tracker.timedEach] are under way at a time.
const stepsAtOnce = 8

// Tracker opens requests on the chain of an engine. It is safe for concurrent use.
type Tracker struct {
	// Invoices may be replaced before the first use, by one that has other users too.
	Invoices *invoices.Finder

	engine  *payer.Engine
	timeout time.Duration

	mu   sync.Mutex
	used map[chain.Hash]usedDeal // by ID
}

// usedDeal is a deal whose ticket was found used. That counts only until the chain has another loss.
type usedDeal struct {
	Deal
	losses api.LossMark // from before the ticket was read
}

// NewTracker returns a tracker. The timeout limits each step, such as sending one deal.
func NewTracker(engine *payer.Engine, timeout time.Duration) *Tracker {
	return &Tracker{Invoices: invoices.NewFinder(engine, timeout), engine: engine, timeout: timeout, used: map[chain.Hash]usedDeal{}}
}

// Open reads the state of a request, and merges the approvals of its copies.
//
// It is cheap enough for lists and loops. It asks the nodes once for all tickets, and once for each asset and each other
// account that pays. A deal costs further requests only while it is pending, and when it is first found used.
func (t *Tracker) Open(ctx context.Context, r *Request, copies ...*Request) (*Opened, error) {
	return t.open(ctx, nil, r, copies)
}

// Opener opens requests: a [Tracker], or a [Together].
type Opener interface {
	Open(ctx context.Context, r *Request, copies ...*Request) (*Opened, error)
}

// Together opens requests whose tickets were read together, for a page that lists them. [Opened.Send] relies on none of
// that: it reads everything again. One goroutine owns it.
type Together struct {
	tracker *Tracker
	readers map[chain.Address]*reader // by sender
}

// ReadTogether reads the tickets of some requests, with all their copies.
func (t *Tracker) ReadTogether(ctx context.Context, requests []*Request) (*Together, error) {
	bySender := map[chain.Address][]*Request{}
	for _, r := range requests {
		bySender[r.Sender()] = append(bySender[r.Sender()], r)
	}

	together := &Together{tracker: t, readers: map[chain.Address]*reader{}}
	for sender, some := range bySender {
		var err error
		if together.readers[sender], err = t.newReader(ctx, t.cachedDeal, some...); err != nil {
			return nil, payer.Undecided(err)
		}
	}
	return together, nil
}

// Open is [Tracker.Open]. A ticket that was not read together with the others is read by itself.
func (g *Together) Open(ctx context.Context, r *Request, copies ...*Request) (*Opened, error) {
	return g.tracker.open(ctx, g.readers[r.Sender()], r, copies)
}

// newReader returns one that has read the tickets of some requests of one sender.
func (t *Tracker) newReader(ctx context.Context, cached func(chain.Hash) (Deal, bool), requests ...*Request) (*reader, error) {
	r := &reader{
		engine: t.engine, assets: amounts.NewCatalog(t.engine.Nodes()), cached: cached, losses: t.lossMark(),
		accounts: map[chain.Address]*api.Account{},
	}
	return r, t.timed(ctx, func(ctx context.Context) error { return r.readTickets(ctx, requests...) })
}

func (t *Tracker) open(ctx context.Context, ahead *reader, r *Request, copies []*Request) (*Opened, error) {
	if r.Genesis() != t.engine.Genesis() {
		return nil, payer.AsRefused(fmt.Errorf("the request is for chain %s, and the nodes belong to chain %s",
			r.Genesis().Short(), t.engine.Genesis().Short()))
	}

	all := append([]*Request{r}, copies...)
	if named := slices.IndexFunc(all, func(c *Request) bool { return c.name != "" }); named > 0 {
		all[0], all[named] = all[named], all[0]
	}
	for _, other := range all {
		if err := r.CheckCopy(other); err != nil {
			return nil, payer.AsRefused(err)
		}
	}

	o := &Opened{tracker: t, request: all[0].clone(), copies: all}
	if err := o.read(ctx, t.cachedDeal, ahead); err != nil {
		return nil, err
	}
	return o, nil
}

// prereadOf returns a [payer.Preread] for the tickets of some files of one sender.
func (t *Tracker) prereadOf(files []*approval.File) *payer.Preread {
	var names []string
	for _, file := range files {
		names = append(names, file.Name)
	}
	return t.engine.Preread(files[0].Tx.From, names...)
}

// timed runs one step within the time limit.
func (t *Tracker) timed(ctx context.Context, step func(context.Context) error) error {
	ctx, cancel := context.WithTimeoutCause(ctx, t.timeout, fmt.Errorf("no answer within %s", t.timeout))
	defer cancel()
	return step(ctx)
}

// timedEach runs a step for each number below count, several at once. The first error ends the others.
func (t *Tracker) timedEach(ctx context.Context, count int, step func(ctx context.Context, i int) error) error {
	steps, ctx := errgroup.WithContext(ctx)
	steps.SetLimit(stepsAtOnce)
	for i := range count {
		steps.Go(func() error {
			return t.timed(ctx, func(ctx context.Context) error { return step(ctx, i) })
		})
	}
	return steps.Wait()
}

func (t *Tracker) cachedDeal(id chain.Hash) (Deal, bool) {
	t.mu.Lock()
	defer t.mu.Unlock()
	deal, ok := t.used[id]
	return deal.Deal, ok && deal.losses == t.lossMark()
}

func (t *Tracker) lossMark() api.LossMark {
	mark, _ := t.engine.Nodes().LossMark()
	return mark
}

// updateCache keeps a deal whose ticket is used. It evicts any other, as after the chain was restored from a backup.
func (t *Tracker) updateCache(deal Deal, losses api.LossMark) {
	t.mu.Lock()
	defer t.mu.Unlock()
	if deal.Height == 0 || deal.Status == Unknown {
		delete(t.used, deal.ID)
		return
	}

	if len(t.used) >= maxCachedDeals {
		clear(t.used)
	}
	t.used[deal.ID] = usedDeal{Deal: deal, losses: losses}
}
