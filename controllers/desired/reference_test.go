package desired_test

import (
	"bytes"
	"fmt"
	"go/ast"
	"go/parser"
	"go/token"
	"os"
	"reflect"
	"regexp"
	"slices"
	"strings"
	"testing"

	"sigs.k8s.io/yaml"

	"github.com/posnet/posnet/api/v1alpha1"
	"github.com/posnet/posnet/hack/testing/golden"
)

// docs/posnetwork.md is written from the custom resource definition; hack/scripts/generate.sh runs this with -update.
func TestTheReferenceOfPoSNetworkIsUpToDate(t *testing.T) {
	t.Parallel()
	file, err := os.ReadFile("../../config/crd/posnet.dev_posnetworks.yaml")
	if err != nil {
		t.Fatal(err)
	}
	var crd struct {
		Spec struct {
			Versions []struct {
				Schema struct{ OpenAPIV3Schema fieldSchema }
			}
		}
	}
	if err := yaml.Unmarshal(file, &crd); err != nil {
		t.Fatal(err)
	}
	resource := crd.Spec.Versions[0].Schema.OpenAPIV3Schema
	b := referencePage{listedAt: map[reflect.Type]string{}}
	fmt.Fprintf(&b, `# PoSNetwork

%s
Everything has a default: `+"`spec: {}`"+` is a network of four equal validators. [Operations](operations.md#change-something) says what may change
later, and how; [config/samples](../config/samples) has examples.

Quote amounts of POS that have decimals: `+"`minFee: \"0.01\"`"+`. Whole amounts and resources need no quotes: `+"`stake: 1000`, `cpu: 0.5`"+`.

This page is generated: `+"`make generate`"+` writes it from the schema, which `+"`kubectl explain posnet.spec`"+` shows too.

## spec

`, resource.Description)
	spec := reflect.TypeFor[v1alpha1.PoSNetworkSpec]()
	for name, field := range fields(spec) {
		if s := resource.Properties["spec"].Properties[name]; len(s.Properties) == 0 {
			b.describe("", "spec", name, s, field)
		}
	}
	for name, field := range fields(spec) {
		s := resource.Properties["spec"].Properties[name]
		if len(s.Properties) == 0 {
			continue
		}
		fmt.Fprintf(&b, "\n### spec.%s\n\n%s\n\n", name, opening(name, s.Description))
		b.describeFields("", "spec."+name, s, field)
	}
	fmt.Fprintf(&b, "\n## status\n\n%s\n\n", opening("status", resource.Properties["status"].Description))
	b.describeFields("", "status", resource.Properties["status"], reflect.TypeFor[v1alpha1.PoSNetworkStatus]())
	b.WriteString("\n## Conditions\n\nEach has a reason and a message; [troubleshooting](troubleshooting.md) explains how to fix each.\n\n")
	conditions(t, &b.Buffer)
	golden.Check(t, "../../docs/posnetwork.md", b.Bytes())
}

// referencePage is the page while it is written.
type referencePage struct {
	bytes.Buffer
	listedAt map[reflect.Type]string // the path at which the fields of a type are listed
}

// fieldSchema is what the page needs of a field's OpenAPI schema.
type fieldSchema struct {
	Type, Description string
	Default           any
	Enum              []any
	Minimum, Maximum  *float64
	MaxItems          *int
	Required          []string
	Properties        map[string]fieldSchema
	Items             *fieldSchema
	Rules             []struct{ FieldPath, Message string } `json:"x-kubernetes-validations"`
}

// element is the type without pointers and lists.
func element(t reflect.Type) reflect.Type {
	for t.Kind() == reflect.Pointer || t.Kind() == reflect.Slice {
		t = t.Elem()
	}
	return t
}

// fields are those of a Go type by their JSON names, in the order in which it declares them. The fields of an inlined
// struct take its place.
func fields(t reflect.Type) func(yield func(string, reflect.Type) bool) {
	t = element(t)
	return func(yield func(string, reflect.Type) bool) {
		for _, field := range reflect.VisibleFields(t) {
			if field.Anonymous {
				continue
			}
			name, _, _ := strings.Cut(field.Tag.Get("json"), ",")
			if !yield(name, field.Type) {
				return
			}
		}
	}
}

// opening sets the name with which a description begins as code.
func opening(name, description string) string {
	description = strings.NewReplacer("<", `\<`, "*", `\*`).Replace(description)
	if rest, found := strings.CutPrefix(description, name); found {
		return "**`" + name + "`**" + rest
	}
	return "**`" + name + "`**: " + description
}

