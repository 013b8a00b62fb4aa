package controllers

import (
	"encoding/json"
	"fmt"
	"regexp"
	"slices"
	"strings"
	"testing"
	"time"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/client-go/tools/events"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/posnet/posnet/api/v1alpha1"
	"github.com/posnet/posnet/controllers/desired"
	"github.com/posnet/posnet/node/chain"
)

var surveyRuns = &corev1.ContainerState{Running: &corev1.ContainerStateRunning{}}

func surveyFinds(genesis chain.Hash) *corev1.ContainerState {
	return surveyEnd(0, fmt.Sprintf(`{"chains":[{"genesisHash":"%s","branches":[{"height":42}]}]}`, genesis))
}

// newSurveyedCluster has a network that is about to begin a chain, with a backup on the claim "books".
func newSurveyedCluster(t *testing.T, otherChains string, survey *corev1.ContainerState) *recoverable {
	t.Helper()
	w := &recoverable{fakeCluster: newFakeCluster(t, oneValidator)}
	w.restartOperator()
	w.declareSurveyedBackup(otherChains, survey)
	return w
}

func (w *fakeCluster) declareSurveyedBackup(otherChains string, survey *corev1.ContainerState) {
	w.survey = survey
	claim := &corev1.PersistentVolumeClaim{ObjectMeta: metav1.ObjectMeta{Namespace: testNamespace, Name: "books"}}
	w.must(client.IgnoreAlreadyExists(w.api.Create(w.t.Context(), claim)))
	w.edit(func(n *v1alpha1.PoSNetwork) {
		n.Spec.Backup = &v1alpha1.BackupSpec{ArchiveLocation: v1alpha1.ArchiveLocation{ClaimName: "books"}, OtherChains: otherChains}
	})
}

func (w *fakeCluster) wantGeneses(want int) {
	w.t.Helper()
	if len(w.stored) != want {
		w.t.Fatalf("%d geneses were made, want %d: %+v", len(w.stored), want, w.condition(v1alpha1.ConditionGenesisReady))
	}
}

// takeEvents returns the events since the last call that begin with a type and a reason.
func takeEvents(r *Reconciler, prefix string) (found []string) {
	for recorded := r.Events.(*events.FakeRecorder).Events; len(recorded) > 0; {
		if event := <-recorded; strings.HasPrefix(event, prefix) {
			found = append(found, event)
		}
	}
	return found
}

func wantOneEvent(t *testing.T, r *Reconciler, prefix string, texts ...string) {
	t.Helper()
	found := takeEvents(r, prefix)
	if len(found) != 1 || slices.ContainsFunc(texts, func(text string) bool { return !strings.Contains(found[0], text) }) {
		t.Errorf("the events are %q, want one %s with %q", found, prefix, texts)
	}
}

func TestAChainThatMayBeginBesideAnotherGetsAWarning(t *testing.T) {
	t.Parallel()
	other := chain.Sum([]byte("other"))
	w := newSurveyedCluster(t, v1alpha1.OtherChainsWarn, surveyFinds(other))
	w.run(4, 0)

	w.wantGeneses(1)
	w.wantNoProblem()
	wantOneEvent(t, w.r, "Warning OtherChain", other.String(), "spec.restore")
	if w.get(surveyorName, &corev1.Pod{}) || w.get(surveyorName+"-files", &corev1.ConfigMap{}) {
		t.Error("the survey has outlived the ceremony")
	}
}

func TestWithWarnALocationThatDoesNotAnswerDelaysTheGenesisOnlyBriefly(t *testing.T) {
	t.Parallel()
	w := newSurveyedCluster(t, v1alpha1.OtherChainsWarn, surveyRuns)
	w.run(4, 0)
	w.wantGeneses(0)
	w.run(2, 10*time.Second)
	w.wantGeneses(1)

	w = newSurveyedCluster(t, v1alpha1.OtherChainsWarn, surveyEnd(1, "posnet: unknown flag: --output"))
	w.run(4, 0)
	w.wantGeneses(1)
	wantOneEvent(t, w.r, "Normal BackupNotChecked", "image is too old")
}

