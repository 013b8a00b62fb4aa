//go:build unix

package loss

import (
	"encoding/json"
	"io"
	"slices"
	"time"

	"github.com/posnet/posnet/hack/testing/process"
)

// library is an application that pays through a driver of hack/conformance, whose README describes the requests.
type library struct {
	w      *world
	from   account
	driver []string // its command

	requests io.WriteCloser
	answers  *json.Decoder
}

type driverAnswer struct{ Result, Status, Message string }

func newLibrary(w *world, from account, driver []string) *library {
	l := &library{w: w, from: from, driver: driver}
	l.start()
	return l
}

func (l *library) start() {
	t := l.w.t
	settings, err := json.Marshal(map[string]any{
		"nodes": l.w.nodes(), "address": l.from.address, "keyFile": l.from.keyFile,
		"timeoutMs": process.Patience.Milliseconds(),
	})
	must(t, err)

	cmd := l.w.command(t.Context(), l.from.name, append(slices.Clone(l.driver), string(settings))...)
	cmd.Stderr = t.Output()
	l.requests, err = cmd.StdinPipe()
	must(t, err)
	answers, err := cmd.StdoutPipe()
	must(t, err)
	l.answers = json.NewDecoder(answers)
	must(t, cmd.Start())
	t.Cleanup(func() { _ = cmd.Wait() })
}

func (l *library) call(op string, o *order) (answer driverAnswer) {
	defer l.w.noteIfSlow(op+" "+o.name, time.Now())
	request := map[string]any{"id": 1, "op": op, "name": o.name, "to": l.w.payee, "asset": "POS", "amount": "1000000", "memo": o.name}
	must(l.w.t, json.NewEncoder(l.requests).Encode(request))
	must(l.w.t, l.answers.Decode(&answer))
	return answer
}

func (l *library) finish(o *order) {
	op, want := "pay", "paid"
	if o.isCancellation() {
		op, want = "cancel", "cancelled"
	}
	if answer := l.call(op, o); answer.Result != want {
		l.w.t.Fatalf("%s: want %s, got %+v", o.name, want, answer)
	}
	l.w.oracle.final(o)
}

func (l *library) steps() []func() {
	return []func(){
		func() { l.finish(l.w.oracle.newPayment(l, l.from, "payment")) },
		func() { l.finish(l.w.oracle.newCancellation(l, l.from)) },
	}
}

func (l *library) beforeLoss() {}

// afterLoss may restart the application. A new one knows no node but by its answers, and an old one remembers lost heights.
func (l *library) afterLoss() {
	if l.w.random.IntN(2) == 0 {
		must(l.w.t, l.requests.Close())
		l.start()
	}
}

func (l *library) status(o *order) string {
	answer := l.call("lookup", o)
	if answer.Result != "ok" {
		l.w.t.Fatalf("look %s up: %+v", o.name, answer)
	}
	return answer.Status
}

// listLost looks each name up.
func (l *library) listLost() []*order {
	return slices.DeleteFunc(l.w.oracle.ordersOf(l), func(o *order) bool { return isFinal(l.status(o)) })
}

func (l *library) repeatLost(lost []*order) {
	for _, o := range lost {
		l.finish(o)
	}
}

func (l *library) repeatAll() {
	for _, o := range l.w.oracle.ordersOf(l) {
		l.finish(o)
		if o.isCancellation() && l.call("pay", o).Result != "cancelled" {
			l.w.t.Errorf("%s was cancelled, and its payment is not refused as that", o.name)
		}
	}
}
