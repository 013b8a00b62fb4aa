package controllers_test

import (
	"io/fs"
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"testing"

	corev1 "k8s.io/api/core/v1"

	"github.com/posnet/posnet/controllers/internal/fakecluster"
)

func TestAnEventNamesTheNamespaceOfItsCommand(t *testing.T) {
	t.Parallel()
	w := fakecluster.New(t, `{}`)
	r := w.Operator()
	r.Objects(w.Network()).Eventf(nil, corev1.EventTypeNormal, "Advice", "Advise", "run kubectl logs %s", "demo-0")
	fakecluster.WantOneEvent(t, r, "Normal Advice", "kubectl -n default logs demo-0")
}

func TestNoPunctuationFollowsTheLastArgumentOfACommand(t *testing.T) {
	t.Parallel()
	glued := regexp.MustCompile(`(?m)^[^/\n]*"[^"\n]*(\x60kubectl |kubectl [^";,\n]*(%s|\]s|[A-Z]|resourcequota|\.key)[,.:)][ "])`)
	err := filepath.WalkDir(".", func(path string, _ fs.DirEntry, err error) error {
		if err != nil || !strings.HasSuffix(path, ".go") || strings.HasSuffix(path, "_test.go") {
			return err
		}
		source, err := os.ReadFile(path)
		for line := range strings.Lines(string(source)) {
			if strings.Contains(line, "kubectl") && glued.MatchString(line) {
				t.Errorf("%s: %s", path, line)
			}
		}
		return err
	})
	if err != nil {
		t.Fatal(err)
	}
}
