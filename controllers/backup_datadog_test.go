package controllers

import (
	"fmt"
	"os"
	"testing"
)

// The tests of hack/monitoring check the dashboard and the monitors against this file.
func TestTheDatadogCheckOfTheWriterIsTheGoldenOne(t *testing.T) {
	t.Parallel()
	w := newBackedUpCluster(t, oneValidator)
	w.declare("s3://books/web")
	w.settle()

	const annotation, golden = "ad.datadoghq.com/backup.checks", "testdata/writer-annotations.yaml"
	got := fmt.Sprintf("%s: '%s'\n", annotation, w.writerTemplate().Annotations[annotation])
	if *update {
		w.must(os.WriteFile(golden, []byte(got), 0o644))
	}
	want, err := os.ReadFile(golden)
	w.must(err)
	if got != string(want) {
		t.Errorf("%s differs from this, which -update writes:\n%s", golden, got)
	}
}
