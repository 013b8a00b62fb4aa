// Command payers pays through the Go client for 'bench payments', as payer.mjs and payer.py do through the other clients.
//
//	payers pay JOB        callers pay one name after the other
//	payers paced JOB      begins payments at a fixed rate, whether or not the earlier ones have ended
//	payers batches JOB    signs the same payments itself, sends them in batches, and waits for each batch
//	payers payees NUMBER  prints addresses
//
// JOB is a file with a [job] as JSON. A payer prints a [result], or ends at the first payment that fails.
//
// The benchmark also compiles these files against the last release, so all but name.go use only what it has.
package main

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"os"
	"strconv"
	"syscall"
	"time"

	"github.com/posnet/posnet/client"
	"github.com/posnet/posnet/node/chain"
	"github.com/posnet/posnet/node/keys"
)

// patience is how long a payer may take beyond its job's time.
const patience = 5 * time.Minute

// job is a load. Its names are the prefix and a number, and each is also the memo of its payment.
type job struct {
	Node    string          `json:"node"`
	Key     string          `json:"key"` // a file
	Asset   string          `json:"asset"`
	Amount  uint64          `json:"amount"`
	Payees  []chain.Address `json:"payees"` // they take turns
	Prefix  string          `json:"prefix"`
	Seconds float64         `json:"seconds"` // after which nothing new begins

	// Only for the Go client.
	Spares   []string `json:"spares"`   // URLs that are listed after Node
	StopFile string   `json:"stopFile"` // once it exists, the time is over; "": none

	// For paced.
	Rate   int  `json:"rate"`   // payments a second
	Random bool `json:"random"` // they arrive independently of each other, instead of at equal intervals

	// For pay.
	Callers int `json:"callers"`

	// For batches.
	Batch int `json:"batch"` // transactions in each
	Count int `json:"count"` // transactions in all, whatever the time; 0: until the time is over
	Parts int `json:"parts"` // of each deal; 0: plain transfers of POS, with nonces
}

// result is what a payer has done.
type result struct {
	Paid       int       `json:"paid"`
	Seconds    float64   `json:"seconds"`
	CPUSeconds float64   `json:"cpuSeconds"`
	Millis     []float64 `json:"millis"`            // of each call or batch
	TxBytes    int       `json:"txBytes,omitempty"` // of a signed transaction
}

// payer is a job with its connection.
type payer struct {
	job
	net    *client.Network
	signer *signer
	began  time.Time
}

func main() {
	out, err := run(os.Args[1:])
	if err == nil {
		err = json.NewEncoder(os.Stdout).Encode(out)
	}
	if err != nil {
		fmt.Fprintln(os.Stderr, err)
		os.Exit(1)
	}
}

func run(args []string) (any, error) {
	if len(args) == 2 {
		switch args[0] {
		case "pay":
			return measure(args[1], (*payer).pay)
		case "paced":
			return measure(args[1], (*payer).payAtRate)
		case "batches":
			return measure(args[1], (*payer).sendBatches)
		case "payees":
			n, err := strconv.Atoi(args[1])
			return payees(n), err
		}
	}
	return nil, errors.New("usage: payers pay JOB | paced JOB | batches JOB | payees NUMBER")
}

func payees(n int) []chain.Address {
	var all []chain.Address
	for i := range n {
		all = append(all, keys.FromSeed(chain.Sum([]byte("payee "+strconv.Itoa(i)))).Public())
	}
	return all
}

func measure(jobFile string, load func(*payer, context.Context) (result, error)) (result, error) {
	p := &payer{}
	text, err := os.ReadFile(jobFile)
	if err != nil {
		return result{}, err
	}
	if err := json.Unmarshal(text, &p.job); err != nil {
		return result{}, fmt.Errorf("read %s: %w", jobFile, err)
	}

	ctx, cancel := context.WithTimeout(context.Background(), time.Duration(p.Seconds)*time.Second+patience)
	defer cancel()
	if p.net, err = client.Connect(ctx, append([]string{p.Node}, p.Spares...)...); err != nil {
		return result{}, err
	}
	defer p.net.Close()
	if p.signer, err = newSigner(ctx, p.net, &p.job); err != nil {
		return result{}, err
	}
	sample, err := p.signer.sign(0)
	if err != nil {
		return result{}, err
	}

	cpuBefore := cpuSeconds()
	p.began = time.Now()
	r, err := load(p, ctx)
	r.Seconds, r.CPUSeconds, r.TxBytes = time.Since(p.began).Seconds(), cpuSeconds()-cpuBefore, len(sample)
	return r, err
}

func (j *job) name(i int) string { return j.Prefix + strconv.Itoa(i) }

func (j *job) payee(i int) chain.Address { return j.Payees[i%len(j.Payees)] }

func (p *payer) hasTime() bool {
	if p.StopFile != "" {
		if _, err := os.Stat(p.StopFile); err == nil {
			return false
		}
	}
	return time.Since(p.began).Seconds() < p.Seconds
}

func millisSince(t time.Time) float64 { return 1000 * time.Since(t).Seconds() }

func cpuSeconds() float64 {
	var u syscall.Rusage
	_ = syscall.Getrusage(syscall.RUSAGE_SELF, &u) // it fails only for bad arguments
	return time.Duration(u.Utime.Nano() + u.Stime.Nano()).Seconds()
}
