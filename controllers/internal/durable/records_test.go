package durable_test

import (
	"encoding/json"
	"os"
	"reflect"
	"strings"
	"testing"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/yaml"

	"github.com/posnet/posnet/api/v1alpha1"
	"github.com/posnet/posnet/controllers/desired"
	"github.com/posnet/posnet/controllers/internal/fakecluster"
	"github.com/posnet/posnet/controllers/internal/kube"
	"github.com/posnet/posnet/controllers/internal/peering"
	"github.com/posnet/posnet/controllers/internal/view"
)

func TestStoredRecordsAreReadAndWrittenUnchanged(t *testing.T) {
	t.Parallel()
	file, err := os.ReadFile("../../testdata/genesis-annotations.yaml")
	if err != nil {
		t.Fatal(err)
	}
	genesis := &view.Genesis{ConfigMap: &corev1.ConfigMap{}}
	if err := yaml.Unmarshal(file, &genesis.ConfigMap.Annotations); err != nil {
		t.Fatal(err)
	}
	stored := genesis.ConfigMap.Annotations

	for annotation, record := range map[string]any{
		desired.AnnouncedAnnotation:       view.GenesisRecord[peering.KnownAddresses](genesis, desired.AnnouncedAnnotation),
		desired.LastReplacementAnnotation: view.GenesisRecord[view.LastReplacement](genesis, desired.LastReplacementAnnotation),
		desired.SignersAnnotation:         view.GenesisRecord[view.SignerRecords](genesis, desired.SignersAnnotation),
		desired.ValidatorsAnnotation:      kube.ReadRecord[view.History](genesis.ConfigMap, desired.ValidatorsAnnotation),
	} {
		want := strings.ReplaceAll(stored[annotation], " ", "") // YAML folds lines into spaces
		if got, err := json.Marshal(record); err != nil || string(got) != want {
			t.Errorf("%s is written as %s (%v), want %s", annotation, got, err, want)
		}
	}
	for _, mark := range []string{
		desired.InitialProtocolAnnotation, desired.PrivateAnnotation, desired.BegunAnnotation,
	} {
		if stored[mark] == "" {
			t.Errorf("%s is not the annotation that was stored", mark)
		}
	}
}

func TestAGenesisWithoutRecordsIsTakenOver(t *testing.T) {
	t.Parallel()
	w := fakecluster.New(t, `{validators: {replicas: 1}}`)
	w.UntilReady(w.Operator())
	template := w.Set().Spec.Template

	// Version 0.3.0 wrote none of these.
	w.EditGenesisAnnotations(func(a map[string]string) {
		delete(a, desired.AnnouncedAnnotation)
		delete(a, desired.LastReplacementAnnotation)
		delete(a, desired.SignersAnnotation)
		delete(a, desired.ValidatorsAnnotation)
	})
	w.Rounds(w.Operator(), 2)

	w.WantCondition(v1alpha1.ConditionProgressing, metav1.ConditionFalse, v1alpha1.ReasonStable, "")
	if !reflect.DeepEqual(w.Set().Spec.Template, template) {
		t.Error("the pod template has changed")
	}

	genesis := &corev1.ConfigMap{}
	w.Get(desired.GenesisName(fakecluster.Name), genesis)
	if history := kube.ReadRecord[view.History](genesis, desired.ValidatorsAnnotation); len(history) != 1 || history[0].Lost {
		t.Errorf("the history is %+v, want the running validator", history)
	}
}
