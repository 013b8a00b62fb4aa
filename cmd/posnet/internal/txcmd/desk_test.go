package txcmd_test

import (
	"cmp"
	"encoding/json"
	"io"
	"net/http"
	"net/http/httptest"
	"regexp"
	"strings"
	"sync"
	"testing"

	"github.com/posnet/posnet/internal/desk/deskapi"
	"github.com/posnet/posnet/internal/pay/request"
	"github.com/posnet/posnet/node/chain"
)

// naiveDesk keeps the last copy of each request, believes that all are incomplete, and sends nothing.
type naiveDesk struct {
	url     string
	genesis chain.Hash

	mu       sync.Mutex
	stored   map[string]*request.Request
	rejected map[string]bool
	calls    int
	posts    int
	override http.HandlerFunc // answers in its place, if it is set

	status       string // of all requests, if it is set
	refusesPosts bool
	dropsPosts   bool // as if their approvals were void
}

// newNaiveDesk serves a desk below a path prefix. It sets variables, so its test cannot be parallel.
func (o *office) newNaiveDesk() *naiveDesk {
	d := &naiveDesk{genesis: o.solo.GenesisHash(), stored: map[string]*request.Request{}, rejected: map[string]bool{}}
	routes := http.NewServeMux()
	routes.HandleFunc("GET /acme/api/requests", d.list)
	routes.HandleFunc("POST /acme/api/requests", d.submit)
	routes.HandleFunc("GET /acme/api/requests/{id}", func(w http.ResponseWriter, r *http.Request) { d.answer(w, r.PathValue("id")) })
	routes.HandleFunc("GET /acme/requests/{id}/file", func(w http.ResponseWriter, r *http.Request) {
		w.Write(d.stored[r.PathValue("id")].Marshal())
	})
	routes.HandleFunc("POST /acme/api/requests/{id}/reject", func(w http.ResponseWriter, r *http.Request) {
		d.rejected[r.PathValue("id")] = true
		d.answer(w, r.PathValue("id"))
	})

	web := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		d.mu.Lock()
		defer d.mu.Unlock()
		d.calls++
		switch {
		case r.Header.Get("Authorization") != "Bearer secret":
			w.WriteHeader(http.StatusUnauthorized)
		case d.override != nil:
			d.override(w, r)
		default:
			routes.ServeHTTP(w, r)
		}
	}))
	o.t.Cleanup(web.Close)
	d.url = web.URL + "/acme"
	o.t.Setenv("POSNET_DESK_TOKEN", "secret")
	o.t.Setenv("POSNET_DESKS", d.url+"/")
	return d
}

func (d *naiveDesk) item(id string) deskapi.Item {
	r := d.stored[id]
	item := deskapi.Item{ID: r.ID(), Name: r.Name(), Link: "https://elsewhere.example", Sender: r.Sender(), Status: request.Incomplete}
	item.Status = cmp.Or(d.status, item.Status)
	if d.rejected[id] {
		item.Status = deskapi.Rejected
	}
	return item
}

func (d *naiveDesk) answer(w http.ResponseWriter, id string) { json.NewEncoder(w).Encode(d.item(id)) }

func (d *naiveDesk) list(w http.ResponseWriter, _ *http.Request) {
	list := deskapi.List{GenesisHash: d.genesis}
	for id := range d.stored {
		if !d.rejected[id] {
			list.Requests = append(list.Requests, d.item(id))
		}
	}
	json.NewEncoder(w).Encode(list)
}

func (d *naiveDesk) submit(w http.ResponseWriter, r *http.Request) {
	if d.refusesPosts {
		w.WriteHeader(http.StatusConflict)
		return
	}
	text, _ := io.ReadAll(r.Body)
	var proposal deskapi.Proposal
	if r.URL.Query().Has(deskapi.ProposalParameter) && json.Unmarshal(text, &proposal) == nil {
		text = proposal.Request
	}
	submitted, err := request.Parse(text)
	if err != nil {
		http.Error(w, err.Error(), http.StatusUnprocessableEntity)
		return
	}
	d.posts++
	if !d.dropsPosts {
		d.stored[submitted.ID().String()] = submitted
	}
	d.answer(w, submitted.ID().String())
}

