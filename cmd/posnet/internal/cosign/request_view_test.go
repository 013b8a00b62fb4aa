package cosign_test

import (
	"strings"
	"testing"

	"github.com/posnet/posnet/cmd/posnet/internal/cosign"
	"github.com/posnet/posnet/internal/pay/request"
)

func TestACancellationDoesNotClaimADealWhoseBlockIsPruned(t *testing.T) {
	t.Parallel()
	state := request.State{Status: request.Final, Deals: []request.Deal{{Status: request.Unknown}, {Status: request.Final}}}

	var out strings.Builder
	cosign.ShowRequestState(&out, &cosign.RequestView{Description: &request.Description{Cancellation: true, State: state}})
	if want := "not cancelled\t1 of 2 deals"; !strings.Contains(out.String(), want) {
		t.Errorf("want %q in:\n%s", want, &out)
	}
}
