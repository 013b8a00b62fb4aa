package apitls_test

import (
	"bytes"
	"encoding/json"
	"slices"
	"strings"
	"testing"
	"time"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/posnet/posnet/api/v1alpha1"
	"github.com/posnet/posnet/controllers/internal/apitls"
	"github.com/posnet/posnet/hack/testing/tlstest"
)

const (
	host = "web-api.shop.svc"
	day  = 24 * time.Hour
)

var start = time.Date(2030, time.January, 1, 0, 0, 0, 0, time.UTC)

// issue returns the Secret of a certificate for host, with an authority in ca.crt unless that is nil.
func issue(t testing.TB, o tlstest.Options, ca *tlstest.Certificate) *apitls.Pair {
	t.Helper()
	if o.Host == "" {
		o.Host = host
	}
	c := tlstest.New(t, o)
	pair := &apitls.Pair{Chain: c.Chain, Key: c.Key}
	if ca != nil {
		pair.CA = ca.Chain
	}
	return pair
}

func issueBy(t testing.TB, ca *tlstest.Certificate) *apitls.Pair {
	t.Helper()
	return issue(t, tlstest.Options{Issuer: ca}, ca)
}

// step is an event, and what the next decision makes of it.
type step struct {
	after  time.Duration
	source *apitls.Pair        // the new content of the Secret; nil: unchanged
	change func(*apitls.Input) // any other event

	serves    *apitls.Pair
	publishes [][]byte // the authorities, in order
	accepts   int      // certificates; 0 means 1 if one is served
	reason    string   // empty: CertificateValid
	says      string
}

func deleteSource(in *apitls.Input)    { in.Source = nil }
func deleteCopy(in *apitls.Input)      { in.Stored.Copy = nil }
func deleteConfigMap(in *apitls.Input) { in.Stored = apitls.State{Copy: in.Stored.Copy} }
func switchPods(in *apitls.Input)      { in.PodsSwitched = in.Stored.Record.AwaitsPods(in.Now) }

func of(certificates ...*tlstest.Certificate) (authorities [][]byte) {
	for _, c := range certificates {
		authorities = append(authorities, c.Chain)
	}
	return authorities
}

// play runs the steps. Each decision starts from what is stored, as after a restart of the operator, and is made twice.
func play(t *testing.T, steps []step) {
	t.Helper()
	in := apitls.Input{Secret: "tls", Host: host, Now: start}
	var last *metav1.Condition
	for i, s := range steps {
		in.Now = in.Now.Add(s.after)
		if s.source != nil {
			in.Source = s.source
		}
		if s.change != nil {
			s.change(&in)
		}

		in.Stored = throughJSON(t, apitls.Decide(in).State)
		in.PodsSwitched = false
		in.Mounted = in.Mounted || in.Stored.Copy != nil
		plan := apitls.Decide(in)
		if a, b := encode(t, in.Stored), encode(t, plan.State); !bytes.Equal(a, b) {
			t.Errorf("step %d: a second decision writes again:\n%s\n%s", i, a, b)
		}

		c := plan.Report(in, last).Condition
		if last == nil || last.Status != c.Status {
			c.LastTransitionTime = metav1.NewTime(in.Now)
		} else {
			c.LastTransitionTime = last.LastTransitionTime
		}
		last = &c
		s.check(t, i, plan, c)
	}
}

func (s step) check(t *testing.T, i int, plan apitls.Plan, c metav1.Condition) {
	t.Helper()
	if !plan.Copy.Equal(s.serves) {
		t.Errorf("step %d: another certificate is served", i)
	}
	if !bytes.Equal(plan.Authorities, slices.Concat(s.publishes...)) {
		t.Errorf("step %d: %d authorities are published, want %d others",
			i, bytes.Count(plan.Authorities, []byte("BEGIN")), len(s.publishes))
	}
	if s.accepts == 0 && s.serves != nil {
		s.accepts = 1
	}
	if len(plan.Accepted) != s.accepts {
		t.Errorf("step %d: the operator accepts %d certificates, want %d", i, len(plan.Accepted), s.accepts)
	}
	if s.reason == "" {
		s.reason = v1alpha1.ReasonCertificateValid
	}
	if c.Reason != s.reason || !strings.Contains(c.Message, s.says) {
		t.Errorf("step %d: got %s %q, want %s with %q", i, c.Reason, c.Message, s.reason, s.says)
	}
}

