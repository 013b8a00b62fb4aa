package desk

import (
	"context"
	"log/slog"
	"sync"
	"sync/atomic"
	"time"

	"github.com/posnet/posnet/internal/desk/deskapi"
	"github.com/posnet/posnet/internal/desk/history"
	"github.com/posnet/posnet/internal/desk/store"
	"github.com/posnet/posnet/internal/pay/addressbook"
	"github.com/posnet/posnet/internal/pay/payer"
	"github.com/posnet/posnet/internal/pay/request"
	"github.com/posnet/posnet/node/chain"
	"github.com/posnet/posnet/node/httpapi/client"
)

// Config is what a desk needs. Book, Observe, IsChatFailing and DemoKeyFile may be left out.
type Config struct {
	Engine *payer.Engine // without an outbox
	Store  *store.Store  // of the engine's chain
	// Accounts are those of the company, at least one. A request must need the approval of one of them.
	Accounts []chain.Address
	// Book returns the last valid address book, and why the present one is invalid.
	Book func() (*addressbook.Book, error)
	// Observe is called by [Desk.Run] with each request that it looks at: with an open one in every round, and with one that
	// has ended at least once. It must not wait for the network.
	Observe func(deskapi.Item)
	// IsChatFailing reports whether the last notice has failed to reach the chat.
	IsChatFailing func() bool
	// DemoKeyFile is the path that the pages ask a visitor of the demo to choose. The desk never opens it.
	DemoKeyFile string
	// Timeout limits each step that asks the nodes.
	Timeout time.Duration
	Log     *slog.Logger
}

// Desk keeps the requests of one company. It is safe for concurrent use. [ErrorOf] tells what a caller may see of an error.
type Desk struct {
	config  Config
	limits  limits
	now     func() time.Time
	tracker *request.Tracker
	history *history.Index
	cache   *cache
	sender  *sender
	seen    seenLosses
	checked checkedRuns

	isUnwritable atomic.Bool // the last probe of the data directory has failed

	admitting sync.Mutex      // held while a new request is compared with the others, and stored
	deciding  sync.Mutex      // held while the check of a request is replaced
	undecided sync.Mutex      // held while a command's signature is checked by [Desk.checkUndecided], and stored
	changed   chan chain.Hash // requests that should not wait for the next round
}

// New reads all records, and returns a desk. It sends nothing until [Desk.Run] is called.
func New(config Config) *Desk {
	index := history.New(config.Store)
	d := &Desk{
		config: config, limits: defaultLimits, now: time.Now,
		tracker: request.NewTracker(config.Engine, config.Timeout),
		history: index,
		cache:   newCache(config.Store, index),
		changed: make(chan chain.Hash, defaultLimits.open),
	}
	d.checked.byID = map[chain.Hash]checkedRun{}
	d.sender = newSender(d)
	_ = d.scan() // the first round repeats it, and reports a failure
	return d
}

// Accounts returns the company's accounts. The caller must not change them.
func (d *Desk) Accounts() []chain.Address { return d.config.Accounts }

// DemoKeyFile returns that of the [Config]. It is empty outside the demo.
func (d *Desk) DemoKeyFile() string { return d.config.DemoKeyFile }

// Genesis is the genesis hash of the desk's chain.
func (d *Desk) Genesis() chain.Hash { return d.config.Engine.Genesis() }

// Nodes is the client of the desk's nodes. Pass its errors to [Desk.Explain].
func (d *Desk) Nodes() *client.Client { return d.config.Engine.Nodes() }

// Book returns the address book, or nil. isStale means that its file is invalid now, and this is the last valid one.
func (d *Desk) Book() (book *addressbook.Book, isStale bool) {
	if d.config.Book == nil {
		return nil, false
	}
	book, err := d.config.Book()
	return book, err != nil
}

// Caller is the token with which a call is made.
type Caller struct {
	ID       string // the same for each call with the token, and no secret
	Name     string // from the list of tokens; may be empty
	ReadOnly bool
}

// callerKey is the key of the [Caller] in a context.
type callerKey struct{}

// WithCaller returns the context for the calls of a token.
func WithCaller(ctx context.Context, caller Caller) context.Context {
	return context.WithValue(ctx, callerKey{}, caller)
}

// CallerOf returns the caller that [WithCaller] has set, or the zero value.
func CallerOf(ctx context.Context) Caller {
	caller, _ := ctx.Value(callerKey{}).(Caller)
	return caller
}
