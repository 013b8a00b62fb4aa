//go:build unix

package conformance

import (
	"bytes"
	"encoding/json"
	"fmt"
	"net/http"
	"strconv"
	"strings"
	"sync"
	"sync/atomic"
	"time"

	"github.com/posnet/posnet/node/httpapi/api"
)

// The headers with which a node describes itself.
const (
	genesisHeader = "X-Genesis-Hash"
	heightHeader  = "X-Final-Height"
	syncedHeader  = "X-Node-Synced"
	lossesHeader  = "X-Losses"
)

// event happens once. Tests order their steps by events, and not by time.
type event struct {
	once sync.Once
	done chan struct{}
}

func newEvent() *event { return &event{done: make(chan struct{})} }

func (e *event) fire() { e.once.Do(func() { close(e.done) }) }

func isClosed(c <-chan struct{}) bool {
	select {
	case <-c:
		return true
	default:
		return false
	}
}

func submissions(r *request) bool { return r.tx != nil || batches(r) }

func accountReads(r *request) bool {
	return strings.HasPrefix(r.path, "/accounts/") && strings.Count(r.path, "/") == 2 || sharedReads(r)
}

// listings are the requests of a client that follows an account.
func listings(r *request) bool {
	return r.path == "/entries" || strings.HasSuffix(r.path, "/transactions")
}

// on gives some requests to one behaviour, and the others to another.
func on(some func(*request) bool, special, others behaviour) behaviour {
	return func(r *request) *answer {
		if some(r) {
			return special(r)
		}
		return others(r)
	}
}

// first selects the first count of some requests.
func first(count int64, some func(*request) bool) func(*request) bool {
	var seen atomic.Int64
	return func(r *request) bool { return some(r) && seen.Add(1) <= count }
}

// before selects all requests until an event.
func before(e *event) func(*request) bool {
	return func(*request) bool { return !isClosed(e.done) }
}

// inTurn is a load balancer.
func inTurn(behind ...behaviour) behaviour {
	var count atomic.Uint64
	return func(r *request) *answer { return behind[(count.Add(1)-1)%uint64(len(behind))](r) }
}

// firing fires an event when b has its answer, before the client receives it.
func firing(e *event, b behaviour) behaviour {
	return thenDoing(b, func(*request) { e.fire() })
}

// thenDoing acts when b has its answer, before the client receives it.
func thenDoing(b behaviour, act func(*request)) behaviour {
	return func(r *request) *answer {
		defer act(r)
		return b(r)
	}
}

// held fires arrived, and delays the request until release.
func held(arrived, release *event, b behaviour) behaviour {
	return func(r *request) *answer {
		arrived.fire()
		select {
		case <-release.done:
			return b(r)
		case <-r.ctx.Done():
			return nil
		}
	}
}

// frozen accepts a request and never answers.
func frozen(r *request) *answer {
	<-r.ctx.Done()
	return nil
}

// reset closes the connection without passing the request on.
func reset(*request) *answer { return nil }

// lost passes a request on, and gives the client another answer than the node's.
func lost(b, instead behaviour) behaviour {
	return func(r *request) *answer {
		b(r)
		return instead(r)
	}
}

// proxyError is the page of a proxy.
func proxyError(status int) behaviour {
	return func(*request) *answer {
		page := fmt.Appendf(nil, "<html>%s</html>", http.StatusText(status))
		return &answer{status: status, header: http.Header{"Content-Type": {"text/html"}}, body: page}
	}
}

// invent answers in the name of the node, with its headers.
func (n *node) invent(status int, body func(height uint64) any) *answer {
	a, err := n.ask(http.MethodGet, "/status", nil)
	var now api.Status
	if err != nil || a.decode(&now) != nil {
		return nil
	}
	a.status = status
	a.body, _ = json.Marshal(body(now.Height))
	return a
}

// refusing answers with an error of the API, without asking the node.
func (n *node) refusing(code string) behaviour {
	return func(*request) *answer {
		return n.invent(api.StatusOf(code), func(uint64) any {
			return object{"error": object{"code": code, "message": "the gateway says " + code}}
		})
	}
}

