package compatibility

import (
	"context"
	"fmt"
	"os"
	"strings"

	"github.com/getkin/kin-openapi/openapi3"
	"github.com/oasdiff/oasdiff/checker"
	"github.com/oasdiff/oasdiff/diff"
	"github.com/oasdiff/oasdiff/load"
)

const openAPIFile = "node/httpapi/openapi.yaml"

// isBreak overrides the verdict of oasdiff, whose errors and warnings are breaks otherwise.
var isBreak = map[string]bool{
	// Programs read optional fields and headers too.
	checker.ResponseOptionalPropertyRemovedId: true,
	checker.OptionalResponseHeaderRemovedId:   true,
	// Deprecation does not end the promise.
	checker.APIPathRemovedWithDeprecationId:                  true,
	checker.APIRemovedWithDeprecationId:                      true,
	checker.RequestParameterRemovedWithDeprecationId:         true,
	checker.RequestPropertyRemovedWithDeprecationId:          true,
	checker.ResponseRequiredPropertyRemovedWithDeprecationId: true,
	// Requests rely on the defaults of what they omit.
	checker.RequestParameterDefaultValueChangedId: true,
	checker.RequestParameterDefaultValueRemovedId: true,
	checker.RequestPropertyDefaultValueChangedId:  true,
	checker.RequestPropertyDefaultValueRemovedId:  true,
	// docs/upgrading.md tells programs to expect new values.
	checker.ResponsePropertyEnumValueAddedId: false,
}

func readOpenAPI(_ context.Context, tree Tree) ([]byte, error) {
	return os.ReadFile(tree.path(openAPIFile))
}

func compareOpenAPI(_ context.Context, released, current []byte) ([]string, error) {
	before, err := loadOpenAPI(released)
	if err != nil {
		return nil, err
	}
	after, err := loadOpenAPI(current)
	if err != nil {
		return nil, err
	}

	report, err := diff.GetFromSpecInfo(diff.NewConfig(), before, after)
	if err != nil {
		return nil, err
	}
	config := checker.NewConfig(checker.GetAllChecks())
	changes := checker.CheckBackwardCompatibilityUntilLevel(config, report, checker.INFO)

	var differences []string
	english := checker.NewDefaultLocalizer()
	for _, change := range changes {
		breaks, overridden := isBreak[change.GetId()]
		if !overridden {
			breaks = change.IsBreaking()
		}
		if breaks {
			text := fmt.Sprintf("%s %s: %s", change.GetOperation(), change.GetPath(), change.GetUncolorizedText(english))
			differences = append(differences, strings.TrimLeft(text, " :")) // a global change has no operation
		}
	}
	return differences, nil
}

func loadOpenAPI(document []byte) (*load.SpecInfo, error) {
	return load.NewSpecInfoFromData(openapi3.NewLoader(), document, openAPIFile,
		load.WithFlattenAllOf(), load.WithFlattenParams())
}
