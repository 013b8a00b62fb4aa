package e2e

import "testing"

// describeNamespace logs what a person would look at after a failure, before the namespace is deleted.
func describeNamespace(t *testing.T, namespace string) {
	t.Helper()
	const conditions = `{range .items[*].status.conditions[*]}{.type}={.status} {.reason}: {.message}{"\n"}{end}`
	const budgets = `{range .items[*]}{.metadata.name}: {.status}{"\n"}{end}`

	for _, query := range [][]string{
		{"posnetworks", "--output=jsonpath=" + conditions},
		{"poddisruptionbudgets", "--output=jsonpath=" + budgets},
		{"pods,persistentvolumeclaims"},
		{"events", "--sort-by=.metadata.creationTimestamp", "--field-selector=involvedObject.kind=PoSNetwork"},
		{"events", "--sort-by=.metadata.creationTimestamp", "--field-selector=involvedObject.kind!=PoSNetwork,type=Warning"},
	} {
		out, err := kubectl(append([]string{"get", "--namespace", namespace, "--request-timeout=20s"}, query...)...)
		if err != nil {
			out = err.Error()
		}
		t.Logf("%s in %s:\n%s", query[0], namespace, out)
	}
}