func encode(t *testing.T, s apitls.State) []byte {
	t.Helper()
	text, err := json.Marshal(s)
	if err != nil {
		t.Fatal(err)
	}
	return text
}

func throughJSON(t *testing.T, s apitls.State) (stored apitls.State) {
	t.Helper()
	if err := json.Unmarshal(encode(t, s), &stored); err != nil {
		t.Fatal(err)
	}
	return stored
}

func TestARenewalFailsNoRequest(t *testing.T) {
	t.Parallel()
	const wait = apitls.Propagation
	A, B, C := tlstest.NewAuthority(t), tlstest.NewAuthority(t), tlstest.NewAuthority(t)
	a, a2, b, b2, c := issueBy(t, A), issueBy(t, A), issueBy(t, B), issueBy(t, B), issueBy(t, C)
	first := step{source: a, serves: a, publishes: of(A), says: "valid until 2100-01-01T00:00:00Z"}
	announced := step{source: b, serves: a, publishes: of(A, B), says: "a new authority"}

	viaA := issue(t, tlstest.Options{Issuer: tlstest.New(t, tlstest.Options{Issuer: A, Authority: true})}, A)
	public := issue(t, tlstest.Options{Issuer: C}, nil)
	self, self2 := issue(t, tlstest.Options{}, nil), issue(t, tlstest.Options{}, nil)
	self2.CA = self2.Chain // as cert-manager writes it
	aWithBoth := &apitls.Pair{Chain: a.Chain, Key: a.Key, CA: slices.Concat(A.Chain, B.Chain)}
	brief := issue(t, tlstest.Options{Issuer: A, NotBefore: start, NotAfter: start.Add(time.Minute)}, A)

	for name, steps := range map[string][]step{
		"the same authority is served at once": {first, {source: a2, serves: a2, publishes: of(A), accepts: 2}},
		"so is a new intermediate certificate": {first, {source: viaA, serves: viaA, publishes: of(A), accepts: 2}},
		"a new authority is published first, and the old one dropped last": {
			first, announced,
			{after: wait - time.Second, serves: a, publishes: of(A, B)},
			{after: time.Second, serves: b, publishes: of(B, A), accepts: 2},
			{after: time.Minute, change: switchPods, serves: b, publishes: of(B, A), accepts: 2},
			{after: day, serves: b, publishes: of(B, A), accepts: 2},
			{change: switchPods, serves: b, publishes: of(B)},
		},
		"a second new authority waits for its own time": {
			first, announced,
			{after: wait - time.Minute, source: c, serves: a, publishes: of(A, C)},
			{after: time.Minute, serves: a, publishes: of(A, C)},
			{after: wait, serves: c, publishes: of(C, A), accepts: 2},
		},
		"a second certificate of the new authority does not wait longer": {
			first, announced,
			{after: wait - time.Minute, source: b2, serves: a, publishes: of(A, B)},
			{after: time.Minute, serves: b2, publishes: of(B, A), accepts: 2},
		},
		"a renewal before the pods have switched keeps all authorities": {
			first, announced,
			{after: wait, serves: b, publishes: of(B, A), accepts: 2},
			{source: c, serves: b, publishes: of(B, C, A), accepts: 2},
			{after: wait, serves: c, publishes: of(C, B, A), accepts: 3},
		},
		"a renewal that is taken back is forgotten": {first, announced, {source: a, serves: a, publishes: of(A)}},
		"an authority that ca.crt has long had needs no wait": {
			first,
			{source: aWithBoth, serves: aWithBoth, publishes: of(A, B)},
			{after: wait, source: b, serves: b, publishes: of(B, A), accepts: 2},
		},
		"an authority that ca.crt has just got does": {
			first,
			{source: aWithBoth, serves: aWithBoth, publishes: of(A, B)},
			{after: time.Minute, source: b, serves: aWithBoth, publishes: of(A, B), says: "a new authority"},
		},
		"without ca.crt, clients use their system's authorities": {
			{source: public, serves: public},
			{source: a, serves: public, publishes: of(A)},
			{after: wait, serves: a, publishes: of(A), accepts: 2},
			{source: public, serves: public, publishes: of(A), accepts: 2},
			{after: wait, change: switchPods, serves: public},
		},
		"a self-signed certificate is its own authority": {
			{source: self, serves: self, publishes: [][]byte{self.Chain}},
			{source: self2, serves: self, publishes: [][]byte{self.Chain, self2.Chain}},
			{after: wait, serves: self2, publishes: [][]byte{self2.Chain, self.Chain}, accepts: 2},
		},
		"the wait ends when the served certificate expires": {
			{source: brief, serves: brief, publishes: of(A)},
			{source: b, serves: brief, publishes: of(A, B)},
			{after: 2 * time.Minute, serves: b, publishes: of(B, A), accepts: 2},
		},
		"another Secret is a renewal": {
			first,
			{source: b, change: func(in *apitls.Input) { in.Secret = "other" }, serves: a, publishes: of(A, B), says: "Secret other"},
		},
		"a deleted copy is restored at once": {
			first, announced,
			{change: deleteCopy, serves: b, publishes: of(B, A), accepts: 2},
		},
		"a deleted ConfigMap starts the wait again": {
			first, announced,
			{after: wait, change: deleteConfigMap, serves: a, publishes: of(A, B)},
			{after: wait, serves: b, publishes: of(B, A), accepts: 2},
		},
		"an authority that was added by hand is removed": {
			first,
			{change: func(in *apitls.Input) { in.Stored.Authorities = slices.Concat(A.Chain, B.Chain) }, serves: a, publishes: of(A)},
		},
		"a crash between the two writes repeats the second": {
			first, announced,
			{after: wait, serves: b, publishes: of(B, A), accepts: 2},
			{change: func(in *apitls.Input) { in.Stored.Copy = a }, serves: b, publishes: of(B, A), accepts: 2},
		},
		"a pause changes nothing, and does not count as publication": {
			first,
			{source: b, change: func(in *apitls.Input) { in.Paused = true }, serves: a, publishes: of(A), says: "spec.paused"},
			{after: day, change: func(in *apitls.Input) { in.Paused = false }, serves: a, publishes: of(A, B)},
		},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			play(t, steps)
		})
	}
}

