package scripts_test

import (
	"path/filepath"
	"strings"
	"testing"
)

// recordingApt is root on a Debian that has none of the packages, and notes what is installed and stopped.
var recordingApt = map[string]string{
	"id":          "echo 0",
	"apt-get":     `if [ "$1" = install ]; then shift 4; echo "$*" >>"$HOME/done"; fi`,
	"service":     `echo "$*" >>"$HOME/done"`,
	"update-rc.d": "exit 0",
}

func TestOnlyMissingPackagesOfTheRunAreInstalled(t *testing.T) {
	t.Parallel()
	for name, c := range map[string]struct {
		command string
		has     map[string]string
		want    string
	}{
		"make test": {"packages.sh", nil, "openssl jq curl postgresql\npostgresql stop"},
		"make test-all": {
			"packages.sh all", map[string]string{"initdb": "", "pgbouncer": ""},
			"openssl jq curl chromium softhsm2 opensc libreoffice-calc firefox-esr",
		},
		"in CI":        {"CI=true packages.sh", nil, "openssl jq curl postgresql chromium softhsm2 opensc\npostgresql stop"},
		"without root": {"packages.sh all", map[string]string{"id": "echo 1000"}, ""},
		"a runner of GitHub": {
			"CI=true CHROMIUM=google-chrome FIREFOX=firefox packages.sh all",
			map[string]string{"openssl": "", "jq": "", "curl": "", "google-chrome": "", "firefox": "", "initdb": ""},
			"softhsm2 opensc pgbouncer libreoffice-calc\npgbouncer stop",
		},
	} {
		commands := `touch "$HOME/done"; PATH="$PATH:hack/scripts"; ` + c.command + `; cat "$HOME/done"`
		if got, _ := succeeds(t, commands, []string{"SERVERS_PATH=" + t.TempDir()}, recordingApt, c.has); got != c.want {
			t.Errorf("%s: got %q, want %q", name, got, c.want)
		}
	}
}

func TestOneListOfPackagesServesAllOfCI(t *testing.T) {
	t.Parallel()
	files, err := filepath.Glob(repository + "/.github/workflows/*.yml")
	must(t, err)
	jobs := map[string]string{".ci/run": read(t, repository+"/.ci/run")}
	for _, file := range files {
		w := readYAML[workflow](t, "workflows/"+filepath.Base(file))
		for name := range w.Jobs {
			jobs[filepath.Base(file)+" "+name] = w.commands(name) + "\n"
		}
	}

	for name, commands := range jobs {
		lacks(t, commands, "apt-get", "apt install")
		for target, install := range map[string]string{
			"make test ":         "packages.sh\n",
			"make test\n":        "packages.sh\n",
			"make test-all":      "packages.sh all\n",
			"make e2e":           "packages.sh e2e\n",
			"make machines-test": "packages.sh e2e\n",
		} {
			if before, _, runs := strings.Cut(commands, target); runs && !strings.Contains(before, install) {
				t.Errorf("%s runs %q without %q before it", name, target, install)
			}
		}
	}
}
