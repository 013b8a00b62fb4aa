package companion

import (
	"strings"
	"testing"
	"time"

	batchv1 "k8s.io/api/batch/v1"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/yaml"

	"github.com/posnet/posnet/controllers/desired"
)

func TestTheStateSaysWhyAPodDoesNotRun(t *testing.T) {
	t.Parallel()
	const unschedulable = `{conditions: [{type: PodScheduled, status: "False", message: no room}]}`
	const restarted = `state: {running: {startedAt: "2023-11-14T22:13:20Z"}}, lastState: {terminated: {exitCode: 1}}`
	container := func(fields string) string {
		return `{podIP: 10.0.0.1, containerStatuses: [{name: backup, ` + fields + `}]}`
	}
	crashed := func(end string) string {
		return container(`state: {waiting: {reason: CrashLoopBackOff}}, lastState: {terminated: ` + end + `}`)
	}

	for name, x := range map[string]struct {
		status string
		age    time.Duration
		want   State
	}{
		"a new pod":                   {`{}`, 0, State{Waits: "has not started"}},
		"a pod that never starts":     {`{}`, startTimeout, State{Problem: "kubectl describe pod p"}},
		"no machine yet":              {unschedulable, 0, State{Waits: "no room"}},
		"no machine for minutes":      {unschedulable, startTimeout, State{Problem: "no room"}},
		"an image that is missing":    {container(`state: {waiting: {reason: ErrImagePull, message: denied}}`), 0, State{Problem: "denied"}},
		"an error":                    {crashed(`{message: "log\nposnet: another chain\n"}`), 0, State{Problem: "posnet: another chain"}},
		"an error of two lines":       {crashed(`{message: "posnet: connect:\n\tdenied\nlog"}`), 0, State{Problem: "denied"}},
		"an old image":                {crashed(`{message: '{"code":"unknown_usage"}'}`), 0, State{Problem: "set spec.image"}},
		"too little memory":           {crashed(`{reason: OOMKilled}`), 0, State{Problem: "memory limit"}},
		"a silent end":                {crashed(`{exitCode: 3}`), 0, State{Problem: "exit code 3"}},
		"a new attempt after a crash": {container(restarted), time.Second, State{Problem: "exit code 1"}},
		"stuck long after a crash":    {container(restarted), time.Hour, State{Host: "10.0.0.1"}},
		"a crash in the past": {
			container(`ready: true, state: {running: {}}, lastState: {terminated: {exitCode: 1}}`), time.Hour, State{Host: "10.0.0.1"},
		},
	} {
		created := metav1.Unix(1_700_000_000, 0)
		pod := &corev1.Pod{
			Name: "p", CreationTimestamp: created, Labels: map[string]string{desired.ComponentLabel: "backup"},
		}
		if err := yaml.UnmarshalStrict([]byte(x.status), &pod.Status); err != nil {
			t.Fatalf("%s: %v", name, err)
		}

		got := podState(pod, created.Add(x.age))
		matches := func(got, want string) bool { return strings.Contains(got, want) && (got == "") == (want == "") }
		if !matches(got.Problem, x.want.Problem) || !matches(got.Waits, x.want.Waits) || got.Host != x.want.Host {
			t.Errorf("%s: the state is %+v, want %+v", name, got, x.want)
		}
	}
}

func TestAJobIsStuckOnlyIfItsPodHasNeverRun(t *testing.T) {
	t.Parallel()
	for state, stuck := range map[corev1.ContainerState]bool{
		{Waiting: &corev1.ContainerStateWaiting{Reason: "CreateContainerConfigError"}}: true,
		{Terminated: &corev1.ContainerStateTerminated{}}:                               false,
	} {
		pod := &corev1.Pod{Status: corev1.PodStatus{Phase: corev1.PodPending, ContainerStatuses: []corev1.ContainerStatus{{State: state}}}}
		pod.OwnerReferences = []metav1.OwnerReference{{}} // the Job has no UID
		if why, err := new(Runner).whyStuck(t.Context(), &batchv1.Job{}, []corev1.Pod{*pod}); err != nil || (why != "") != stuck {
			t.Errorf("with %v, the Job is stuck because of %q", state, why)
		}
	}
}
