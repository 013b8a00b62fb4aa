package client

import (
	"fmt"

	"github.com/posnet/posnet/node/chain"
	"github.com/posnet/posnet/node/httpapi/api"
)

// entryPageJSON is a page of entries whose addresses are still text. The entries of one transfer name its two accounts
// seven times, and parsing an address is slow, so each is parsed once for the page.
type entryPageJSON struct {
	api.EntryPage
	Entries []entryJSON `json:"entries"`
}

// entryJSON shadows the address fields of [api.Entry] with strings, so that decoding the JSON does not parse them.
type entryJSON struct {
	api.Entry
	Account      string   `json:"account"`
	ApprovedBy   []string `json:"approvedBy"`
	Counterparty string   `json:"counterparty"`
}

// parse returns the page with its addresses.
func (p *entryPageJSON) parse() (*api.EntryPage, error) {
	page := p.EntryPage
	page.Entries = make([]api.Entry, len(p.Entries))

	known := addresses{}
	for i := range p.Entries {
		entry, err := p.Entries[i].parse(known)
		if err != nil {
			return nil, fmt.Errorf("the node sent an invalid entry: %w", err)
		}
		page.Entries[i] = entry
	}
	return &page, nil
}

func (e *entryJSON) parse(known addresses) (api.Entry, error) {
	entry := e.Entry

	account, err := known.parse(e.Account)
	if err != nil {
		return api.Entry{}, err
	}
	entry.Account = account

	if e.Counterparty != "" {
		counterparty, err := known.parse(e.Counterparty)
		if err != nil {
			return api.Entry{}, err
		}
		entry.Counterparty = &counterparty
	}

	for _, text := range e.ApprovedBy {
		key, err := known.parse(text)
		if err != nil {
			return api.Entry{}, err
		}
		entry.ApprovedBy = append(entry.ApprovedBy, key)
	}
	return entry, nil
}

// addresses remembers the addresses that it has parsed.
type addresses map[string]chain.Address

func (a addresses) parse(text string) (chain.Address, error) {
	if address, ok := a[text]; ok {
		return address, nil
	}

	address, err := chain.ParseAddress(text)
	if err != nil {
		return chain.Address{}, err
	}
	a[text] = address
	return address, nil
}
