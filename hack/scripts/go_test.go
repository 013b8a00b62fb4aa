package scripts_test

import (
	"go/version"
	"regexp"
	"strings"
	"testing"
)

func TestAllModulesAndTheREADMENameTheSameGo(t *testing.T) {
	t.Parallel()
	goLine := regexp.MustCompile(`(?m)^go (.+)$`)
	oldest := goLine.FindStringSubmatch(read(t, repository+"/go.mod"))[1]
	for _, file := range filesNamed(t, "go.mod") {
		if got := goLine.FindStringSubmatch(read(t, repository+file))[1]; got != oldest {
			t.Errorf("%s names Go %s, and the main module %s", file, got, oldest)
		}
	}

	tested, _ := succeeds(t, `echo "go$TESTED_GO"`, nil)
	if version.Lang(tested) != version.Lang("go"+oldest) {
		t.Errorf("the modules need Go %s, but are tested with %s", oldest, tested)
	}
	contains(t, read(t, repository+"/README.md"), "(https://go.dev/dl) "+strings.TrimPrefix(version.Lang(tested), "go")+".")
}

func TestAGoThatIsNewerThanTheTestedOneIsReplaced(t *testing.T) {
	t.Parallel()
	for _, c := range []struct{ installed, setting, want, says string }{
		{"go1.26.8", "auto", "auto", ""},
		{"go1.27.9", "auto", "auto", ""},
		{"go1.28rc1", "auto", "go1.27.1", "using go1.27.1"},
		{"go1.28.0", "local", "local", "export GOTOOLCHAIN=go1.27.1"},
		{"go1.28.0", "go1.26.8", "go1.26.8", ""},
	} {
		machine := map[string]string{"go": `if [ "$2" = GOVERSION ]; then echo "$INSTALLED"; else echo "$GOTOOLCHAIN"; fi`}
		commands := "TESTED_GO=1.27.1; INSTALLED=" + c.installed + ` select_go; echo "$GOTOOLCHAIN"`
		out, said := succeeds(t, commands, []string{"GOTOOLCHAIN=" + c.setting}, machine)
		if out != c.want || (said == "") != (c.says == "") {
			t.Errorf("%s with GOTOOLCHAIN=%s: got %s, want %s; it said %q", c.installed, c.setting, out, c.want, said)
		}
		contains(t, said, c.says)
	}
}
