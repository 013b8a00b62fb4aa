package plugin

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/spf13/cobra"

	"github.com/posnet/posnet/cmd/posnet/cli"
	"github.com/posnet/posnet/hack/testing/clitest"
	"github.com/posnet/posnet/hack/testing/golden"
)

const (
	list    = "get posnetworks.posnet.dev --output=json"
	address = "pos13r8pf7ssfvgsljpl62s2hg3fw2afhtq8e4eenc9r5h0h6fvz4zjqm3pr89"
	web     = `{"metadata":{"name":"web","namespace":"shop","generation":2},"status":{"observedGeneration":2,"height":5,"conditions":[
		{"type":"Ready","status":"True","reason":"Ready","message":"a transfer sent now becomes final","lastTransitionTime":"2026-01-01T08:00:00Z"},
		{"type":"Progressing","status":"True","reason":"RestartingPods","message":"1 pod is outdated","lastTransitionTime":"2026-01-01T09:30:00Z"},
		{"type":"Degraded","status":"False","reason":"AsExpected","message":"nothing needs attention","lastTransitionTime":"2026-01-01T08:00:00Z"}],
		"validators":[{"ordinal":0,"state":"Unreachable","message":"connection refused"},{"ordinal":1,"state":"Running"},
		{"ordinal":2,"state":"Running","address":"` + address + `","stake":"1000","share":"50.00%"}]}}`
	fresh = `{"metadata":{"name":"fresh","namespace":"shop","generation":1}}`
)

func items(networks ...string) string { return `{"items":[` + strings.Join(networks, ",") + `]}` }

// fakeKubectl maps command lines of kubectl to their output. All others fail.
type fakeKubectl map[string]string

func (f fakeKubectl) plugin() *cobra.Command { return newRoot(f.cluster()) }

func (f fakeKubectl) cluster() *cluster {
	return &cluster{run: func(_ context.Context, w io.Writer, args []string) error {
		out, ok := f[strings.Join(args, " ")]
		if !ok {
			return errors.New("forbidden")
		}
		for _, b := range []byte(out) { // a pipe may split lines anywhere
			_, _ = w.Write([]byte{b})
		}
		return nil
	}}
}

func logsOf(pod int, from string, follow bool) string {
	return fmt.Sprintf("logs web-%d --container=node --timestamps %s --follow=%t", pod, from, follow)
}

func reachable() fakeKubectl {
	return fakeKubectl{
		list:          items(web),
		listOperators: items(operatorPod("True", "")),
		"exec web-2 --container=node -- posnet query validators --output=json": `{"height":43,"validators":[{"address":"` + address +
			`","stake":"3000000000","share":"75.0000","online":true}],"totalStake":"4000000000"}`,
		logsOf(0, "--tail=20", false): "2026-01-01T10:00:00.15Z panic: second\n",
		logsOf(1, "--tail=20", false): "2026-01-01T10:00:00.1Z {\"message\":\"first\"}\n2026-01-01T10:00:01Z {\"message\":\"third\"}\n",
		logsOf(2, "--tail=20", false): "",
	}
}

func TestOutputMatchesTheGoldenFiles(t *testing.T) {
	t.Parallel()
	for name, c := range map[string]struct {
		kubectl fakeKubectl
		args    string
	}{
		"status":          {reachable(), "status"},
		"status-json":     {reachable(), "status -o json"},
		"status-recorded": {fakeKubectl{"--namespace=shop " + list: items(web)}, "status -n shop"},
		"status-new":      {fakeKubectl{list: items(web, fresh)}, "status fresh"},
		"logs":            {reachable(), "logs"},
		"logs-json":       {reachable(), "logs pod/web-1 -o json"},
	} {
		got := clitest.Must(t, c.kubectl.plugin(), strings.Fields(c.args)...)
		golden.Check(t, filepath.Join("testdata", name+".golden"), got)
	}
}

func TestTheNameOfTheProgramSelectsThePlugin(t *testing.T) {
	t.Parallel()
	for program, want := range map[string]bool{"bin/kubectl-posnet": true, "kubectl-posnet.EXE": true, "posnet.exe": false, "kubectl-posnet/posnet": false} {
		if got := Select(program, func() *cobra.Command { return nil }) != nil; got != want {
			t.Errorf("%s: got %t, want %t", program, got, want)
		}
	}
}

func TestErrorsSayWhatToDo(t *testing.T) {
	t.Parallel()
	two := fakeKubectl{list: items(web, fresh)}
	clitest.Refused(t, fakeKubectl{}.plugin(), "list networks: forbidden", "status")
	clitest.Refused(t, fakeKubectl{list: items()}.plugin(), "choose another with -n", "status")
	clitest.Refused(t, two.plugin(), "name one of web, fresh", "status")
	clitest.Refused(t, two.plugin(), `no network or pod "web-3"`, "doctor", "web-3")
	clitest.Refused(t, two.plugin(), "no node is running", "draw", "1", "fresh")
	clitest.Refused(t, two.plugin(), "has no pods", "logs", "fresh")
	clitest.Refused(t, two.plugin(), "needs HEIGHT", "draw")
}

