package follower

import (
	"crypto/x509"
	"fmt"
	"log/slog"
	"net/http"
	"strings"
	"testing"

	"github.com/prometheus/client_golang/prometheus/testutil"

	"github.com/posnet/posnet/hack/testing/golden"
	"github.com/posnet/posnet/internal/service/delivery"
	"github.com/posnet/posnet/internal/service/health"
	"github.com/posnet/posnet/node/httpapi/api"
)

// Dashboards, alerts and docs/metrics.md are checked against this list.
func TestTheListOfMetricsIsTheGoldenOne(t *testing.T) {
	t.Parallel()
	registry := newProgress(health.NewMonitor(slog.New(slog.DiscardHandler))).registry
	families, err := registry.Gather()
	must(t, err)

	var list strings.Builder
	var names []string
	for _, f := range families {
		if strings.HasPrefix(f.GetName(), "posnet_") {
			names = append(names, f.GetName())
			fmt.Fprintf(&list, "%s{} %s\n    %s\n", f.GetName(), strings.ToLower(f.GetType().String()), f.GetHelp())
		}
	}
	if problems, err := testutil.GatherAndLint(registry, names...); err != nil || len(problems) > 0 {
		t.Errorf("the metrics break conventions: %v %v", problems, err)
	}

	golden.Check(t, "testdata/metrics.golden", list.String())
}

func TestTheStatusHasTheCodeOfItsProblem(t *testing.T) {
	t.Parallel()
	for name, c := range map[string]struct {
		err  error
		want string
	}{
		"401":                       {&rejection{status: http.StatusUnauthorized}, delivery.ProblemUnauthorized},
		"403":                       {&rejection{status: http.StatusForbidden}, delivery.ProblemUnauthorized},
		"422":                       {&rejection{status: http.StatusUnprocessableEntity}, delivery.ProblemOther},
		"the receiver is untrusted": {withoutURL(x509.UnknownAuthorityError{}), delivery.ProblemUnknownAuthority},
		"a node is untrusted":       {x509.UnknownAuthorityError{}, delivery.ProblemOther},
	} {
		p := newProgress(health.NewMonitor(slog.New(slog.DiscardHandler)))
		p.failed(fmt.Errorf("attempt: %w", c.err))
		if got := p.status().ProblemCode; got != c.want {
			t.Errorf("%s: the code is %q, want %q", name, got, c.want)
		}

		p.end()
		if got := p.status().ProblemCode; got != "" {
			t.Errorf("%s: after a success, the code is %q", name, got)
		}
	}
}

func TestANodeThatHearsValidatorsThatAreBehindIsNotCutOff(t *testing.T) {
	t.Parallel()
	if !knowsNewestBlock(&api.Status{OnlineStake: 2, TrailingStake: 1, TotalStake: 4}) {
		t.Error("a node that hears three of four validators counts as cut off")
	}
}
