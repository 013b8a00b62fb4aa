package payer_test

import (
	"strings"
	"testing"

	"github.com/posnet/posnet/hack/testing/clitest"
	"github.com/posnet/posnet/internal/pay/payer"
)

func TestANameBeforeTheFirstBlockGetsAWarning(t *testing.T) {
	t.Parallel()
	d := &desk{t: t}
	d.solo, d.node, _ = clitest.Served(t)
	d.terms.Signer = payer.KeySigner(d.solo.Faucet, d.solo.Faucet.Public())
	var warnings []string
	d.terms.Warn = func(text string) { warnings = append(warnings, text) }
	d.connect(payer.Outbox{Dir: t.TempDir()})

	d.pay(d.order("early", payer.PreferNonce), payer.Pending)
	d.solo.Forge()
	d.pay(d.order("later", payer.PreferNonce), payer.Pending)
	if len(warnings) != 1 || !strings.Contains(warnings[0], `will not record the name "early"`) {
		t.Errorf("got the warnings %q", warnings)
	}
}