func TestFlagsReachKubectlAndThePod(t *testing.T) {
	t.Parallel()
	const flags = "--namespace=shop --context=prod --kubeconfig=file "
	f := fakeKubectl{flags + list: items(web), flags + "exec web-1 --container=node -- posnet query draw 7 --round=0 --output=json": "drawn"}
	clitest.Shows(t, clitest.Must(t, f.plugin(), strings.Fields(flags+"draw 7 --round 0 -o json")...), "drawn", "using pod web-1")
}

func TestAPodWithoutLogsDoesNotHideTheOthers(t *testing.T) {
	t.Parallel()
	f := reachable()
	delete(f, logsOf(0, "--tail=20", false))
	if out, err := clitest.Run(t, f.plugin(), "logs"); err == nil || !strings.Contains(out, "third") {
		t.Errorf("got %q, %v", out, err)
	}
}

func TestFollowReconnectsWithoutRepeatingLinesAndEndsCleanly(t *testing.T) {
	t.Parallel()
	f := reachable()
	f[logsOf(0, "--since-time=2026-01-01T10:00:00Z", true)] = "2026-01-01T10:00:00.15Z panic: second\n2026-01-01T10:00:02Z stopping\n2026-01"
	f[logsOf(0, "--since-time=2026-01-01T10:00:02Z", true)] = "2026-01-01T10:00:09Z restarted\n"
	synctest.Test(t, func(t *testing.T) {
		ctx, cancel := context.WithTimeout(t.Context(), time.Minute) // of the fake clock
		defer cancel()
		var out bytes.Buffer
		root := f.plugin()
		root.SetArgs([]string{"logs", "web-0", "-f"})
		root.SetOut(&out)
		if err := root.ExecuteContext(ctx); err != nil || out.String() != "web-0  panic: second\nweb-0  stopping\nweb-0  restarted\n" {
			t.Errorf("got %q, %v", &out, err)
		}
	})
}

func TestDoctorPassesOnItsOutputAndExitCode(t *testing.T) {
	dir := t.TempDir()
	t.Setenv("PATH", dir)
	clitest.Refused(t, Select("kubectl-posnet", nil), `"kubectl": executable file not found`, "status")
	script := "#!/bin/sh\nif [ $1 = get ]; then echo '" + items(web) + "'; exit; fi\n" +
		`echo '{}'; printf 'posnet: 1 fault found\ncommand terminated with exit code 7\n' >&2; exit 7`
	if err := os.WriteFile(filepath.Join(dir, "kubectl"), []byte(script), 0o755); err != nil {
		t.Fatal(err)
	}
	out, err := clitest.Run(t, Select("kubectl-posnet", nil), "doctor", "web-0", "-o", "json")
	if exit, ok := errors.AsType[*cli.ExitError](err); !ok || exit.Code != 7 || !exit.Answered || err.Error() != "1 fault found" || out != "{}\n" {
		t.Errorf("got %q, %#v", out, err)
	}
}

func TestDoctorNamesTheNextStepForAPodThatDoesNotRun(t *testing.T) {
	t.Parallel()
	clitest.Refused(t, reachable().plugin(), "may not be running: see kubectl describe pod web-0", "doctor", "web-0")
}

func TestStatusNamesTheNextStepOfAStalledNetwork(t *testing.T) {
	t.Parallel()
	stalled := strings.Replace(web, `"Progressing","status":"True","reason":"RestartingPods"`, `"Stalled","status":"True","reason":"ScaleDownRefused"`, 1)
	clitest.Shows(t, clitest.Must(t, fakeKubectl{list: items(stalled)}.plugin(), "status"), "#scaledownrefused")
}

func TestStatusSkipsANodeThatIsBehind(t *testing.T) {
	t.Parallel()
	kubectl := reachable()
	kubectl["exec web-1 --container=node -- posnet query validators --output=json"] = `{"height":1}`
	clitest.Shows(t, clitest.Must(t, kubectl.plugin(), "status"), "42, from web-2")
}

func TestStatusShowsOwnersAsANodeOrElseTheOperatorReportsThem(t *testing.T) {
	t.Parallel()
	kubectl := fakeKubectl{list: items(strings.Replace(web, `"height":5,`,
		`"height":5,"owners":[{"name":"acme","share":"75.00%","validators":3,"online":2},{"share":"25.00%","validators":1,"online":1}],`, 1))}
	clitest.Shows(t, clitest.Must(t, kubectl.plugin(), "status"), "acme           75.00%  2 of 3", "(unnamed)      25.00%  1 of 1")
	kubectl["exec web-1 --container=node -- posnet query validators --output=json"] = `{"height":9,"owners":[{"name":"acme","share":"100.0000","validators":3,"online":3}]}`
	if out := clitest.Must(t, kubectl.plugin(), "status"); !strings.Contains(out, "100.0000%  3 of 3") || strings.Contains(out, "unnamed") {
		t.Error(out)
	}
}

