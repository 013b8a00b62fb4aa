package archtest_test

import (
	"os"
	"strings"
	"testing"
	"testing/fstest"

	"github.com/posnet/posnet/hack/archtest"
)

func TestTheOperatorStaysSplit(t *testing.T) {
	t.Parallel()
	findings, err := archtest.CheckOperator(os.DirFS(moduleRoot(t)))
	if err != nil {
		t.Fatal(err)
	}
	report(t, findings)
}

func TestTheCheckOfTheOperatorFindsWhatGrows(t *testing.T) {
	t.Parallel()
	methods := "package view\ntype Pod struct{}\n" + strings.Repeat("func (p *Pod) A() {}\n", 40)
	takers := strings.Repeat("func f(a, b *view.Pod) {}\n", 40)

	for name, c := range map[string]struct{ source, want string }{
		"80 methods and functions": {takers, ""},
		"one more":                 {takers + "func g(p view.Pod) {}\n", "view.Pod has 81 methods"},
		"3,000 lines":              {strings.Repeat("\n", 2999), ""},
		"one more line":            {strings.Repeat("\n", 3000), "controllers/internal/volumes has 3001 lines"},
		"another subject":          {`import "` + archtest.Module + `/controllers/internal/treasury"`, "imports the subject treasury"},
		"the whole observation":    {"type Input struct{ *view.Observation }", "uses the whole observation"},
	} {
		findings, err := archtest.CheckOperator(fstest.MapFS{
			"controllers/internal/view/pod.go":  {Data: []byte(methods)},
			"controllers/internal/volumes/a.go": {Data: []byte("package volumes\n" + c.source)},
		})
		got := strings.Join(findings, "\n")
		if err != nil || !strings.Contains(got, c.want) || (got == "") != (c.want == "") {
			t.Errorf("%s: %q, %v; want %q", name, got, err, c.want)
		}
	}
}
