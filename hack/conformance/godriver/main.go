// Command godriver lets the conformance suite call the Go client. It uses only the client's public API.
// The README of hack/conformance describes the protocol.
package main

import (
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"os"
	"sync"
	"time"

	"github.com/posnet/posnet/client"
	"github.com/posnet/posnet/node/chain"
)

type settings struct {
	Nodes       []string      `json:"nodes"`
	Outbox      string        `json:"outbox"`
	KeyFile     string        `json:"keyFile"`
	Address     chain.Address `json:"address"`
	SignerURL   string        `json:"signerURL"`
	Token       string        `json:"token"`
	GenesisHash chain.Hash    `json:"genesisHash"`
	TimeoutMs   int64         `json:"timeoutMs"`
}

type request struct {
	ID      int           `json:"id"`
	Op      string        `json:"op"`
	Name    string        `json:"name"`
	To      chain.Address `json:"to"`
	Amount  uint64        `json:"amount,string"`
	Memo    string        `json:"memo"`
	Address chain.Address `json:"address"`
	Cursor  string        `json:"cursor"`
	Count   int           `json:"count"`

	TimeoutMs int64 `json:"timeoutMs"`

	Again bool            `json:"again"`
	Asset string          `json:"asset"`
	For   optionalAddress `json:"for"`
	Parts []part          `json:"parts"`
	File  string          `json:"file"`
	Files []string        `json:"files"`

	Accounts  []chain.Address `json:"accounts"`
	Assets    []string        `json:"assets"`
	BlockHash chain.Hash      `json:"blockHash"`
	Limit     int             `json:"limit"`
	Order     string          `json:"order"`
}

type response struct {
	ID      int        `json:"id"`
	Result  string     `json:"result"`
	TxID    chain.Hash `json:"txId,omitzero"`
	Balance uint64     `json:"balance,string"`
	Height  uint64     `json:"height"`
	Code    string     `json:"code,omitempty"`
	Message string     `json:"message,omitempty"`

	Earlier  bool          `json:"earlier"`
	Status   client.Status `json:"status,omitempty"`
	Reason   string        `json:"reason,omitempty"`
	Stopped  bool          `json:"stopped"`
	File     string        `json:"file,omitempty"`
	Files    []string      `json:"files,omitempty"`
	Missing  uint64        `json:"missing"`
	Address  chain.Address `json:"address,omitzero"`
	Decimals int           `json:"decimals"`

	Rows      []row      `json:"rows,omitempty"`
	Cursor    string     `json:"cursor,omitempty"`
	BlockHash chain.Hash `json:"blockHash,omitzero"`
}

func main() {
	if err := run(); err != nil {
		fmt.Fprintln(os.Stderr, "godriver:", err)
		os.Exit(1)
	}
}

func run() error {
	if len(os.Args) != 2 {
		return errors.New("usage: godriver SETTINGS")
	}
	d := new(driver)
	if err := json.Unmarshal([]byte(os.Args[1]), &d.settings); err != nil {
		return fmt.Errorf("read the settings: %w", err)
	}
	if d.Token != "" {
		if err := os.Setenv("POSNET_API_TOKEN", d.Token); err != nil {
			return err
		}
	}

	var running sync.WaitGroup
	defer running.Wait()
	requests := json.NewDecoder(os.Stdin)
	for {
		var r request
		err := requests.Decode(&r)
		if errors.Is(err, io.EOF) {
			return nil
		}
		if err != nil {
			return fmt.Errorf("read a request: %w", err)
		}

		running.Go(func() {
			timeout := time.Duration(cmp.Or(r.TimeoutMs, d.TimeoutMs)) * time.Millisecond
			ctx, cancel := context.WithTimeout(context.Background(), timeout)
			defer cancel()

			earlier := false
			out := d.perform(client.OnEarlier(ctx, func(client.Receipt) { earlier = true }), r)
			out.Earlier = earlier
			out.ID = r.ID
			_ = json.NewEncoder(os.Stdout).Encode(out) // one write, which os.File does not interleave with others
		})
	}
}
