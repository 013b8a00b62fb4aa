package client

import (
	"context"
	"net/url"
	"strconv"
)

// RawBlocks is a range of encoded blocks from a height on, as docs/formats.md specifies it.
func (c *Client) RawBlocks(ctx context.Context, from uint64) ([]byte, error) {
	return c.raw(ctx, "/raw/blocks", url.Values{"from": {strconv.FormatUint(from, 10)}})
}

// RawState is the encoded description of the ledger's state at a height, with the manifest of the chunks that
// [Client.RawChunk] reads. With height 0 the node chooses a recent one. Only the same node can answer later calls about
// it.
func (c *Client) RawState(ctx context.Context, height uint64) ([]byte, error) {
	query := url.Values{}
	if height > 0 {
		query.Set("height", strconv.FormatUint(height, 10))
	}
	return c.raw(ctx, "/raw/state", query)
}

// RawChunk is an encoded chunk of a state that [Client.RawState] has described.
func (c *Client) RawChunk(ctx context.Context, height, index uint64) ([]byte, error) {
	return c.raw(ctx, "/raw/state", url.Values{
		"height": {strconv.FormatUint(height, 10)},
		"chunk":  {strconv.FormatUint(index, 10)},
	})
}

func (c *Client) raw(ctx context.Context, path string, query url.Values) ([]byte, error) {
	answer, err := get[[]byte](ctx, c, path, query)
	if err != nil {
		return nil, err
	}
	return *answer, nil
}
