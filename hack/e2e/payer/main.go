// Command payer is the application of an end-to-end test: one process that pays without end, and repeats no payment.
//
// It takes a key file and the payee, and finds the network in POSNET_CONNECTION_DIR. It exits at the first error.
// On port 8080, GET /paid returns how many payments are final, and POST /stop does so after the last.
package main

import (
	"context"
	"errors"
	"fmt"
	"net/http"
	"os"
	"sync/atomic"
	"time"

	"github.com/posnet/posnet/client"
	"github.com/posnet/posnet/node/chain"
	"github.com/posnet/posnet/node/keys"
	"github.com/posnet/posnet/pkg/pause"
)

const (
	interval = 250 * time.Millisecond
	// deadline is how long a payment may take before it counts as failed.
	deadline = time.Minute
)

type payer struct {
	network *client.Network
	key     keys.PrivateKey
	payee   chain.Address
	paid    atomic.Int64
}

func main() {
	fmt.Fprintln(os.Stderr, run(os.Args[1:]))
	os.Exit(1)
}

func run(args []string) error {
	if len(args) != 2 {
		return errors.New("usage: payer KEY-FILE PAYEE")
	}
	p, err := newPayer(args[0], args[1])
	if err != nil {
		return err
	}

	paying, stop := context.WithCancel(context.Background())
	defer stop()
	stopped := make(chan struct{})
	http.HandleFunc("GET /paid", func(w http.ResponseWriter, _ *http.Request) { fmt.Fprint(w, p.paid.Load()) })
	http.HandleFunc("POST /stop", func(w http.ResponseWriter, _ *http.Request) {
		stop()
		<-stopped
		fmt.Fprint(w, p.paid.Load())
	})
	served := make(chan error, 1)
	go func() { served <- http.ListenAndServe(":8080", nil) }()

	for pause.For(paying, interval) {
		if err := p.payNext(); err != nil {
			return err
		}
	}
	close(stopped)
	return <-served
}

func newPayer(keyFile, payee string) (*payer, error) {
	text, err := os.ReadFile(keyFile)
	if err != nil {
		return nil, err
	}
	p := &payer{}
	p.key, err = keys.ParsePrivatePEM(text)
	if err != nil {
		return nil, err
	}
	p.payee, err = chain.ParseAddress(payee)
	if err != nil {
		return nil, err
	}

	ctx, cancel := context.WithTimeout(context.Background(), deadline)
	defer cancel()
	p.network, err = client.Connect(ctx)
	return p, err
}

func (p *payer) payNext() error {
	ctx, cancel := context.WithTimeout(context.Background(), deadline)
	defer cancel()

	name := fmt.Sprint("salary-", p.paid.Load()+1)
	if _, err := p.network.Pay(ctx, p.key, name, client.Payment{To: p.payee, Asset: "POS", Amount: 1, Memo: name}, nil); err != nil {
		return fmt.Errorf("pay %s: %w", name, err)
	}
	p.paid.Add(1)
	return nil
}
