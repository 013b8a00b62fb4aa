package datadog_test

import (
	"encoding/json"
	"fmt"
	"regexp"
	"slices"
	"strings"
	"testing"
)

// Users create the rule once and keep it across releases. A monitor that it no longer selects would notify no one.
func TestTheNotificationRuleOfTheManualSelectsTheMonitors(t *testing.T) {
	t.Parallel()
	manual := string(read(t, "docs/monitoring.md"))
	scope := regexp.MustCompile("with the scope `(\\S+)`").FindStringSubmatch(manual)
	conditions := regexp.MustCompile("(?m)^\\| `(\\w+:\\S+)` \\|").FindAllStringSubmatch(manual, -1)
	if scope == nil || len(conditions) == 0 {
		t.Fatal("docs/monitoring.md has no notification rule with a scope and conditions")
	}

	var monitors []struct {
		Name, Message string
		Priority      int
		Tags          []string
	}
	if err := json.Unmarshal(files(t)["monitors.json"], &monitors); err != nil {
		t.Fatal(err)
	}

	var tags []string
	for _, m := range monitors {
		if !slices.Contains(m.Tags, scope[1]) {
			t.Errorf("%q has the tags %v, and is outside the scope %s", m.Name, m.Tags, scope[1])
		}
		if strings.Contains(m.Message, " @") {
			t.Errorf("%q names a recipient, which only the rule should do", m.Name)
		}
		tags = append(tags, m.Tags...)
		tags = append(tags, fmt.Sprintf("priority:p%d", m.Priority))
	}
	for _, condition := range conditions {
		if !slices.Contains(tags, condition[1]) {
			t.Errorf("no monitor meets the condition %s", condition[1])
		}
	}
}