// with runs a function while the desk does not.
func (d *naiveDesk) with(f func()) {
	d.mu.Lock()
	defer d.mu.Unlock()
	f()
}

var linkInOutput = regexp.MustCompile(`http://\S+/requests/[0-9a-f]{64}`)

func (o *office) link(line string, says ...string) string {
	o.t.Helper()
	out := o.tx(0, line, says...)
	link := linkInOutput.FindString(out)
	if link == "" {
		o.t.Fatalf("%s prints no link:\n%s", line, out)
	}
	return link
}

func TestARepeatedProposalAtADeskHasTheSameLinkAndIsPaidOnce(t *testing.T) {
	o := newOffice(t)
	desk := " --desk " + o.newNaiveDesk().url
	link := o.link("transfer @worker 5 --asset EURB.3.0 --once invoice --for @acme"+desk, "2 of these keys")
	for _, line := range []string{invoice + desk, invoice + desk, "waiting", "waiting -o json" + desk, "show " + link} {
		if got := o.link(line); got != link {
			t.Errorf("%s prints %s, want %s", line, got, link)
		}
	}

	o.tx(3, "approve "+link+" --for @acme --key-file @alice --wait", "waits for approvals")
	o.tx(0, "approve "+link+asBob, "the desk sends it")
	if o.puts.Load() != 0 {
		t.Fatal("the command has sent the request without --wait")
	}
	o.tx(0, "approve "+link+" --wait", "final")
	if got := o.link(invoice+desk, "final"); got != link {
		t.Errorf("after the payment, the link is %s, want %s", got, link)
	}
	o.hasEuros(o.Worker.Address, "75.00")
}

func TestAnotherVersionOfAWaitingNameIsRefusedBeforeItIsSigned(t *testing.T) {
	o := newOffice(t)
	d := o.newNaiveDesk()
	desk := " --desk " + d.url
	o.wages(101, "")
	link := o.link(wholeRun + desk + " --fee 0.5")
	o.tx(1, wholeRun+desk+" --key-file @bob", "with a higher fee", link)
	o.wages(102, "")
	for _, other := range []string{wholeRun, "transfer @worker 1 --asset POS --once may" + asBob} {
		o.tx(1, other+desk, "nothing was signed", link)
	}
	d.with(func() {
		if d.posts != 1 {
			t.Errorf("the desk has got %d requests, want 1", d.posts)
		}
	})

	o.tx(0, "reject "+link, "rejected")
	o.tx(0, "show "+link, "rejected")
	o.tx(1, "approve "+link+asBob, "was rejected")
	o.tx(0, "approve "+o.link(wholeRun+desk)+asBob+" --wait", "102 of 102 rows")
	o.hasEuros(o.Worker.Address, "172.00")
}

func TestTheCancellationOfALinkWaitsAtItsDesk(t *testing.T) {
	o := newOffice(t)
	desk := " --desk " + o.newNaiveDesk().url
	o.wages(101, "")
	run := o.link(wholeRun + desk)

	stop := o.link("cancel "+run, "cancels", "2 of these keys")
	if byName := o.link("cancel may" + asBob + desk); byName != stop {
		t.Errorf("the cancellation by name is %s, want %s", byName, stop)
	}
	o.tx(1, "cancel "+stop, "is a cancellation itself")
	o.tx(0, "cancel "+run+" --for @acme --key-file @carol --wait", "final")
	o.tx(1, "approve "+run+asBob, "was cancelled")
}

func TestADeskGetsOneCancellationForAllTicketsOfAName(t *testing.T) {
	o := newOffice(t)
	d := o.newNaiveDesk()
	o.wages(2, "")
	o.tx(0, wagesOfAcme+" --out @wages.json")

	cancel := "cancel may --ticket" + asBob + " --desk " + d.url
	link := o.link(cancel)
	o.tx(0, cancel, link)
	if len(d.stored) != 1 {
		t.Fatalf("the desk has %d requests, want 1", len(d.stored))
	}
	o.tx(0, "approve "+link+asCarol)
	o.usesUp(o.Acme.Address, "may", "may#1")
	o.tx(1, "approve @wages.json --for @acme --key-file @carol --wait", "cancelled")
}