// describe writes one field, and the fields in it unless the page has them already.
func (b *referencePage) describe(indent, parent, name string, s fieldSchema, field reflect.Type) {
	text := opening(name, s.Description)
	facts := []string{kind(s, field)}
	if s.Default != nil && len(s.Properties) == 0 {
		value := fmt.Sprint(s.Default)
		if number, ok := s.Default.(float64); ok {
			value = fmt.Sprintf("%.0f", number)
		}
		facts = append(facts, "default `"+value+"`")
		text = regexp.MustCompile(`\sDefault "?`+regexp.QuoteMeta(value)+`"?\.`).ReplaceAllString(text, "")
	}
	earlier, listed := b.listedAt[element(field)]
	if listed {
		facts = append(facts, "with the fields of `"+earlier+"`")
	}
	fmt.Fprintf(b, "%s- %s\\\n%s  *%s*\n", indent, strings.ReplaceAll(text, "\n", "\n"+indent+"  "), indent, strings.Join(facts, ", "))
	if s.Items != nil {
		s = *s.Items
	}
	ofKubernetes := slices.Contains([]string{"LabelSelector", "Condition"}, element(field).Name())
	if !listed && !ofKubernetes && len(s.Properties) > 0 {
		path := parent + "." + name
		b.listedAt[element(field)] = path
		b.describeFields(indent+"  ", path, s, field)
	}
}

// describeFields writes the fields of an object, each with the rules about it.
func (b *referencePage) describeFields(indent, path string, s fieldSchema, object reflect.Type) {
	for name, field := range fields(object) {
		of := s.Properties[name]
		for _, r := range s.Rules {
			if r.FieldPath == "."+name && !strings.Contains(r.Message, "cannot change") { // descriptions say what is immutable
				rule := regexp.MustCompile(`^(\w+\.)?`+name+` (is )?`).ReplaceAllString(r.Message, "")
				of.Description += "\n" + sentence(rule)
			}
		}
		b.describe(indent, path, name, of, field)
	}
}

// sentence makes a sentence of a message. A field name in camel case keeps its first letter.
func sentence(message string) string {
	if first, _, _ := strings.Cut(message, " "); first != strings.ToLower(first) {
		return message + "."
	}
	return strings.ToUpper(message[:1]) + message[1:] + "."
}

// kind is the type of a field, with the values that it may have.
func kind(s fieldSchema, field reflect.Type) string {
	for field.Kind() == reflect.Pointer {
		field = field.Elem()
	}
	if known := map[string]string{
		"POS": "amount in POS", "Duration": "duration", "Quantity": "quantity", "AccountAddress": "address", "Time": "time",
		"LabelSelector": "label selector", "RawExtension": "object",
	}[field.Name()]; known != "" {
		return known
	}
	switch {
	case len(s.Enum) > 0:
		var values []string
		for _, v := range s.Enum {
			values = append(values, fmt.Sprintf("`%v`", v))
		}
		return strings.Join(slices.DeleteFunc(values, func(v string) bool { return v == "``" }), ", ")
	case s.Type == "array" && s.MaxItems != nil:
		return fmt.Sprintf("list, at most %d", *s.MaxItems)
	case s.Type == "array":
		return "list"
	case s.Type == "object" && field.Kind() == reflect.Map:
		return "map"
	case s.Minimum != nil && s.Maximum != nil && *s.Minimum == *s.Maximum:
		return fmt.Sprintf("%s, must be %.0f", s.Type, *s.Minimum)
	case s.Minimum != nil && s.Maximum != nil:
		return fmt.Sprintf("%s from %.0f to %.0f", s.Type, *s.Minimum, *s.Maximum)
	case s.Minimum != nil:
		return fmt.Sprintf("%s from %.0f", s.Type, *s.Minimum)
	}
	return s.Type
}

// conditions lists the condition types with the comments of their constants.
func conditions(t *testing.T, b *bytes.Buffer) {
	t.Helper()
	file, err := parser.ParseFile(token.NewFileSet(), "../../api/v1alpha1/conditions.go", nil, parser.ParseComments)
	if err != nil {
		t.Fatal(err)
	}
	for _, s := range file.Decls[0].(*ast.GenDecl).Specs {
		if doc := strings.TrimSpace(s.(*ast.ValueSpec).Doc.Text()); doc != "" {
			doc = regexp.MustCompile(`Condition([A-Z]\w+)`).ReplaceAllString(doc, "**`$1`**")
			fmt.Fprintf(b, "- %s\n", strings.ReplaceAll(doc, "\n", "\n  "))
		}
	}
}
