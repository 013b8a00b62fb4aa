package controllers

import (
	"errors"
	"strings"
	"testing"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/posnet/posnet/api/v1alpha1"
	"github.com/posnet/posnet/controllers/desired"
	"github.com/posnet/posnet/controllers/internal/view"
	"github.com/posnet/posnet/node/chain"
	"github.com/posnet/posnet/node/httpapi/api"
	"github.com/posnet/posnet/pkg/program/termination"
)

func TestTheCauseOfACrashIsWhatTheProgramSaidLast(t *testing.T) {
	t.Parallel()
	for said, want := range map[string]string{
		"{\"level\":\"info\"}\nposnet: open the database: it is damaged\n":   "container node ended: posnet: open the database: it is damaged",
		"panic: index out of range\n\ngoroutine 1 [running]:\nmain.main()\n": "container node ended: panic: index out of range",
		"{\"level\":\"info\"}\n": "ended with exit code 1; kubectl logs --previous web-2 -c node shows why",
		termination.Message(termination.With(errors.New("full"), termination.Reason{Code: termination.NoRoom})): "spec.storage.size)",
	} {
		v := &view.Pod{Pod: &corev1.Pod{ObjectMeta: metav1.ObjectMeta{Name: "web-2"}, Status: corev1.PodStatus{ContainerStatuses: []corev1.ContainerStatus{{
			Name:                 desired.NodeContainer,
			State:                corev1.ContainerState{Waiting: &corev1.ContainerStateWaiting{Reason: "CrashLoopBackOff"}},
			LastTerminationState: corev1.ContainerState{Terminated: &corev1.ContainerStateTerminated{ExitCode: 1, Message: said}},
		}}}}}
		if got := v.FailureReason(); !strings.HasSuffix(got, want) {
			t.Errorf("%q, want %q", got, want)
		}
	}
}

func TestTheCauseOfAFailedPullIsThatOfItsEvent(t *testing.T) {
	t.Parallel()
	w := newFakeCluster(t, `{}`)
	r := w.operator()
	w.untilReady(r)
	w.noImage["posnet:v1"] = true
	pod := &corev1.Pod{}
	w.get("demo-2", pod)
	w.warn(pod.UID, "Failed", `Failed to pull image "posnet:v1": 401 Unauthorized`)
	w.warn(pod.UID, "Failed", "Error: ImagePullBackOff")
	w.rounds(r, 2)
	w.wantCondition(v1alpha1.ConditionStalled, metav1.ConditionTrue, v1alpha1.ReasonPodStuck, "ImagePullBackOff: Failed to pull image \"posnet:v1\": 401 Unauthorized")
	if got := w.network().Status.Reason; got != v1alpha1.ReasonPodStuck {
		t.Errorf("status.reason is %s", got)
	}
}

func TestADamagedDatabaseIsReportedWithItsCure(t *testing.T) {
	t.Parallel()
	w := newFakeCluster(t, `{}`)
	r := w.operator()
	w.untilReady(r)
	w.joins[2], w.says[2] = api.ReasonDataDamaged, "/var/lib/posnet/node/db is damaged"
	w.must(w.reconcile(r))
	w.wantCondition(v1alpha1.ConditionStalled, metav1.ConditionTrue, v1alpha1.ReasonDataDamaged, "db is damaged; kubectl exec demo-2 -- posnet doctor --repair")
	delete(w.joins, 2)
	w.must(w.reconcile(r))
	w.wantCondition(v1alpha1.ConditionStalled, metav1.ConditionFalse, v1alpha1.ReasonAsExpected, "")
}

func TestMessagesNameValidatorsByTheirPods(t *testing.T) {
	t.Parallel()
	w := newFakeCluster(t, `{}`)
	r := w.operator()
	w.untilReady(r)
	address := chain.Address(w.disks[desired.ClaimName(testName, 1)].account.Public()).String()
	w.joins[2], w.says[2] = api.ReasonListening, "not heard since the start: "+address
	w.must(w.reconcile(r))
	if got := w.network().Status.Validators[2].Message; got != "not heard since the start: demo-1" {
		t.Error(got)
	}
}
