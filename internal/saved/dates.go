package saved

import (
	"context"
	"time"
)

// Dates say how old a restored network is. Each is zero if it is unknown.
type Dates struct {
	// SavedAt is when the file was saved.
	SavedAt time.Time `json:"savedAt,omitzero"`
	// BlockTime is the time of the last restored block.
	BlockTime time.Time `json:"blockTime,omitzero"`
}

// DatesOf returns those of a network that is restored up to a height, and waits for its recovery.
func (c *Cluster) DatesOf(ctx context.Context, name string, pods []string, height uint64) Dates {
	dates := Dates{BlockTime: c.blockTime(ctx, pods, height)}
	found, _ := c.get(ctx, accessOf(name))
	if access := found[accessOf(name)]; access != nil {
		dates.SavedAt, _ = time.Parse(time.RFC3339, access.Metadata.Annotations[savedAtAnnotation])
	}
	return dates
}

// blockTime asks a few pods, until one has that height.
func (c *Cluster) blockTime(ctx context.Context, pods []string, height uint64) time.Time {
	const maxAsked = 3
	for _, pod := range pods[:min(len(pods), maxAsked)] {
		var status struct {
			Height    uint64
			BlockTime time.Time
		}
		out, err := c.Kubectl(ctx, nil, "exec", pod, "--container=node", "--", "posnet", "query", "status", "--output=json")
		if err == nil && unmarshal(out, &status) == nil && status.Height == height {
			return status.BlockTime
		}
	}
	return time.Time{}
}
