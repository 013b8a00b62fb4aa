package txcmd_test

import (
	"net/http"
	"strconv"
	"strings"
	"sync"
	"testing"

	"github.com/posnet/posnet/hack/testing/proxytest"
	"github.com/posnet/posnet/node/chain"
	"github.com/posnet/posnet/node/keys"
)

const guardedRun = "deal --parts @wages.csv --allow-no-memo --asset EURB.3.0 --once may --fail-on-warning"

// unusedAddress is one that the chain of an office has never seen.
var unusedAddress = chain.Address(keys.FromSeed(chain.Hash{99}).Public()).String()

// flakyGateway stands before the node of an office, and answers one of the reads of a command with 502.
type flakyGateway struct {
	mu      sync.Mutex
	reads   int    // of the current command
	failAt  int    // the number of the read that fails; 0: none
	forGood bool   // its repetitions fail too
	failed  string // its request
}

func (o *office) behindFlakyGateway() *flakyGateway {
	g := &flakyGateway{}
	o.node = proxytest.Start(o.t, o.node, func(w http.ResponseWriter, r *http.Request, forward http.Handler) {
		if g.fails(r) {
			w.WriteHeader(http.StatusBadGateway)
			return
		}
		forward.ServeHTTP(w, r)
	})
	return g
}

func (g *flakyGateway) fails(r *http.Request) bool {
	g.mu.Lock()
	defer g.mu.Unlock()
	if r.Method == http.MethodPut {
		return false
	}

	g.reads++
	request := r.Method + " " + r.URL.String()
	if g.reads == g.failAt {
		g.failed = request
		return true
	}
	return g.forGood && request == g.failed
}

// next prepares the gateway for a command, and returns how many reads the last one has made.
func (g *flakyGateway) next(failAt int, forGood bool) (reads int) {
	g.mu.Lock()
	defer g.mu.Unlock()
	reads = g.reads
	g.reads, g.failAt, g.forGood, g.failed = 0, failAt, forGood, ""
	return reads
}

func TestFailOnWarningPaysNoDoubtfulPayeeWhicheverReadFails(t *testing.T) {
	t.Parallel()
	for warning, prepare := range map[string]func(*office) (payee, flags string){
		"never seen": func(o *office) (string, string) { return unusedAddress, " --key-file @bank" },
		"signing key": func(o *office) (string, string) {
			return o.Alice.Address.String(), " --for @acme --key-file @alice --key-file @bob"
		},
		"frozen": func(o *office) (string, string) {
			return o.Mill.Address.String(), " --key-file @bank"
		},
	} {
		for _, forGood := range []bool{false, true} {
			t.Run(warning+", for good: "+strconv.FormatBool(forGood), func(t *testing.T) {
				t.Parallel()
				o := newOffice(t)
				payee, flags := prepare(o)
				o.write("wages.csv", "to;amount\n"+payee+";5\n")
				gateway, puts := o.behindFlakyGateway(), o.puts.Load()
				o.tx(1, guardedRun+flags, warning, "pays nothing")
				if forGood {
					flags += " --timeout 300ms" // on a slow machine more reads fail, which must not pay either
				}

				for read := range gateway.next(0, false) {
					gateway.next(1+read, forGood)
					if out, err := o.run(guardedRun + flags); err == nil || o.puts.Load() != puts {
						t.Fatalf("when read %d fails, the run is paid: %v\n%s", 1+read, err, out)
					}
				}
			})
		}
	}
}

func TestFailOnWarningAcceptsACorrectFileAfterOneFailedRead(t *testing.T) {
	t.Parallel()
	o := newOffice(t)
	o.write("wages.csv", "to;amount\n"+o.Worker.Address.String()+";5\n")
	gateway := o.behindFlakyGateway()
	const check = guardedRun + " --key-file @bank --dry-run"
	o.tx(0, check)

	for read := range gateway.next(0, false) {
		gateway.next(1+read, false)
		o.tx(0, check, "0 of 1 rows")
	}
}

func TestARunWithoutTheFlagSaysWhatWasNotChecked(t *testing.T) {
	t.Parallel()
	o := newOffice(t)
	o.write("wages.csv", "to;amount\n"+unusedAddress+";5\n")
	o.node = proxytest.Start(t, o.node, func(w http.ResponseWriter, r *http.Request, forward http.Handler) {
		if strings.Contains(r.URL.RawQuery, unusedAddress) && r.URL.Query().Get("limit") == "2000" {
			w.WriteHeader(http.StatusBadGateway)
			return
		}
		forward.ServeHTTP(w, r)
	})
	o.tx(0, "deal --parts @wages.csv --allow-no-memo --asset EURB.3.0 --once may --key-file @bank",
		"checked for being unknown to the chain", "1 of 1 rows")
}

func TestFailOnWarningChecksPayeesWhoseBalancesTakeSeveralPages(t *testing.T) {
	t.Parallel()
	o := newOffice(t)
	o.node = proxytest.Start(t, o.node, func(w http.ResponseWriter, r *http.Request, forward http.Handler) {
		if query := r.URL.Query(); query.Get("limit") == "2000" {
			query.Set("limit", "3")
			r.URL.RawQuery = query.Encode()
		}
		forward.ServeHTTP(w, r)
	})
	known := "to;amount\n" + o.Worker.Address.String() + ";5\n" + o.Acme.Address.String() + ";5\n"

	o.write("wages.csv", known+unusedAddress+";5\n")
	o.tx(1, guardedRun+" --key-file @bank", "never seen the payee "+unusedAddress, "have 1 warning")
	o.write("wages.csv", known)
	o.tx(0, guardedRun+" --key-file @bank", "2 of 2 rows")
}
