package measure

import (
	"testing"

	"github.com/prometheus/client_golang/prometheus/testutil"

	"github.com/posnet/posnet/node/chain"
)

func TestEveryRefusalAndEveryDropIsCountedUnderItsReason(t *testing.T) {
	t.Parallel()
	m := &NewMetrics().Mempool
	for _, code := range chain.RefusalCodes() {
		if code == chain.RefusedDuplicate {
			continue
		}
		Admissions{Metrics: m}.Refused(chain.Refuse(code, "because"))
		m.Dropped(string(code))

		refused := testutil.ToFloat64(m.Rejects.WithLabelValues(string(code)))
		dropped := testutil.ToFloat64(m.Drops.WithLabelValues(string(code)))
		if refused != 1 || dropped != 1 {
			t.Errorf("%s has %v refusals and %v drops, want 1 of each", code, refused, dropped)
		}
	}
}
