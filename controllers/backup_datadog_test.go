package controllers

import (
	"fmt"
	"testing"

	"github.com/posnet/posnet/hack/testing/golden"
)

// The tests of hack/monitoring check the dashboard and the monitors against this file.
func TestTheDatadogCheckOfTheWriterIsTheGoldenOne(t *testing.T) {
	t.Parallel()
	w := newBackedUpCluster(t, oneValidator)
	w.declare("s3://books/web")
	w.settle()

	const annotation = "ad.datadoghq.com/backup.checks"
	got := fmt.Sprintf("%s: '%s'\n", annotation, w.writerTemplate().Annotations[annotation])
	golden.Check(t, "testdata/writer-annotations.yaml", got)
}
