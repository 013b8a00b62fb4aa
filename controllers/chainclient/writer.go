package chainclient

import (
	"context"
	"encoding/json"
	"fmt"
	"io"
	"net"
	"net/http"

	"github.com/posnet/posnet/internal/archive/progress"
)

// Writer asks the writer of a backup for its status. host is an IP address, with the port unless it is 9464.
func (c *Client) Writer(ctx context.Context, host string) (progress.Status, error) {
	if _, _, err := net.SplitHostPort(host); err != nil {
		host = net.JoinHostPort(host, "9464")
	}
	request, err := http.NewRequestWithContext(ctx, http.MethodGet, "http://"+host+progress.Path, nil)
	if err != nil {
		return progress.Status{}, err
	}
	response, err := c.http.Do(request)
	if err != nil {
		return progress.Status{}, err
	}
	defer response.Body.Close()
	if response.StatusCode != http.StatusOK {
		return progress.Status{}, fmt.Errorf("the writer at %s answers with status %d", host, response.StatusCode)
	}

	var s progress.Status
	if err := json.NewDecoder(io.LimitReader(response.Body, maxSmall)).Decode(&s); err != nil {
		return progress.Status{}, fmt.Errorf("read the status of the writer at %s: %w", host, err)
	}
	s.Problem, s.SnapshotProblem = clip(s.Problem, 600), clip(s.SnapshotProblem, 600)
	return s, nil
}