func TestByDefaultNoGenesisIsMadeUntilTheLocationIsKnownToHaveNoOtherChain(t *testing.T) {
	t.Parallel()
	w := newSurveyedCluster(t, "", surveyRuns)
	w.run(4, time.Minute)
	w.wantGeneses(0)

	for text, end := range map[string]*corev1.ContainerState{
		"access denied":    surveyEnd(1, "posnet: access denied"),
		"image is too old": surveyEnd(1, "posnet: unknown flag: --output"),
		"no valid answer":  surveyEnd(0, ""),
	} {
		w.survey = end
		w.run(3, time.Hour)
		w.wantStalled(v1alpha1.ReasonBackupNotChecked, text)
		w.wantStalled(v1alpha1.ReasonBackupNotChecked, "to restore a lost chain, run kubectl posnet restore FILE")
	}

	w.survey = surveyFinds(chain.Sum(nil))
	w.run(3, time.Hour)
	w.wantStalled(v1alpha1.ReasonOtherChain, "up to block 42")
	if message := w.condition(v1alpha1.ConditionDegraded).Message; strings.Contains(message, "makes no progress") {
		t.Errorf("the refusal has another remedy: %s", message)
	}
	w.wantGeneses(0)

	// The answer about one location says nothing about the next.
	w.survey = surveyEnd(0, `{"chains":[]}`)
	w.runSurvey()
	w.edit(func(n *v1alpha1.PoSNetwork) { n.Spec.Backup.URL = "next" })
	w.survey = surveyRuns
	w.run(3, time.Second)
	w.wantGeneses(0)

	w.survey = nil
	w.run(3, time.Second)
	w.wantGeneses(1)
	w.wantNoProblem()
}

func TestAllowNeedsNoSurvey(t *testing.T) {
	t.Parallel()
	w := newSurveyedCluster(t, v1alpha1.OtherChainsRefuse, surveyFinds(chain.Sum(nil)))
	w.run(4, 0)
	w.wantGeneses(0)

	w.edit(func(n *v1alpha1.PoSNetwork) { n.Spec.Backup.OtherChains = v1alpha1.OtherChainsAllow })
	w.run(1, 0)
	w.wantGeneses(1)
}

func TestTheRestoreThatARefusalNamesWorksWithThePodsThatWait(t *testing.T) {
	t.Parallel()
	w := lostCluster(t)
	w.edit(func(n *v1alpha1.PoSNetwork) {
		n.Spec.Restore = nil
		n.Spec.Webhooks = []v1alpha1.WebhookSpec{{Name: "erp", URL: "https://erp.example/posnet", Assets: []string{"POS"}}}
	})
	w.declareSurveyedBackup(v1alpha1.OtherChainsRefuse, surveyFinds(w.genesis.Hash()))
	w.run(4, time.Second)
	w.wantStalled(v1alpha1.ReasonOtherChain, "kubectl patch posnet demo")
	for _, name := range []string{desired.TreasuryName(testName), webhookName} {
		if w.get(name, &corev1.Secret{}) {
			t.Errorf("Secret %s is in the way of the saved one", name)
		}
	}

	patch := regexp.MustCompile(`-p '(.*)'`).FindStringSubmatch(w.condition(v1alpha1.ConditionDegraded).Message)
	w.restoreTreasury()
	w.edit(func(n *v1alpha1.PoSNetwork) { w.must(json.Unmarshal([]byte(patch[1]), n)) })
	w.run(5, time.Second)
	wantOneEvent(t, w.r, "Warning SecretNotRestored", webhookName)
	if w.get(surveyorName, &corev1.Pod{}) {
		t.Error("a network that restores has a survey")
	}

	w.untilRestored()
	if got := w.network().Status.GenesisHash; got != w.genesis.Hash().String() {
		t.Errorf("the genesis is %s, want %s", got, w.genesis.Hash())
	}
}
