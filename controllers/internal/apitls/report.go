package apitls

import (
	"errors"
	"fmt"
	"time"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/posnet/posnet/api/v1alpha1"
	"github.com/posnet/posnet/controllers/policy"
)

const (
	// issueTimeout is how long the first certificate may take to arrive, as from cert-manager.
	issueTimeout = 2 * time.Minute
	// clockSkew is how far the clock of an issuer may be ahead without that being a problem.
	clockSkew = time.Minute
	// The expiry is announced for the last tenth of a certificate's lifetime, but at most for maxWarning. By default,
	// cert-manager renews it before the last third.
	warningShare = 10
	maxWarning   = 14 * 24 * time.Hour
)

// Report is what the status says about a network's certificates.
type Report struct {
	// Condition is CertificatesReady. It is zero if the network has no such condition.
	Condition metav1.Condition
	// Problems are for the conditions Degraded and Progressing.
	Problems []policy.Problem
	// Expires is when the served certificate or one of its authorities expires, or has expired. It is zero if none is served.
	Expires time.Time
}

// Report describes the plan of a network with spec.api.tlsSecret. last is the stored condition, or nil.
func (p Plan) Report(in Input, last *metav1.Condition) Report {
	r := p.describe(in, last)
	if p.served == nil {
		return r
	}

	var err error
	r.Expires, err = p.served.check(in.Host, in.Now)
	if err != nil {
		r.Expires = p.served.expiry()
	}
	return r
}

// describe is the condition and the problems of a report.
func (p Plan) describe(in Input, last *metav1.Condition) Report {
	fault := p.sourceFault
	if validSoon(in, fault) {
		fault = nil
	}

	firstUse := p.served == nil && !in.Mounted
	switch {
	case firstUse && errors.Is(fault, errMissing) && !overdue(last, in.Now):
		return waiting("waiting for Secret %s to have a certificate for %s", in.Secret, in.Host)
	case fault != nil:
		return p.unusableSecret(in, fault)
	case p.Current == nil:
		return waiting("the certificate of Secret %s is not in use yet", in.Secret)
	}

	expires, err := p.served.check(in.Host, in.Now)
	lifetime := expires.Sub(p.served.chain[0].NotBefore)
	switch {
	case err != nil && in.Paused:
		return problem(v1alpha1.ReasonCertificateExpired,
			"clients refuse the API, because %v: remove spec.paused, and the pods get that of Secret %s", err, in.Secret)
	case err != nil:
		return waiting("%v, and that of Secret %s is not valid yet", err, in.Secret)
	case p.next != nil && in.Paused:
		return valid("Secret %s has a new certificate, which the pods get once spec.paused is removed", in.Secret)
	case p.next != nil:
		return valid("Secret %s has a certificate of a new authority, which the pods serve once clients have had "+
			"%.0f minutes to get that authority", in.Secret, Propagation.Minutes())
	case expires.Sub(in.Now) < min(lifetime/warningShare, maxWarning):
		return warning(v1alpha1.ReasonCertificateExpiring,
			"the certificate of Secret %s or its authority expires at %s: renew it", in.Secret, timestamp(expires))
	}
	return valid("the certificate of Secret %s is valid until %s", in.Secret, timestamp(expires))
}

// validSoon reports whether the only fault of the Secret is that its issuer's clock is a little ahead.
func validSoon(in Input, fault error) bool {
	if !errors.Is(fault, errEarly) {
		return false
	}
	return parseBundle(in.Source.Chain)[0].NotBefore.Sub(in.Now) <= clockSkew
}

// overdue reports whether the wait for the first certificate has lasted too long.
func overdue(last *metav1.Condition, now time.Time) bool {
	if last == nil {
		return false
	}
	waitedLong := last.Reason == v1alpha1.ReasonWaitingForCertificate && now.Sub(last.LastTransitionTime.Time) >= issueTimeout
	return waitedLong || last.Reason == v1alpha1.ReasonCertificateMissing
}

// unusableSecret reports the fault of the Secret, its remedy and its effect.
func (p Plan) unusableSecret(in Input, fault error) Report {
	reason := v1alpha1.ReasonCertificateInvalid
	cause := fmt.Sprintf("Secret %s cannot be used, because %v: renew or correct it", in.Secret, fault)
	if errors.Is(fault, errMissing) {
		reason = v1alpha1.ReasonCertificateMissing
		cause = fmt.Sprintf("Secret %s does not exist or has no tls.crt: create it with a certificate for %s, "+
			"or correct spec.api.tlsSecret", in.Secret, in.Host)
	}

	switch {
	case p.served == nil && in.Mounted:
		return problem(reason, "%s; the operator's copy is gone too, so no pod can start", cause)
	case p.served == nil:
		return problem(reason, "%s; until then, the pods stay as they are", cause)
	}

	expires, err := p.served.check(in.Host, in.Now)
	switch {
	case err == nil:
		return problem(reason, "%s; the pods keep the last good certificate, which is valid until %s", cause, timestamp(expires))
	case p.served.pair.Equal(in.Source):
		return problem(v1alpha1.ReasonCertificateExpired, "clients refuse the API, because %v: renew Secret %s", err, in.Secret)
	}
	return problem(v1alpha1.ReasonCertificateExpired, "clients refuse the API, because %v; %s", err, cause)
}

func reportOf(status metav1.ConditionStatus, reason, message string) Report {
	return Report{Condition: metav1.Condition{Type: v1alpha1.ConditionCertificatesReady, Status: status, Reason: reason, Message: message}}
}

func valid(format string, args ...any) Report {
	return reportOf(metav1.ConditionTrue, v1alpha1.ReasonCertificateValid, fmt.Sprintf(format, args...))
}

// warning affects no other condition.
func warning(reason, format string, args ...any) Report {
	return reportOf(metav1.ConditionFalse, reason, fmt.Sprintf(format, args...))
}

func problem(reason, format string, args ...any) Report {
	r := warning(reason, format, args...)
	r.Problems = []policy.Problem{{Reason: reason, Message: r.Condition.Message}}
	return r
}

func waiting(format string, args ...any) Report {
	r := problem(v1alpha1.ReasonWaitingForCertificate, format, args...)
	r.Condition.Status = metav1.ConditionUnknown
	r.Problems[0].Transient = true
	return r
}