func TestAnUnusableSecretIsReportedAndNeverServed(t *testing.T) {
	t.Parallel()
	A, B := tlstest.NewAuthority(t), tlstest.NewAuthority(t)
	good, other := issueBy(t, A), issueBy(t, A)
	expiredCA := tlstest.New(t, tlstest.Options{Authority: true, NotAfter: start.Add(-day)})
	intermediate := tlstest.New(t, tlstest.Options{Issuer: A, Authority: true})
	incomplete := issue(t, tlstest.Options{Issuer: intermediate}, A)
	incomplete.Chain = bytes.TrimSuffix(incomplete.Chain, intermediate.Chain)
	damaged := []byte("-----BEGIN CERTIFICATE-----\nAAAA\n-----END CERTIFICATE-----\n")

	for says, bad := range map[string]*apitls.Pair{
		"private key does not match":            {Chain: good.Chain, Key: other.Key},
		"are not a certificate and its key":     {Chain: good.Chain},
		"damaged certificate":                   {Chain: slices.Concat(good.Chain, damaged), Key: good.Key},
		"at most 64 KiB":                        {Chain: bytes.Repeat(good.Chain, 200), Key: good.Key},
		"ca.crt has no certificate":             {Chain: good.Chain, Key: good.Key, CA: []byte("none")},
		"ca.crt does not verify":                issue(t, tlstest.Options{Issuer: A}, B),
		"intermediate certificates":             incomplete,
		"lacks the DNS name " + host:            issue(t, tlstest.Options{Issuer: A, Host: "web-api"}, A),
		"expired at 2029-12-31T00:00:00Z":       issue(t, tlstest.Options{Issuer: A, NotAfter: start.Add(-day)}, A),
		"not valid before 2030-01-02T00:00:00Z": issue(t, tlstest.Options{Issuer: A, NotBefore: start.Add(day)}, A),
		"an authority of the certificate":       issueBy(t, expiredCA),
	} {
		t.Run(says, func(t *testing.T) {
			t.Parallel()
			play(t, []step{
				{source: bad, reason: v1alpha1.ReasonCertificateInvalid, says: says},
				{source: good, serves: good, publishes: of(A)},
				{source: bad, serves: good, publishes: of(A), reason: v1alpha1.ReasonCertificateInvalid, says: "keep the last good"},
			})
		})
	}
}

