package controllers

import (
	"errors"
	"fmt"
	"regexp"
	"slices"
	"strings"

	apierrors "k8s.io/apimachinery/pkg/api/errors"

	"github.com/posnet/posnet/controllers/policy"
)

// errorClass is what an error of a step means.
type errorClass int

const (
	// classNone means that there is no error.
	classNone errorClass = iota
	// classBlocked means that the step cannot continue because of a problem that it names.
	classBlocked
	// classRefused means that the API server would refuse the request again, such as by a quota or an admission policy.
	classRefused
	// classConflict means that another writer was faster. The next reconcile reads again.
	classConflict
	// classFailed is any other error. A retry may succeed.
	classFailed
)

func classify(err error) errorClass {
	_, isBlocked := errors.AsType[*blockedError](err)
	switch {
	case err == nil:
		return classNone
	case isBlocked:
		return classBlocked
	case apierrors.IsInvalid(err), apierrors.IsForbidden(err), apierrors.IsBadRequest(err):
		return classRefused
	case apierrors.IsConflict(err), apierrors.IsAlreadyExists(err):
		return classConflict
	}
	return classFailed
}

// missingRight is how the API server begins to refuse a request that the client is not authorized for. Only the message
// shows that: quotas and admission policies have the same code and reason. It must match from the start, since a
// webhook may quote such a sentence about a right of its own.
var missingRight = regexp.MustCompile(
	`^(\S+ ("\S*" )?is )?forbidden: (User "[^"]*" cannot|cannot set (an ownerRef|blockOwnerDeletion)) `)

// lacksRight reports whether a request was refused because the operator is not authorized for it.
func lacksRight(err error) bool {
	var refusal apierrors.APIStatus
	return errors.As(err, &refusal) && missingRight.MatchString(refusal.Status().Message)
}

// ownerKindUnknown reports whether the admission plugin OwnerReferencesPermissionEnforcement has refused an object
// because the CRD is new. The plugin reloads the kinds every 30 s. Only the message shows this cause.
func ownerKindUnknown(err error) bool {
	return apierrors.IsForbidden(err) && strings.Contains(err.Error(), "because cannot find RESTMapping")
}

// blockedError ends the steps of a reconcile with a problem.
type blockedError struct{ policy.Problem }

func (e *blockedError) Error() string { return e.Reason + ": " + e.Message }

func blocked(reason, format string, args ...any) error {
	return &blockedError{problem(reason, format, args...)}
}

// problems are for the owner to solve, the most important first. They become the Degraded condition.
type problems []policy.Problem

func problem(reason, format string, args ...any) policy.Problem {
	return policy.Problem{Reason: reason, Message: fmt.Sprintf(format, args...)}
}

func (p *problems) add(reason, format string, args ...any) {
	*p = append(*p, problem(reason, format, args...))
}

// hasReason reports whether one of the problems has the given reason.
func hasReason(found problems, reason string) bool {
	return slices.ContainsFunc(found, func(one policy.Problem) bool { return one.Reason == reason })
}
