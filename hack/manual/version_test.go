package manual

import (
	"regexp"
	"slices"
	"testing"

	"golang.org/x/mod/semver"
)

// Any commit can become a release, so its chart must have the new version before the release is recorded.
func TestTheChartHasTheVersionOfTheNextRelease(t *testing.T) {
	t.Parallel()
	const chart = "charts/posnet/Chart.yaml"
	version := matchesIn(t, chart, `^version: (\S+)$`)[0]
	if app := matchesIn(t, chart, `^appVersion: (\S+)$`)[0]; app != version {
		t.Errorf("%s has the version %s, but the appVersion %s", chart, version, app)
	}

	sections := matchesIn(t, "CHANGELOG.md", `^## (\S+)`)
	if newest := sections[0]; newest != "Unreleased" && newest != version {
		t.Errorf("%s has the version %s, but CHANGELOG.md begins with %s", chart, version, newest)
	}

	recorded := matchesIn(t, "hack/scripts/released.sh", `^ +"[0-9a-f]{40} (\S+)"$`)
	for _, release := range slices.Concat(recorded, sections[1:]) {
		if semver.Compare("v"+version, "v"+release) <= 0 {
			t.Fatalf("%s has the version %s, but %s is released: set it to the next version", chart, version, release)
		}
	}
}

// matchesIn returns the first group of a pattern for each matching line of a file. There must be one.
func matchesIn(t *testing.T, file, pattern string) (groups []string) {
	t.Helper()
	for _, match := range regexp.MustCompile("(?m)"+pattern).FindAllStringSubmatch(read(t, file), -1) {
		groups = append(groups, match[1])
	}
	if len(groups) == 0 {
		t.Fatalf("no line of %s matches %s", file, pattern)
	}
	return groups
}
