package backup_test

import (
	"encoding/json"
	"errors"
	"regexp"
	"strings"
	"testing"
	"time"

	corev1 "k8s.io/api/core/v1"

	"github.com/posnet/posnet/api/v1alpha1"
	"github.com/posnet/posnet/controllers/desired"
	"github.com/posnet/posnet/controllers/internal/fakecluster"
	"github.com/posnet/posnet/node/chain"
	"github.com/posnet/posnet/pkg/program/termination"
)

var surveyRuns = &corev1.ContainerState{Running: &corev1.ContainerStateRunning{}}

// unknownFlag is the termination message of an image that lacks a flag.
var unknownFlag = termination.Message(termination.With(errors.New("--output"), termination.Reason{Code: termination.UnknownUsage}))

func TestAChainThatMayBeginBesideAnotherGetsAWarning(t *testing.T) {
	t.Parallel()
	other := chain.Sum([]byte("other"))
	w := fakecluster.NewSurveyedCluster(t, v1alpha1.OtherChainsWarn, fakecluster.SurveyFinds(other))
	w.Run(4, 0)

	w.WantGeneses(1)
	w.WantNoProblem()
	fakecluster.WantOneEvent(t, w.R, "Warning OtherChain", other.String(), "spec.restore")
	if w.Get(fakecluster.SurveyorName, &corev1.Pod{}) || w.Get(fakecluster.SurveyorName+"-files", &corev1.ConfigMap{}) {
		t.Error("the survey has outlived the ceremony")
	}
}

func TestWithWarnALocationThatDoesNotAnswerDelaysTheGenesisOnlyBriefly(t *testing.T) {
	t.Parallel()
	w := fakecluster.NewSurveyedCluster(t, v1alpha1.OtherChainsWarn, surveyRuns)
	w.Run(4, 0)
	w.WantGeneses(0)
	w.Run(2, 10*time.Second)
	w.WantGeneses(1)

	w = fakecluster.NewSurveyedCluster(t, v1alpha1.OtherChainsWarn, fakecluster.SurveyEnd(1, unknownFlag))
	w.Run(4, 0)
	w.WantGeneses(1)
	fakecluster.WantOneEvent(t, w.R, "Normal BackupNotChecked", "image is too old")
}

func TestByDefaultNoGenesisIsMadeUntilTheLocationIsKnownToHaveNoOtherChain(t *testing.T) {
	t.Parallel()
	w := fakecluster.NewSurveyedCluster(t, "", surveyRuns)
	w.Run(4, time.Minute)
	w.WantGeneses(0)

	for text, end := range map[string]*corev1.ContainerState{
		"access denied":    fakecluster.SurveyEnd(1, "posnet: access denied"),
		"image is too old": fakecluster.SurveyEnd(1, unknownFlag),
		"no valid answer":  fakecluster.SurveyEnd(0, ""),
	} {
		w.Survey = end
		w.Run(3, time.Hour)
		w.WantStalled(v1alpha1.ReasonBackupNotChecked, text)
		w.WantStalled(v1alpha1.ReasonBackupNotChecked, "to restore a lost chain, run kubectl posnet restore FILE")
	}

	w.Survey = fakecluster.SurveyFinds(chain.Sum(nil))
	w.Run(3, time.Hour)
	w.WantStalled(v1alpha1.ReasonOtherChain, "up to block 42")
	if message := w.Condition(v1alpha1.ConditionDegraded).Message; strings.Contains(message, "makes no progress") {
		t.Errorf("the refusal has another remedy: %s", message)
	}
	w.WantGeneses(0)

	// The answer about one location says nothing about the next.
	w.Survey = fakecluster.SurveyEnd(0, `{"chains":[]}`)
	w.RunSurvey()
	w.Edit(func(n *v1alpha1.PoSNetwork) { n.Spec.Backup.URL = "next" })
	w.Survey = surveyRuns
	w.Run(3, time.Second)
	w.WantGeneses(0)

	w.Survey = nil
	w.Run(3, time.Second)
	w.WantGeneses(1)
	w.WantNoProblem()
}

func TestAllowNeedsNoSurvey(t *testing.T) {
	t.Parallel()
	w := fakecluster.NewSurveyedCluster(t, v1alpha1.OtherChainsRefuse, fakecluster.SurveyFinds(chain.Sum(nil)))
	w.Run(4, 0)
	w.WantGeneses(0)

	w.Edit(func(n *v1alpha1.PoSNetwork) { n.Spec.Backup.OtherChains = v1alpha1.OtherChainsAllow })
	w.Run(1, 0)
	w.WantGeneses(1)
}

func TestTheRestoreThatARefusalNamesWorksWithThePodsThatWait(t *testing.T) {
	t.Parallel()
	w := fakecluster.LostCluster(t)
	w.Edit(func(n *v1alpha1.PoSNetwork) {
		n.Spec.Restore = nil
		n.Spec.Webhooks = []v1alpha1.WebhookSpec{{Name: "erp", URL: "https://erp.example/posnet", Assets: []string{"POS"}}}
	})
	w.DeclareSurveyedBackup(v1alpha1.OtherChainsRefuse, fakecluster.SurveyFinds(w.ChainGenesis.Hash()))
	w.Run(4, time.Second)
	w.WantStalled(v1alpha1.ReasonOtherChain, "kubectl patch posnet demo")
	for _, name := range []string{desired.TreasuryName(fakecluster.Name), fakecluster.WebhookName} {
		if w.Get(name, &corev1.Secret{}) {
			t.Errorf("Secret %s is in the way of the saved one", name)
		}
	}

	patch := regexp.MustCompile(`-p '(.*)'`).FindStringSubmatch(w.Condition(v1alpha1.ConditionDegraded).Message)
	w.RestoreTreasury()
	w.Edit(func(n *v1alpha1.PoSNetwork) { w.Must(json.Unmarshal([]byte(patch[1]), n)) })
	w.Run(5, time.Second)
	fakecluster.WantOneEvent(t, w.R, "Warning SecretNotRestored", fakecluster.WebhookName)
	if w.Get(fakecluster.SurveyorName, &corev1.Pod{}) {
		t.Error("a network that restores has a survey")
	}

	w.UntilRestored()
	if got := w.Network().Status.GenesisHash; got != w.ChainGenesis.Hash().String() {
		t.Errorf("the genesis is %s, want %s", got, w.ChainGenesis.Hash())
	}
}