// withholding accepts transactions and keeps them from the chain, as a node that cannot reach its peers does.
// The audit delivers them.
func (n *node) withholding(r *request) *answer {
	a := n.invent(http.StatusOK, func(height uint64) any {
		if batches(r) {
			return object{"height": height, "outcomes": outcomesOf(r, "pending", 0)}
		}
		return object{"id": r.tx.Tx.ID(), "status": "pending", "height": height, "payAgain": false}
	})
	r.journal.delivered(r, a)

	if r.query.Has("wait") { // keeps the client from spinning
		select {
		case <-time.After(300 * time.Millisecond):
		case <-r.ctx.Done():
		}
	}
	return a
}

// forgetful is the node as if it had pruned the blocks of all used nonces.
func (n *node) forgetful(r *request) *answer {
	a := n.serve(r)
	if verdict := a.verdict(); r.tx != nil && (verdict == "final" || verdict == "replaced") {
		return n.refusing(api.CodePruned)(r)
	}
	return a
}

// withoutHeaders is a proxy that removes headers from answers, or a node that is too old to send them.
func withoutHeaders(b behaviour, names ...string) behaviour {
	return func(r *request) *answer {
		a := b(r)
		if a != nil {
			for _, name := range names {
				a.header.Del(name)
			}
		}
		return a
	}
}

// withoutLosses removes only X-Losses.
func withoutLosses(b behaviour) behaviour { return withoutHeaders(b, lossesHeader) }

// undescribed removes all headers with which a node describes itself.
func undescribed(b behaviour) behaviour {
	return withoutHeaders(b, genesisHeader, heightHeader, syncedHeader, lossesHeader)
}

// seemingSynced is a node that does not know that it lacks blocks, as if it were one block behind.
func seemingSynced(b behaviour) behaviour {
	return func(r *request) *answer {
		a := b(r)
		if a != nil {
			a.header.Set(syncedHeader, "true")
		}
		return a
	}
}

// ignoringMinHeight is a proxy that drops the parameter.
func ignoringMinHeight(b behaviour) behaviour {
	return func(r *request) *answer {
		r.query.Del("minHeight")
		return b(r)
	}
}

// withoutRecords is a proxy that drops that parameter of a shared read.
func withoutRecords(b behaviour) behaviour {
	return func(r *request) *answer {
		r.query.Del("records")
		return b(r)
	}
}

// object is a JSON object.
type object = map[string]any

// edited changes the successful answers of b.
func edited(b behaviour, edit func(object)) behaviour {
	return func(r *request) *answer {
		a := b(r)
		if a == nil || a.status != http.StatusOK {
			return a
		}

		var body object
		decoder := json.NewDecoder(bytes.NewReader(a.body))
		decoder.UseNumber()
		if decoder.Decode(&body) == nil {
			edit(body)
			a.body, _ = json.Marshal(body)
		}
		return a
	}
}

// The following edits of an account make a client sign a transaction that a real node then judges.

// unusedNonce hides the account's transactions.
func unusedNonce(account object) {
	account["nonce"] = 0
	account["nextNonce"] = 1
}

// skippedNonce makes the transaction wait in the pool until nonce 1 is used.
func skippedNonce(account object) { account["nextNonce"] = 2 }

// formerFee shows the fee of a time before minFee was raised.
func formerFee(account object) { account["minFee"] = strconv.Itoa(minFee / 2) }

// formerTime shows an old block. The client then trusts its clock, and the transaction is expired on the main chain.
func formerTime(account object) { account["blockTime"] = "2020-01-01T00:00:00.000Z" }

// showing edits every account that a client reads.
func showing(edit func(object), b behaviour) behaviour {
	editPart := func(body object) { edit(body["account"].(object)) }
	return on(sharedReads, edited(b, editPart), on(accountReads, edited(b, edit), b))
}

// misled edits the accounts that a client reads until it submits a transaction.
func misled(edit func(object), b behaviour) behaviour {
	sent := newEvent()
	editing := on(before(sent), showing(edit, b), b)
	return func(r *request) *answer {
		if submissions(r) {
			sent.fire()
		}
		return editing(r)
	}
}
