package e2e

import (
	"context"
	"fmt"
	"iter"
	"maps"
	"slices"

	"github.com/posnet/posnet/node/httpapi/api"
	nodeclient "github.com/posnet/posnet/node/httpapi/client"
)

// This file compares all entries of a company's chain with its database and its receiver.

// chainEntries returns the entries of all accounts and assets, up to a height or further.
func (c *company) chainEntries(node *nodeclient.Client, height uint64) (entries []api.Entry) {
	c.t.Helper()
	query := api.EntryQuery{Assets: []string{api.AllAssets}, Limit: api.MaxEntries}
	eventually(c.t, fmt.Sprintf("the entries up to block %d are read", height), func(ctx context.Context) error {
		page, err := node.Entries(ctx, query)
		if err != nil {
			return err
		}
		entries, query = append(entries, page.Entries...), query.After(page)
		if page.More || page.Height < height {
			return fmt.Errorf("they reach block %d", page.Height)
		}
		return nil
	})
	return entries
}

// describeEntries returns a sorted line for each entry up to a height, as [company.exportedUpTo] does.
func describeEntries(entries iter.Seq[api.Entry], height uint64) (lines []string) {
	for e := range entries {
		if e.Height <= height {
			lines = append(lines, fmt.Sprintf("%s|%s|%s|%s|%d", e.ID, e.Account, e.Kind, e.Asset, int64(e.Amount)))
		}
	}
	slices.Sort(lines)
	return lines
}

func (c *company) exportedUpTo(ctx context.Context, height uint64) ([]string, error) {
	const query = `SELECT id, account, kind, asset, units FROM posnet.entries WHERE kind <> 'opening' AND height <= %d`
	lines, err := c.db.Query(ctx, fmt.Sprintf(query, height))
	slices.Sort(lines)
	return lines, err
}

func (c *company) postedUpTo(height uint64) []string {
	entries, _ := c.receiver.received()
	return describeEntries(maps.Values(entries), height)
}

// booksEqual waits until the database and the receiver have exactly the chain's entries up to a height.
func (c *company) booksEqual(entries []api.Entry, height uint64) {
	c.t.Helper()
	want := describeEntries(slices.Values(entries), height)
	differs := func(holder string, got []string) error {
		if slices.Equal(got, want) {
			return nil
		}
		same := 0
		for same < min(len(got), len(want)) && got[same] == want[same] {
			same++
		}
		return fmt.Errorf("the %s has %d, and first differs with %q from %q", holder, len(got),
			got[same:min(same+1, len(got))], want[same:min(same+1, len(want))])
	}

	eventually(c.t, fmt.Sprintf("the books have the chain's %d entries", len(want)), func(ctx context.Context) error {
		exported, err := c.exportedUpTo(ctx, height)
		if err != nil {
			return err
		}
		if err := differs("database", exported); err != nil {
			return err
		}
		return differs("receiver", c.postedUpTo(height))
	})
}
