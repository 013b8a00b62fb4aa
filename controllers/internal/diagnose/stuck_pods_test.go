package diagnose_test

import (
	"errors"
	"strings"
	"testing"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/posnet/posnet/api/v1alpha1"
	"github.com/posnet/posnet/controllers/desired"
	"github.com/posnet/posnet/controllers/internal/fakecluster"
	"github.com/posnet/posnet/controllers/internal/view"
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
		v := &view.Pod{Pod: &corev1.Pod{Name: "web-2", Status: corev1.PodStatus{ContainerStatuses: []corev1.ContainerStatus{{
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
	w := fakecluster.New(t, `{}`)
	r := w.Operator()
	w.UntilReady(r)
	w.NoImage["posnet:v1"] = true
	pod := &corev1.Pod{}
	w.Get("demo-2", pod)
	w.Warn(pod.UID, "Failed", `Failed to pull image "posnet:v1": 401 Unauthorized`)
	w.Warn(pod.UID, "Failed", "Error: ImagePullBackOff")
	w.Rounds(r, 2)
	w.WantCondition(v1alpha1.ConditionStalled, metav1.ConditionTrue, v1alpha1.ReasonPodStuck, "ImagePullBackOff: Failed to pull image \"posnet:v1\": 401 Unauthorized")
	if got := w.Network().Status.Reason; got != v1alpha1.ReasonPodStuck {
		t.Errorf("status.reason is %s", got)
	}
}

func TestAPodThatNoMachineTakesIsReported(t *testing.T) {
	t.Parallel()
	w := fakecluster.New(t, `{}`)
	r := w.Operator()
	w.UntilReady(r)
	w.Unplaced[3] = true
	w.Rounds(r, 5)
	w.WantCondition(v1alpha1.ConditionDegraded, metav1.ConditionFalse, v1alpha1.ReasonAsExpected, "") // a new machine may be on its way
	w.Rounds(r, 10)
	w.WantCondition(v1alpha1.ConditionDegraded, metav1.ConditionTrue, v1alpha1.ReasonPodStuck, "0/4 nodes are available")
}
