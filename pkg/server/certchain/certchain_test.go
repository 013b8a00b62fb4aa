package certchain_test

import (
	"crypto/x509"
	"testing"
	"time"

	"github.com/posnet/posnet/hack/testing/tlstest"
	"github.com/posnet/posnet/pkg/server/certchain"
)

func TestTheEarliestExpiryAboveACertificateCounts(t *testing.T) {
	t.Parallel()
	issue := func(issuer *tlstest.Certificate, year int) *tlstest.Certificate {
		end := time.Date(year, time.January, 1, 0, 0, 0, 0, time.UTC)
		return tlstest.New(t, tlstest.Options{Issuer: issuer, Authority: true, NotAfter: end})
	}
	root := issue(nil, 2031)
	team := issue(root, 2032)
	leaf := issue(team, 2034).Leaf
	renewed := *team.Leaf // the same name and key
	renewed.NotAfter = renewed.NotAfter.AddDate(1, 0, 0)

	type list = []*x509.Certificate
	for name, c := range map[string]struct {
		leaf        *x509.Certificate
		authorities list
		want        int
	}{
		"no authority is known":      {leaf, nil, 2034},
		"the leaf ends first":        {issue(team, 2030).Leaf, list{team.Leaf, root.Leaf}, 2030},
		"the intermediate":           {leaf, list{team.Leaf}, 2032},
		"the root, listed first":     {leaf, list{root.Leaf, team.Leaf}, 2031},
		"an unrelated expired root":  {leaf, list{issue(nil, 2001).Leaf, team.Leaf}, 2032},
		"a renewal, listed last":     {leaf, list{team.Leaf, &renewed}, 2033},
		"a renewal, listed first":    {leaf, list{&renewed, team.Leaf}, 2033},
		"a certificate signs itself": {root.Leaf, list{root.Leaf}, 2031},
	} {
		if got := certchain.Expiry(c.leaf, c.authorities); got.Year() != c.want {
			t.Errorf("%s: the expiry is %v, want the year %d", name, got, c.want)
		}
	}
}
