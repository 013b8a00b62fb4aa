package controllers

import (
	"errors"
	"fmt"
	"testing"

	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/runtime/schema"

	"github.com/posnet/posnet/api/v1alpha1"
	"github.com/posnet/posnet/controllers/internal/kube"
	"github.com/posnet/posnet/controllers/internal/problem"
)

func TestTheClassOfAnErrorDecidesHowAReconcileContinues(t *testing.T) {
	t.Parallel()
	pods := schema.GroupResource{Resource: "pods"}
	var (
		invalidSpec  = problem.Blocked(v1alpha1.ReasonInvalidSpec, "no")
		quota        = apierrors.NewForbidden(pods, "a", errors.New("exceeded quota"))
		unauthorized = apierrors.NewForbidden(pods, "a", errors.New(`User "operator" cannot patch resource "pods"`))
		conflict     = apierrors.NewConflict(pods, "a", errors.New("changed"))
		exists       = apierrors.NewAlreadyExists(pods, "a")
		timeout      = errors.New("timeout")
	)
	type effect struct{ problem, stopped, fatal, nonFatal bool }

	for name, c := range map[string]struct {
		kind  stepKind
		err   error
		class kube.ErrorClass
		want  effect
	}{
		"success continues":              {requiredWrite, nil, kube.ClassNone, effect{}},
		"a blocked step stops":           {requiredWrite, invalidSpec, kube.ClassBlocked, effect{problem: true, stopped: true}},
		"blocked maintenance continues":  {maintenance, invalidSpec, kube.ClassBlocked, effect{problem: true}},
		"a chain outlasts a refusal":     {keepsPods, quota, kube.ClassRefused, effect{problem: true}},
		"a chain outlasts a failure":     {keepsPods, timeout, kube.ClassFailed, effect{fatal: true}},
		"a refused write stops":          {requiredWrite, quota, kube.ClassRefused, effect{problem: true, stopped: true}},
		"refused maintenance continues":  {maintenance, quota, kube.ClassRefused, effect{problem: true}},
		"a missing right is returned":    {maintenance, unauthorized, kube.ClassRefused, effect{problem: true, nonFatal: true}},
		"a conflict is always fatal":     {maintenance, conflict, kube.ClassConflict, effect{stopped: true, fatal: true}},
		"an existing object is conflict": {requiredWrite, exists, kube.ClassConflict, effect{stopped: true, fatal: true}},
		"a failed read is fatal":         {readOnly, timeout, kube.ClassFailed, effect{stopped: true, fatal: true}},
		"failed maintenance continues":   {maintenance, timeout, kube.ClassFailed, effect{problem: true, nonFatal: true}},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			err := c.err
			if err != nil {
				err = fmt.Errorf("write a: %w", err)
			}
			if got := kube.Classify(err); got != c.class {
				t.Errorf("class %d, want %d", got, c.class)
			}

			report := &stepReport{}
			report.record(step{label: "test", kind: c.kind}, nil, err)
			got := effect{len(report.problems) > 0, report.stopped, report.fatal != nil, report.nonFatal != nil}
			if got != c.want {
				t.Errorf("got %+v, want %+v", got, c.want)
			}
		})
	}
}