func TestAMissingOrEndingCertificateIsReportedInTime(t *testing.T) {
	t.Parallel()
	const waiting, missing = v1alpha1.ReasonWaitingForCertificate, v1alpha1.ReasonCertificateMissing
	const expiring, expired = v1alpha1.ReasonCertificateExpiring, v1alpha1.ReasonCertificateExpired
	A := tlstest.NewAuthority(t)
	a := issueBy(t, A)
	quarter := issue(t, tlstest.Options{Issuer: A, NotBefore: start, NotAfter: start.Add(90 * day)}, A)
	early := issue(t, tlstest.Options{Issuer: A, NotBefore: start.Add(2 * time.Second)}, A)
	ending := tlstest.New(t, tlstest.Options{Authority: true, NotAfter: start.Add(day)})
	ofEnding := issueBy(t, ending)

	for name, steps := range map[string][]step{
		"the first Secret may take two minutes": {
			{reason: waiting, says: host},
			{after: time.Minute, reason: waiting},
			{after: time.Minute, reason: missing, says: "the pods stay as they are"},
			{reason: missing},
			{source: a, serves: a, publishes: of(A)},
		},
		"a later one may not": {
			{source: a, serves: a, publishes: of(A)},
			{change: deleteSource, serves: a, publishes: of(A), reason: missing, says: "keep the last good"},
			{change: deleteCopy, publishes: of(A), accepts: 1, reason: missing, says: "no pod can start"},
		},
		"the clock of the issuer may be ahead": {
			{source: early, reason: waiting},
			{after: 2 * time.Second, serves: early, publishes: of(A)},
		},
		"an expiry is announced, and pods still start after it": {
			{source: quarter, serves: quarter, publishes: of(A)},
			{after: 80 * day, serves: quarter, publishes: of(A)},
			{after: 2 * day, serves: quarter, publishes: of(A), reason: expiring, says: "2030-04-01T00:00:00Z"},
			{after: 9 * day, serves: quarter, publishes: of(A), reason: expired, says: "renew Secret tls"},
			{change: deleteCopy, serves: quarter, publishes: of(A), reason: expired},
			{change: deleteSource, serves: quarter, publishes: of(A), reason: expired, says: "does not exist"},
			{source: a, serves: a, publishes: of(A), accepts: 2},
		},
		"so is that of the authority": {{source: ofEnding, serves: ofEnding, publishes: of(ending), reason: expiring, says: "2030-01-02"}},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			play(t, steps)
		})
	}
}

func TestTheReportHasTheEarliestExpiryBeforeAndAfterIt(t *testing.T) {
	t.Parallel()
	end := start.Add(2 * day)
	root := tlstest.NewAuthority(t)
	endingRoot := tlstest.New(t, tlstest.Options{Authority: true, NotAfter: end})
	endingTeam := tlstest.New(t, tlstest.Options{Issuer: root, Authority: true, NotAfter: end})
	bundled := issue(t, tlstest.Options{Issuer: root, NotAfter: end}, root)
	bundled.CA = slices.Concat(tlstest.New(t, tlstest.Options{Authority: true, NotAfter: start.Add(day)}).Chain, root.Chain)

	for name, source := range map[string]*apitls.Pair{
		"the root in ca.crt":                 issueBy(t, endingRoot),
		"an intermediate":                    issue(t, tlstest.Options{Issuer: endingTeam}, root),
		"an intermediate without ca.crt":     issue(t, tlstest.Options{Issuer: endingTeam}, nil),
		"the leaf, beside an unrelated root": bundled,
	} {
		in := apitls.Input{Secret: "tls", Host: host, Source: source, Now: start}
		in.Stored = apitls.Decide(in).State
		for _, in.Now = range []time.Time{start, end.Add(day)} {
			if got := apitls.Decide(in).Report(in, nil).Expires; !got.Equal(end) {
				t.Errorf("%s, at %v: the expiry is %v, want %v", name, in.Now, got, end)
			}
		}
	}
}

func FuzzDecide(f *testing.F) {
	good := issueBy(f, tlstest.NewAuthority(f))
	f.Add(good.Chain, good.Key, good.CA)
	f.Add(good.CA, good.Key, good.Key)
	f.Fuzz(func(t *testing.T, chain, key, ca []byte) {
		in := apitls.Input{Secret: "tls", Host: host, Now: start, Source: &apitls.Pair{Chain: chain, Key: key, CA: ca}}
		in.Stored = apitls.State{Copy: good, Authorities: ca}

		plan := apitls.Decide(in)
		if plan.Copy == nil || plan.Report(in, nil).Condition.Reason == "" {
			t.Error("the served certificate is lost, or not reported")
		}
		if bytes.Contains(plan.Authorities, []byte("PRIVATE KEY")) {
			t.Error("a key is published")
		}
	})
}
