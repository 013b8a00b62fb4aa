package restorerules

import (
	"os"
	"regexp"
	"slices"
	"strings"
	"testing"

	"go.yaml.in/yaml/v3"

	"github.com/posnet/posnet/hack/testing/require"
)

// schema is a type of the API, as the CRD describes it.
type schema struct {
	Type, Description string
	Properties        map[string]*schema
	Items             *schema
}

// collect finds all fields below a type, by their paths. A list counts as its element.
func (s *schema) collect(prefix string, into map[string]schema) {
	for name, field := range s.Properties {
		element := *field
		if field.Items != nil {
			element.Type, element.Properties = field.Items.Type, field.Items.Properties
		}
		into[prefix+name] = element
		element.collect(prefix+name+".", into)
	}
}

// notReferences mention an object, and name none.
var notReferences = map[string]bool{"exports.databaseKey": true, "validators.replaceLostAfter": true}

func fieldsOfSpec(t *testing.T) map[string]schema {
	t.Helper()
	text, err := os.ReadFile("../../config/crd/posnet.dev_posnetworks.yaml")
	require.NoError(t, err)
	var crd struct {
		Spec struct {
			Versions []struct{ Schema map[string]*schema }
		}
	}
	require.NoError(t, yaml.Unmarshal(text, &crd))
	fields := map[string]schema{}
	crd.Spec.Versions[0].Schema["openAPIV3Schema"].Properties["spec"].collect("", fields)
	return fields
}

func rulesFor(field string) (rules []Rule) {
	covers := func(path string) bool {
		parent, isTree := strings.CutSuffix(path, "*")
		return path == field || (isTree && strings.HasPrefix(field+".", parent))
	}
	for _, rule := range Table {
		if slices.ContainsFunc(rule.Paths, covers) {
			rules = append(rules, rule)
		}
	}
	return rules
}

func TestTheTableHasEveryFieldOfTheSpecOnce(t *testing.T) {
	t.Parallel()
	inName := regexp.MustCompile(`(?i)secret|configmap|claim|serviceaccount|ref\b`)
	inDescription := regexp.MustCompile(`Secret|ConfigMap|PersistentVolumeClaim|ServiceAccount`)

	for path, field := range fieldsOfSpec(t) {
		mentionsObject := inName.MatchString(path) || inDescription.MatchString(field.Description)
		switch rules := rulesFor(path); {
		case len(field.Properties) > 0:
		case len(rules) != 1:
			t.Errorf("spec.%s has %d rules, want one that says what save, rehearsal and restore do with it", path, len(rules))
		case field.Type == "string" && mentionsObject && rules[0].Names == "" && !notReferences[path]:
			t.Errorf("spec.%s seems to name an object: set Names, so that it is saved, or add it to notReferences", path)
		}
	}
}

func TestTheSpecHasEveryFieldThatTheTableNeeds(t *testing.T) {
	t.Parallel()
	paths := pathsOf(func(Rule) bool { return true })
	for _, path := range ReachesArchive.Paths() {
		paths = append(paths, strings.Replace(path, "backup.", "restore.", 1))
	}

	fields := fieldsOfSpec(t)
	for _, path := range paths {
		if _, exists := fields[path]; !exists {
			t.Errorf("there is no spec.%s", path)
		}
	}
}

func TestTheAdvisedSkipPassesEveryKnownBlock(t *testing.T) {
	t.Parallel()
	for highest, want := range map[uint64]uint64{0: 61_000, 130: 61_000, 599: 61_000, 600: 62_000, 50_100: 111_000} {
		if got := Skip(100, highest, false); got != want {
			t.Errorf("with block %d known, the advice is %d, want %d", highest, got, want)
		}
	}
}