func TestARefusalIsNoOutcomeWhileADeskTriesAgain(t *testing.T) {
	o := newOffice(t)
	link := o.link("transfer @worker 900 --asset EURB.3.0 --once big --for @acme --key-file @alice --desk "+o.newNaiveDesk().url, "has only")
	o.tx(3, "approve "+link+asBob+" --wait", "the desk may send it until it expires")
}

func TestTheTokenGoesOnlyToAKnownDesk(t *testing.T) {
	o := newOffice(t)
	other := o.newNaiveDesk()
	d := o.newNaiveDesk()
	link := o.link(invoice + " --desk " + d.url)

	foreign := strings.Replace(link, d.url, other.url, 1)
	for _, command := range []string{"show", "approve", "cancel", "reject"} {
		o.tx(1, command+" "+foreign, "is not followed")
		o.tx(1, command+" "+strings.Replace(link, "/acme/", "/mill/", 1), "is not followed")
	}
	d.with(func() {
		d.override = func(w http.ResponseWriter, r *http.Request) {
			http.Redirect(w, r, foreign, http.StatusTemporaryRedirect)
		}
	})
	o.tx(1, "show "+link, "a redirect is never followed")
	other.with(func() {
		if other.calls != 0 {
			t.Errorf("the other desk was called %d times", other.calls)
		}
	})

	t.Setenv("POSNET_DESK_TOKEN", "wrong")
	o.tx(1, "waiting", "check POSNET_DESK_TOKEN")
	t.Setenv("POSNET_DESK_TOKEN", "")
	o.tx(1, "waiting", "set POSNET_DESK_TOKEN")
}

func TestADeskCannotPutAnotherRequestBehindALink(t *testing.T) {
	o := newOffice(t)
	d := o.newNaiveDesk()
	link := o.link(invoice + " --desk " + d.url)
	theft := o.link("transfer @mill 5 --asset POS --once theft --for @acme --key-file @alice --desk " + d.url)

	d.with(func() {
		d.override = func(w http.ResponseWriter, r *http.Request) {
			if strings.HasSuffix(r.URL.Path, "/file") {
				w.Write(d.stored[theft[len(theft)-64:]].Marshal())
				return
			}
			d.answer(w, link[len(link)-64:])
		}
	})
	o.tx(3, "approve "+link+asBob+" --wait", "with another request")
	if o.puts.Load() != 0 {
		t.Error("a transaction was sent")
	}
}

func TestADeskThatFailsLeavesTheOutcomeUnknown(t *testing.T) {
	o := newOffice(t)
	d := o.newNaiveDesk()
	link := o.link(invoice + " --desk " + d.url)
	d.with(func() {
		d.override = func(w http.ResponseWriter, _ *http.Request) { w.WriteHeader(http.StatusBadGateway) }
	})

	for _, line := range []string{invoice + " --desk " + d.url, "approve " + link + asBob, "cancel " + link} {
		o.tx(3, line, "502 Bad Gateway")
	}
}

func TestFlagsThatContradictADeskAreRefused(t *testing.T) {
	t.Parallel()
	o := newOffice(t)
	const desk = " --desk http://127.0.0.1:1"
	o.tx(1, "transfer @worker 1 --asset POS --key-file @bank"+desk, "--desk needs --once")
	o.tx(1, "transfer @worker 1 --asset POS --once a"+desk, "give --for ACCOUNT")
	o.tx(1, invoice+" --out @a"+desk, "not both")
	o.tx(1, invoice+" --desk desk.example", "write the URL of a desk")
	o.tx(1, "approve @a"+desk, "goes with a link")
}

