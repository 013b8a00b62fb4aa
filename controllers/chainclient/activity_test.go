package chainclient_test

import (
	"encoding/json"
	"net/http"
	"net/http/httptest"
	"strconv"
	"strings"
	"testing"
	"time"

	"github.com/posnet/posnet/controllers/chainclient"
	"github.com/posnet/posnet/node/httpapi/api"
)

func TestATransactionIsFoundOnlyWithinTheHeights(t *testing.T) {
	t.Parallel()
	const paidAt = 50
	node := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		from, _ := strconv.Atoi(r.FormValue("cursor"))
		limit, _ := strconv.Atoi(r.FormValue("limit"))
		page := api.BlockPage{Blocks: make([]api.BlockSummary, limit), Next: new(strconv.Itoa(from - limit))}
		if i := from - paidAt; i >= 0 && i < limit {
			page.Blocks[i].TxCount = 1
		}
		w.Header().Set("Content-Type", "application/json")
		_ = json.NewEncoder(w).Encode(page)
	}))
	defer node.Close()
	c, host := chainclient.New(time.Minute), strings.TrimPrefix(node.URL, "http://")
	defer c.CloseIdle()

	for heights, want := range map[[2]uint64]bool{
		{49, 50}: true, {0, 54}: true, {49, 400}: true,
		{50, 400}: false, {0, 49}: false, {60, 55}: false, {0, 1 << 30}: false,
	} {
		got, err := c.HasTransactions(t.Context(), host, "", heights[0], heights[1])
		if err != nil || got != want {
			t.Errorf("above %d and up to %d: %t (%v), want %t", heights[0], heights[1], got, err, want)
		}
	}
}
