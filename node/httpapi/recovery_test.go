package httpapi_test

import (
	"net/http"
	"testing"

	"github.com/posnet/posnet/node/httpapi"
	"github.com/posnet/posnet/node/httpapi/api"
)

func TestTheReportForARecoveryListsStakersOnlyOnRequest(t *testing.T) {
	t.Parallel()
	w := newWorld(t, httpapi.Options{})
	w.get("/recovery").is(http.StatusServiceUnavailable, nil)

	w.serve(httpapi.Options{Recovery: w.Report})
	w.Forge()
	var plain, full api.RecoveryReport
	w.get("/recovery").is(http.StatusOK, &plain)
	w.get("/recovery?stakers=true").is(http.StatusOK, &full)
	if len(plain.Stakers) != 0 || len(full.Stakers) != 1 || full.Height != 1 {
		t.Errorf("the reports are %+v and %+v", plain, full)
	}
	w.ask(http.MethodGet, httpapi.BasePath+"/recovery?stakers=many", "", false).is(http.StatusBadRequest, nil)
}
