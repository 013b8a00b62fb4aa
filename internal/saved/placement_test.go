package saved

import (
	"strings"
	"testing"
)

func TestOnlyTheClaimOfARestoreNeedsACopyOfTheArchive(t *testing.T) {
	for field, want := range map[string]bool{"restore": true, "backup": false} {
		var warnings []string
		r := &restoration{Cluster: &Cluster{}, name: "web"}
		r.Warn = func(text string) { warnings = append(warnings, text) }

		r.warnOfAbsent(referencesOf(Fields{field: map[string]any{"claimName": "web-backups"}}), nil)

		all := strings.Join(warnings, "\n")
		if !strings.Contains(all, "web-backups") || strings.Contains(all, "copy of the archive") != want {
			t.Errorf("spec.%s.claimName gives these warnings:\n%s", field, all)
		}
	}
}
