//go:build unix

package loss

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"net/http"
	"os"
	"slices"

	"github.com/posnet/posnet/hack/testing/process"
)

const deskToken = "the-token-of-the-desk-in-this-test"

// desk is a person who hands signed requests to 'posnet desk', which sends them.
type desk struct {
	commandLine
	address string
	service *service
}

func newDesk(w *world) *desk {
	d := &desk{w: w, from: w.accounts["desk"], address: process.Loopback(process.Ports(w.t, 1))}
	must(w.t, os.WriteFile(w.path("desk-tokens"), []byte(deskToken), 0o600))
	d.start()
	return d
}

func (d *desk) url() string { return "http://" + d.address }

func (d *desk) start() {
	d.service = d.w.startService("desk", "desk", "--listen", d.address, "--data-dir", d.w.path("desk-data"),
		"--accounts", d.from.address.String(), "--token-file", d.w.path("desk-tokens"))
	d.w.until("the desk answers", func(ctx context.Context) error { return d.call(ctx, http.MethodGet, "", new(any)) })
}

// The runbook stops a desk during a recovery.
func (d *desk) beforeLoss() { d.service.kill() }
func (d *desk) afterLoss()  { d.start() }

// call makes a request below /api/requests.
func (d *desk) call(ctx context.Context, method, path string, answer any) error {
	request, err := http.NewRequestWithContext(ctx, method, d.url()+"/api/requests"+path, nil)
	if err != nil {
		return err
	}
	request.Header.Set("Authorization", "Bearer "+deskToken)
	request.Header.Set("Content-Type", "application/json")
	response, err := http.DefaultClient.Do(request)
	if err != nil {
		return err
	}
	defer response.Body.Close()

	body, err := io.ReadAll(response.Body)
	if err != nil || response.StatusCode != http.StatusOK {
		return errors.Join(err, fmt.Errorf("%s %s: %s: %s", method, request.URL.Path, response.Status, body))
	}
	return json.Unmarshal(body, answer)
}

func (d *desk) steps() []func() {
	pay := func() {
		o := d.w.oracle.newPayment(d, d.from, "payment")
		d.submit(o, d.transfer(o.name, "--once", o.name))
	}
	cancel := func() {
		o := d.w.oracle.newCancellation(d, d.from)
		d.submit(o, d.tx("cancel", o.name, "--ticket"))
	}
	return []func(){pay, cancel}
}

func (d *desk) submit(o *order, command []string) {
	var submitted struct{ ID string }
	d.w.ask(&submitted, d.from.name, append(command, "--desk", d.url())...)
	o.id = submitted.ID
	d.awaitFinal(o)
}

func (d *desk) awaitFinal(o *order) {
	d.w.until(o.name+" is final at the desk", func(context.Context) error {
		if status := d.status(o); !isFinal(status) {
			return errors.New("it is " + status)
		}
		return nil
	})
	d.w.oracle.final(o)
}

func (d *desk) status(o *order) string {
	var item struct{ Status string }
	d.w.until("the desk shows "+o.name, func(ctx context.Context) error { return d.call(ctx, http.MethodGet, "/"+o.id, &item) })
	return item.Status
}

func (d *desk) listLost() []*order {
	var list struct {
		Lost      []struct{ ID string }
		Unchecked int
	}
	d.w.until("the desk has checked its requests", func(context.Context) error {
		list.Lost, list.Unchecked = nil, 0
		d.w.ask(&list, d.from.name, "tx", "waiting", "--desk", d.url())
		if list.Unchecked > 0 {
			return fmt.Errorf("%d are left", list.Unchecked)
		}
		return nil
	})
	return slices.DeleteFunc(d.w.oracle.ordersOf(d), func(o *order) bool {
		return !slices.Contains(list.Lost, struct{ ID string }{o.id})
	})
}

func (d *desk) repeatLost(lost []*order) {
	now := d.w.readChain()
	for _, o := range lost {
		if now.has(o) {
			d.w.t.Errorf("the desk has sent %s again before a person asked", o.name)
		}
	}
	for _, o := range lost {
		must(d.w.t, d.call(d.w.t.Context(), http.MethodPost, "/"+o.id+"/resend", new(any)))
		d.awaitFinal(o)
	}
}

func (d *desk) repeatAll() {
	for _, o := range d.listLost() {
		d.w.t.Errorf("%s was sent again, and the desk still calls it lost", o.name)
	}
}
