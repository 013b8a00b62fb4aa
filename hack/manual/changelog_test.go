package manual

import (
	"strings"
	"testing"
)

func TestEveryReleaseOpensWithWhatToDoBeforeUpgrading(t *testing.T) {
	t.Parallel()
	releases := strings.Split(read(t, "CHANGELOG.md"), "\n## ")[1:]
	for _, release := range releases[:len(releases)-1] { // the first release is no upgrade
		version, notes, _ := strings.Cut(release, "\n")
		notes = strings.TrimSpace(notes)
		if notes != "" && !strings.HasPrefix(notes, "### Before you upgrade\n") {
			t.Errorf(`the section %s of CHANGELOG.md does not open with "Before you upgrade"`, version)
		}
	}
}