func TestAnAuthorSignsNoWaitingRequestWithALaterExpiryOrAnotherTicket(t *testing.T) {
	o := newOffice(t)
	d := o.newNaiveDesk()
	const pay = "transfer @worker 1 --asset POS --for @acme --once "
	for _, c := range []struct{ waiting, own, says string }{
		{"a --valid-until 720h", "a", "another expiry"},
		{"b", "b --valid-until 1h", "another expiry"},
		{"c --valid-until 900000000", "c", "another expiry"},
		{"d", "d --valid-until 500", "another expiry"},
	} {
		link := o.link(pay + c.waiting + " --desk " + d.url)
		o.tx(1, pay+c.own+" --key-file @bob --desk "+d.url, "nothing was signed", c.says, link)
		o.tx(0, "show "+link, "2 of these keys")
	}

	o.write("one.csv", o.Worker.Address.String()+",1,POS")
	link := o.link("deal --parts @one.csv --allow-no-memo --for @acme --once e --desk " + d.url)
	o.tx(1, pay+"e --key-file @bob --desk "+d.url, "nothing was signed", "does something else", link)
}

func TestNoCommandReportsARefusalWhileADeskHasAllApprovals(t *testing.T) {
	o := newOffice(t)
	d := o.newNaiveDesk()
	desk := " --desk " + d.url
	const mayBePaid = "the desk may send it"
	o.wages(101, "")
	link := o.link(wholeRun + desk + " --fee 0.5")
	o.tx(0, "approve "+link+asBob)
	d.with(func() { d.status = request.Complete })

	o.tx(3, "approve "+link+" --for @acme --key-file @mill", "may not sign for", mayBePaid)
	o.tx(3, wholeRun+desk, "with a higher fee", mayBePaid)

	o.tx(0, "transfer @worker 800 --asset EURB.3.0 --once drain --for @acme --key-file @alice --out @drain")
	o.tx(0, "approve @drain --wait"+asBob)
	o.tx(3, wholeRun+desk, "can give only", mayBePaid, link)
	o.tx(1, strings.Replace(wholeRun, "may", "june", 1)+desk, "can give only")

	o.tx(0, "reject "+link, "revokes no signature")
	o.tx(0, "show "+link, "revokes no signature")
	o.tx(3, "approve "+link, "was rejected", mayBePaid)
}

func TestADeskThatTakesTheLastApprovalCannotCallItARefusal(t *testing.T) {
	o := newOffice(t)
	d := o.newNaiveDesk()
	link := o.link(invoice + " --desk " + d.url)
	d.with(func() { d.refusesPosts = true })

	o.tx(3, "approve "+link+asBob, "409 Conflict", "the desk may send it")
	o.tx(3, invoice+" --key-file @bob --desk "+d.url, "409 Conflict", "the desk may send it")
	o.tx(1, "transfer @worker 1 --asset POS --once other"+asBob+" --desk "+d.url, "409 Conflict")
}

func TestALinkThatTheDeskHasDeletedMayBePaid(t *testing.T) {
	o := newOffice(t)
	d := o.newNaiveDesk()
	link := o.link(invoice + " --desk " + d.url)
	o.tx(0, "approve "+link+asBob+" --wait", "final")
	d.with(func() { d.override = http.NotFound })

	o.tx(3, "approve "+link+asBob+" --wait", "404 Not Found")
}

func TestAnApprovalThatTheDeskDropsIsReportedAndCanBeRepeated(t *testing.T) {
	o := newOffice(t)
	d := o.newNaiveDesk()
	link := o.link("transfer @worker 5 --asset EURB.3.0 --once invoice --for @acme --desk " + d.url)

	for _, by := range []struct {
		flags string
		code  int
	}{{" --for @acme --key-file @alice", 1}, {asBob, 3}} {
		d.with(func() { d.dropsPosts = true })
		o.tx(by.code, "approve "+link+by.flags, "has not kept the approval")
		d.with(func() { d.dropsPosts = false })
		o.tx(0, "approve "+link+by.flags)
	}
	o.tx(0, "approve "+link+" --wait", "final")
}
