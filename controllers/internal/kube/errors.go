package kube

import (
	"errors"
	"regexp"
	"strings"

	apierrors "k8s.io/apimachinery/pkg/api/errors"

	"github.com/posnet/posnet/api/v1alpha1"
	"github.com/posnet/posnet/controllers/internal/problem"
	"github.com/posnet/posnet/controllers/policy"
)

// ErrorClass is what an error of a step means.
type ErrorClass int

const (
	// ClassNone means that there is no error.
	ClassNone ErrorClass = iota
	// ClassBlocked means that the step cannot continue because of a problem that it names.
	ClassBlocked
	// ClassRefused means that the API server would refuse the request again, such as by a quota or an admission policy.
	ClassRefused
	// ClassConflict means that another writer was faster. The next reconcile reads again.
	ClassConflict
	// ClassPostponed means that a write was not made, see [ErrPostponed]. The next reconcile follows at once.
	ClassPostponed
	// ClassFailed is any other error. A retry may succeed.
	ClassFailed
)

// Classify returns the class of an error, which may be nil.
func Classify(err error) ErrorClass {
	_, isBlocked := errors.AsType[*problem.BlockedError](err)
	switch {
	case err == nil:
		return ClassNone
	case isBlocked:
		return ClassBlocked
	case errors.Is(err, ErrPostponed):
		return ClassPostponed
	case apierrors.IsInvalid(err), apierrors.IsForbidden(err), apierrors.IsBadRequest(err):
		return ClassRefused
	case apierrors.IsConflict(err), apierrors.IsAlreadyExists(err):
		return ClassConflict
	}
	return ClassFailed
}

// missingRight is how the API server begins to refuse a request that the client is not authorized for. Only the message
// shows that: quotas and admission policies have the same code and reason. It must match from the start, since a
// webhook may quote such a sentence about a right of its own.
var missingRight = regexp.MustCompile(
	`^(\S+ ("\S*" )?is )?forbidden: (User "[^"]*" cannot|cannot set (an ownerRef|blockOwnerDeletion)) `)

// LacksRight reports whether a request was refused because the operator is not authorized for it.
func LacksRight(err error) bool {
	var refusal apierrors.APIStatus
	return errors.As(err, &refusal) && missingRight.MatchString(refusal.Status().Message)
}

// OwnerKindUnknown reports whether the admission plugin OwnerReferencesPermissionEnforcement has refused an object
// because the CRD is new. The plugin reloads the kinds every 30 s. Only the message shows this cause.
func OwnerKindUnknown(err error) bool {
	return apierrors.IsForbidden(err) && strings.Contains(err.Error(), "because cannot find RESTMapping")
}

// remediedError is the error of a write, with what the owner can change if it was refused.
type remediedError struct {
	error
	remedy string
}

func (e remediedError) Unwrap() error { return e.error }

// WithRemedy gives the error of a write, which may be nil, a remedy for [Refused], such as "correct spec.service".
func WithRemedy(err error, remedy string) error {
	if Classify(err) != ClassRefused || LacksRight(err) {
		return err
	}
	return remediedError{err, remedy}
}

// Refused is the problem of a request that the API server has not carried out.
func Refused(err error) policy.Problem {
	remedied, _ := errors.AsType[remediedError](err)
	refusal := problem.WithAdvice(err.Error(), remedied.remedy)
	p := problem.New(v1alpha1.ReasonObjectRefused, "the API server refuses a request: %s", refusal)
	// A new quota refuses everything until its status is computed, and counts deleted objects for a while.
	p.MayPass = apierrors.IsForbidden(err) && !LacksRight(err)
	return p
}
