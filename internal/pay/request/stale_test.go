package request_test

import (
	"testing"
	"time"

	"github.com/posnet/posnet/internal/pay/payer"
	"github.com/posnet/posnet/node/chain"
	"github.com/posnet/posnet/node/httpapi/api"
	"github.com/posnet/posnet/node/httpapi/connection"
)

func TestARunIsNotSentToANodeThatHasMissedALoss(t *testing.T) {
	t.Parallel()
	stale, recovered := newCompany(t), newCompany(t)
	first := recovered.solo.Tip() + 1
	recovered.solo.Losses = api.Losses{{Recovery: chain.Hash{1}, FirstHeight: first, EmptyUntil: first}}
	recovered.solo.Forge()
	r := recovered.approved(recovered.run("may", recovered.rows(1, 3)), recovered.Alice, recovered.Bob)

	recovered.connect(stale.url, recovered.url)
	recovered.send(connection.WithFirstTimeout(t.Context(), time.Minute), r, payer.Paid)
	recovered.hasPaid(3)
	stale.hasPaid(0)
}