func TestDrawUsesTheTokenOfThePod(t *testing.T) {
	t.Parallel()
	kubectl := fakeKubectl{
		list: items(strings.Replace(web, `"status":{`, `"spec":{"api":{"tokenSecret":"tokens"}},"status":{`, 1)),
		"exec web-1 --container=node -- posnet query draw 7 --api-token-file=" + podTokenFile + " --output=table": "drawn",
		"exec web-1 --container=node -- posnet doctor --output=table":                                             "healthy",
	}
	clitest.Shows(t, clitest.Must(t, kubectl.plugin(), "draw", "7"), "drawn")
	clitest.Shows(t, clitest.Must(t, kubectl.plugin(), "doctor"), "healthy")
	// The operator is not imported, so its manifests show that the path is right.
	manifests, err := os.ReadFile("../../../../controllers/desired/testdata/everything.yaml")
	if err != nil || !bytes.Contains(manifests, []byte("api-token-file: "+podTokenFile+"\n")) {
		t.Errorf("pods have no %s: %v", podTokenFile, err)
	}
}

func TestLogsAreTextAtATerminalAndJSONInAPipe(t *testing.T) {
	t.Parallel()
	const record = `{"timestamp":"x","status":"warn","message":"peer left\n\u001b[2J","service":"posnet","dd.version":"1",` +
		`"stake":18446744073709551615,"error":{"message":"i/o timeout"},"owner":"a\u202eb"}`
	kubectl := reachable()
	kubectl[logsOf(0, "--tail=20", false)] = "2026-01-01T10:00:00.15Z " + strings.Replace(record, `\u202e`, "\u202e", 1) +
		"\n2026-01-01T10:00:01Z \tmain.go:7 \x1b[8m\n2026-01-01T10:00:02Z [7]\n"

	for atTerminal, want := range map[bool]string{
		false: "web-0  " + record + "\nweb-0  \tmain.go:7 \\x1b[8m\nweb-0  [7]\n",
		true: `2026-01-01 10:00:00.150 UTC  web-0  WARN  peer left\n\x1b[2J error.message="i/o timeout" owner=a\u202eb ` +
			"stake=18446744073709551615\n2026-01-01 10:00:01.000 UTC  web-0  \tmain.go:7 \\x1b[8m\n" +
			"2026-01-01 10:00:02.000 UTC  web-0  [7]\n",
	} {
		c := kubectl.cluster()
		c.atTerminal = atTerminal
		if got := clitest.Must(t, newRoot(c), "logs", "web-0"); got != want {
			t.Errorf("at a terminal %t: got\n%s\nwant\n%s", atTerminal, got, want)
		}
	}
}

func TestNoCommandWaitsForeverForKubectl(t *testing.T) {
	t.Parallel()
	for command, hangs := range map[string]string{"status": "get", "logs": "logs", "doctor": "exec", "draw 7": "exec"} {
		synctest.Test(t, func(t *testing.T) {
			c := reachable().cluster()
			answer := c.run
			c.run = func(ctx context.Context, w io.Writer, args []string) error {
				if args[0] != hangs {
					return answer(ctx, w, args)
				}
				<-ctx.Done()
				return ctx.Err()
			}
			clitest.Refused(t, newRoot(c), "no answer within --timeout 1m30s", strings.Fields(command)...)
		})
	}
}

func TestABrokenChainIsNotHiddenByAHealthyPod(t *testing.T) {
	t.Parallel()
	for _, reason := range []string{"NodesDisagree", "ChainLost"} {
		f := reachable()
		f[list] = items(strings.Replace(web, `"False","reason":"AsExpected"`, `"True","reason":"`+reason+`"`, 1))
		f["exec web-1 --container=node -- posnet doctor --output=json"] = "{}"
		clitest.Shows(t, clitest.Must(t, f.plugin(), "status"), "5, from the operator's", "reset no pod", "#"+strings.ToLower(reason))
		clitest.Shows(t, clitest.Must(t, f.plugin(), "doctor", "-o", "json"), "the network reports "+reason)
	}
}

func TestSuggestedCommandsNameTheirNamespaceAndContext(t *testing.T) {
	t.Parallel()
	clitest.Refused(t, reachable().plugin(), "kubectl describe pod web-0 --namespace=shop", "doctor", "web-0")
	empty := fakeKubectl{"--context=prod " + list: items()}
	clitest.Refused(t, empty.plugin(), "kubectl get posnet -A --context=prod", "status", "--context=prod")
}
