package query_test

import (
	"net/http"
	"strings"
	"testing"

	"github.com/posnet/posnet/hack/testing/clitest"
)

func TestTheHistoryKeepsItsOutput(t *testing.T) {
	t.Parallel()
	b := newBooks(t)

	for _, node := range b.pageSizes() {
		checkGolden(t, "history-customer.csv", node.query("history", b.customer, "-o", "csv"))
		checkGolden(t, "history-validator.csv", node.query("history", b.validator, "-o", "csv"))
	}
	checkGolden(t, "history-validator.json", b.query("history", b.validator, "-o", "json"))
}

func TestTheHistoryListsEntriesOfAnUnlistedTransactionAsADeal(t *testing.T) {
	t.Parallel()
	b := newBooks(t)
	withoutReceived := b.behind(func(r *http.Request) {
		if strings.HasSuffix(r.URL.Path, "/transactions") {
			r.URL.RawQuery += "&direction=out"
		}
	})

	got := withoutReceived.query("history", b.validator, "-o", "csv")
	clitest.Shows(t, got, ",deal,1.5,,11.5,"+b.customer)
	checkGolden(t, "history-validator.csv", strings.Replace(got, ",deal,", ",transfer,", 1))
}
