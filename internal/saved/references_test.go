package saved

import (
	"maps"
	"os"
	"regexp"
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

// textFields finds the path and the description of each string in a type.
func (s *schema) textFields(path, description string, into map[string]string) {
	switch {
	case s.Items != nil:
		s.Items.textFields(path, description, into)
	case s.Type == "string":
		into[path] = description
	}
	for name, field := range s.Properties {
		field.textFields(strings.TrimPrefix(path+"."+name, "."), field.Description, into)
	}
}

// notReferences mention an object, and name none.
var notReferences = map[string]bool{"exports.databaseKey": true, "validators.replaceLostAfter": true}

func TestEveryFieldThatNamesAnObjectIsKnown(t *testing.T) {
	t.Parallel()
	text, err := os.ReadFile("../../config/crd/posnet.dev_posnetworks.yaml")
	require.NoError(t, err)
	var crd struct {
		Spec struct {
			Versions []struct{ Schema map[string]*schema }
		}
	}
	require.NoError(t, yaml.Unmarshal(text, &crd))
	fields := map[string]string{}
	crd.Spec.Versions[0].Schema["openAPIV3Schema"].Properties["spec"].textFields("", "", fields)

	unknown := maps.Clone(fields)
	for _, known := range referringFields {
		if _, exists := fields[known.path]; !exists {
			t.Errorf("the spec has no string %s", known.path)
		}
		delete(unknown, known.path)
	}

	inName := regexp.MustCompile(`(?i)secret|configmap|claim|serviceaccount|ref\b`)
	inDescription := regexp.MustCompile(`Secret|ConfigMap|PersistentVolumeClaim|ServiceAccount`)
	for path, description := range unknown {
		if (inName.MatchString(path) || inDescription.MatchString(description)) && !notReferences[path] {
			t.Errorf("spec.%s seems to name an object: add it to referringFields, so that it is saved, or to notReferences", path)
		}
	}
}
