package cosign_test

import (
	"strings"
	"testing"

	"github.com/posnet/posnet/cmd/posnet/internal/cosign"
	"github.com/posnet/posnet/internal/pay/payer"
	"github.com/posnet/posnet/internal/pay/request"
)

func TestADeskIsNotSaidToSendALostRequest(t *testing.T) {
	t.Parallel()
	state := request.State{Status: request.Complete, Deals: []request.Deal{{Status: request.Complete}}}
	for want, lost := range map[string]*payer.LossReport{
		"the desk sends it":             nil,
		"posnet tx approve LINK --wait": {FirstLostHeight: 8},
		"repeat 'posnet tx cancel'":     {FirstLostHeight: 8, Cancellation: true},
	} {
		var out strings.Builder
		cosign.ShowRequestState(&out, &cosign.RequestView{Link: "LINK", Description: &request.Description{State: state}, Lost: lost})
		if !strings.Contains(out.String(), "next\t"+want) {
			t.Errorf("want %q in:\n%s", want, &out)
		}
	}
}
