package httpapi_test

import (
	"maps"
	"slices"
	"testing"

	"github.com/getkin/kin-openapi/openapi3"

	"github.com/posnet/posnet/hack/testing/require"
)

// responseObjects returns the schemas with properties that occur in any response, at any depth.
func responseObjects(doc *openapi3.T) map[*openapi3.Schema]bool {
	objects := map[*openapi3.Schema]bool{}
	for _, path := range doc.Paths.Map() {
		for _, operation := range path.Operations() {
			for _, response := range operation.Responses.Map() {
				for _, content := range response.Value.Content {
					addObjects(objects, content.Schema)
				}
			}
		}
	}
	return objects
}

func addObjects(objects map[*openapi3.Schema]bool, ref *openapi3.SchemaRef) {
	if ref == nil || objects[ref.Value] {
		return
	}
	schema := ref.Value
	if len(schema.Properties) > 0 {
		objects[schema] = true
	}

	addObjects(objects, schema.Items)
	for _, part := range slices.Concat(schema.AllOf, schema.OneOf, schema.AnyOf) {
		addObjects(objects, part)
	}
	for _, property := range schema.Properties {
		addObjects(objects, property)
	}
}

func TestTheSpecificationAllowsNewFieldsInResponses(t *testing.T) {
	t.Parallel()
	doc, err := openapi3.NewLoader().LoadFromFile("openapi.yaml")
	require.NoError(t, err)

	objects := responseObjects(doc)
	if !objects[doc.Components.Schemas["Entry"].Value] {
		t.Fatal("the search misses objects within a list")
	}
	for object := range objects {
		if allowed := object.AdditionalProperties.Has; allowed != nil && !*allowed {
			t.Errorf("the response with the fields %v forbids others", slices.Sorted(maps.Keys(object.Properties)))
		}
	}
}
