package scripts_test

import (
	"os"
	"os/exec"
	"regexp"
	"testing"

	"github.com/posnet/posnet/hack/testing/require"
)

func TestReleaseVersionFollowsTheTagAndTheChart(t *testing.T) {
	t.Parallel()
	require.Programs(t, "git")
	const setup = `mkdir -p "$1/hack/scripts" "$1/charts/posnet"
		cp lib.sh go.sh release-version.sh "$1/hack/scripts"
		cd "$1"
		echo 'version: 1.9.3' >charts/posnet/Chart.yaml
		echo '## 1.9.3' >CHANGELOG.md
		commit() { git add .; git -c user.name=t -c user.email=t@example.org commit -qm change; }
		git init -qb main
		commit
	`
	for _, c := range []struct{ name, commands, want string }{
		{"snapshot", "", `^1\.9\.3-dev\.g[0-9a-f]{8}\n$`},
		{"tag", "git tag v1.9.3", `^1\.9\.3\n$`},
		{"candidate", "git tag v2.0.0-rc.1", `^2\.0\.0-rc\.1\n$`},
		{"promoted candidate", "git tag v1.9.3-rc.1; git tag v1.9.3", `^1\.9\.3\n$`},
		{"selected tag", "git tag v1.9.3-rc.1; git tag v1.9.3; export RELEASE_TAG=v1.9.3-rc.1", `^1\.9\.3-rc\.1\n$`},
		{"modified tree", "git tag v1.9.3; touch new", `^1\.9\.3-dev\..*\.dirty\n$`},
		{"missing tag", "export RELEASE_TAG=v1.9.3", "^error: this is not a clean checkout"},
		{"malformed tag", "git tag v1.9", "^error: tag v1.9 is not a version"},
		{"unreleased changes", `printf '## Unreleased\n## 1.9.3\n' >CHANGELOG.md; commit; git tag v1.9.3`, "^error: CHANGELOG.md lists changes after"},
		{"later version with the same beginning", `printf '## 1.9.30\n## 1.9.3\n' >CHANGELOG.md; commit; git tag v1.9.3`, "^error: CHANGELOG.md lists changes after"},
		{"two digits", `echo 'version: 1.10.0' >charts/posnet/Chart.yaml; printf '## 1.10.0 (today)\n## 1.9.3\n' >CHANGELOG.md
			commit; git tag v1.9.3; git tag v1.10.0`, `^1\.10\.0\n$`},
		{"outdated chart", "git tag v2.0.0", "^error: Chart.yaml has version 1.9.3"},
		{"missing notes", "echo >CHANGELOG.md; commit; git tag v1.9.3", "^error: CHANGELOG.md has no section"},
	} {
		t.Run(c.name, func(t *testing.T) {
			t.Parallel()
			command := exec.CommandContext(t.Context(), "bash", "-ec", setup+c.commands+"\nhack/scripts/release-version.sh", "bash", t.TempDir())
			command.Env = []string{"PATH=" + os.Getenv("PATH"), "HOME=" + t.TempDir()}
			if out, err := command.CombinedOutput(); !regexp.MustCompile(c.want).Match(out) {
				t.Errorf("got %q (%v), want %s", out, err, c.want)
			}
		})
	}
}
