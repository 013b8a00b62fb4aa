package store

import (
	"encoding/json"
	"encoding/json/jsontext"
	jsonv2 "encoding/json/v2"
	"sync"

	"github.com/posnet/posnet/node/chain"
)

const (
	// maxKnownAddresses limits an [addressCache] to about 3 MiB.
	maxKnownAddresses = 20_000
	// addressJSONBytes is the length of an address as a desk writes it, with its quotes.
	addressJSONBytes = 64
)

// recordRules decode what [json.Unmarshal] decodes, faster. They omit its first pass, which only improves its errors.
var recordRules = jsonv2.JoinOptions(
	json.DefaultOptionsV1(),
	json.ReportErrorsWithLegacySemantics(false),
	jsonv2.WithUnmarshalers(jsonv2.UnmarshalFromFunc((&addressCache{known: map[string]chain.Address{}}).decode)),
)

// addressCache parses each address once. A company's records repeat its accounts, approvers and payees, and checking
// those again would take longer than decoding all the rest. It is safe for concurrent use.
type addressCache struct {
	mu    sync.RWMutex
	known map[string]chain.Address // by their JSON
}

func (c *addressCache) decode(in *jsontext.Decoder, address *chain.Address) error {
	text, err := in.ReadValue()
	if err != nil {
		return err
	}
	c.mu.RLock()
	known, ok := c.known[string(text)]
	c.mu.RUnlock()
	if ok {
		*address = known
		return nil
	}

	if err := json.Unmarshal(text, address); err != nil || len(text) != addressJSONBytes {
		return err
	}
	c.mu.Lock()
	defer c.mu.Unlock()
	if len(c.known) >= maxKnownAddresses {
		clear(c.known)
	}
	c.known[string(text)] = *address
	return nil
}
