package client_test

import (
	"errors"
	"fmt"
	"io"
	"net/http"
	"slices"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	_ "github.com/posnet/posnet/hack/testing/cleanenv"
	"github.com/posnet/posnet/node/chain"
	"github.com/posnet/posnet/node/httpapi/api"
	"github.com/posnet/posnet/node/httpapi/client"
)

// inRow returns a client of these nodes, which fails the test if it asks one of them twice.
func inRow(t *testing.T, nodes ...behaviour) *client.Client {
	t.Helper()
	all := hosts{}
	var addresses []string
	for i, b := range nodes {
		host, asked := fmt.Sprint("node-", i), false
		addresses = append(addresses, host)
		all[host] = func(r *http.Request) (*http.Response, error) {
			if asked {
				t.Errorf("%s is asked twice", host)
			}
			asked = true
			return b(r)
		}
	}

	c, err := client.Options{Isolated: true, HTTP: &http.Client{Transport: all}}.NewFailover(addresses...)
	if err != nil {
		t.Fatal(err)
	}
	return c
}

func TestABatchProvesOnlyWhatEveryRequestProves(t *testing.T) {
	t.Parallel()
	tx := chain.Tx{Kind: chain.TxTransfer, From: chain.Address{1}, To: chain.Address{2}, Nonce: chain.FirstTicket, Amount: 1}
	raw := chain.Encode(&chain.SignedTx{Tx: tx})
	outcome := func(id chain.Hash, fields string) behaviour {
		return node(http.StatusOK, fmt.Sprintf(`{"height":9,"delay":"halted","outcomes":[{"id":"%s",%s}]}`, id, fields))
	}
	refused := outcome(tx.ID(), `"status":"refused"`)
	hanging := func(r *http.Request) (*http.Response, error) {
		<-r.Context().Done()
		return nil, r.Context().Err()
	}

	var (
		final   = client.Delivery{Status: api.OutcomeFinal, Height: 8, MayBeAccepted: true}
		pending = client.Delivery{Status: api.OutcomePending, Delay: "halted", MayBeAccepted: true}
		unclear = client.Delivery{MayBeAccepted: true}
		unsent  = client.Delivery{}
	)
	for name, c := range map[string]struct {
		nodes     []behaviour
		want      client.Delivery
		noBatches bool
	}{
		"final":                  {nodes: []behaviour{outcome(tx.ID(), `"status":"final","height":8`)}, want: final},
		"final without a height": {nodes: []behaviour{outcome(tx.ID(), `"status":"final"`)}, want: unclear},
		"pending":                {nodes: []behaviour{outcome(tx.ID(), `"status":"pending"`)}, want: pending},
		"refused":                {nodes: []behaviour{refused}, want: unsent},
		"an unknown status":      {nodes: []behaviour{outcome(tx.ID(), `"status":"postponed"`)}, want: unclear},
		"another ID":             {nodes: []behaviour{outcome(chain.Hash{1}, `"status":"refused"`)}, want: unclear},
		"no ID":                  {nodes: []behaviour{node(http.StatusOK, `{"outcomes":[{"status":"refused"}]}`)}, want: unclear},
		"too few outcomes":       {nodes: []behaviour{node(http.StatusOK, `{"outcomes":[]}`)}, want: unclear},
		"a busy node":            {nodes: []behaviour{refusing(api.CodeRateLimited)}, want: unsent},
		"a broken connection":    {nodes: []behaviour{failing(io.ErrUnexpectedEOF)}, want: unclear},
		"a proxy's 502":          {nodes: []behaviour{proxy(http.StatusBadGateway, "")}, want: unclear},
		"no connection, refused": {nodes: []behaviour{down, refused}, want: unsent},
		"a timeout, refused":     {nodes: []behaviour{hanging, refused}, want: unclear},
		"no such route, refused": {nodes: []behaviour{refusing(api.CodeNotFound), refused}, want: unsent},
		"no such route, none":    {[]behaviour{refusing(api.CodeMethodNotAllowed), down}, unsent, true},
		"a proxy's 404":          {[]behaviour{proxy(http.StatusNotFound, "")}, unclear, true},
		"a proxy's 413":          {[]behaviour{proxy(http.StatusRequestEntityTooLarge, "")}, unclear, true},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			synctest.Test(t, func(t *testing.T) {
				got, err := inRow(t, c.nodes...).PutBatch(t.Context(), [][]byte{raw}, time.Second)
				c.want.ID = tx.ID()
				if !slices.Equal(got, []client.Delivery{c.want}) || errors.Is(err, client.ErrNoBatches) != c.noBatches {
					t.Errorf("got %+v and %v, want %+v", got, err, c.want)
				}
			})
		})
	}
}

func TestTicketsCountOnlyWithTheirAccountAndNotFromThePast(t *testing.T) {
	t.Parallel()
	owner := chain.Address{1}
	tickets := slices.Repeat([]uint64{chain.FirstTicket}, 256)
	answer := func(account chain.Address, height, unused int) behaviour {
		list := strings.Join(slices.Repeat([]string{fmt.Sprint(tickets[0])}, unused), ",")
		return node(http.StatusOK, fmt.Sprintf(`{"account":{"address":"%s","height":%d},"unused":[%s]}`, account, height, list))
	}

	for name, wrong := range map[string]behaviour{
		"another account": answer(chain.Address{2}, 5, 1),
		"an old height":   answer(owner, 4, 1),
		"too many":        answer(owner, 5, 257),
		"no account":      node(http.StatusOK, `{"unused":[]}`),
		"a page":          proxy(http.StatusOK, "<html>"),
	} {
		c := inRow(t, wrong, answer(owner, 5, 256))
		c.AtLeast(5)
		got, err := c.Tickets(t.Context(), owner, tickets)
		if err != nil || !slices.Equal(got.Unused, tickets) {
			t.Errorf("%s: got %+v and %v, want the answer of the second node", name, got, err)
		}
	}
}
