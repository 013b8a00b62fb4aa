package server

import (
	"encoding"
	"encoding/json"
	"go/ast"
	"go/parser"
	"go/token"
	"net/http"
	"os"
	"path/filepath"
	"reflect"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"testing"

	"github.com/posnet/posnet/internal/desk/deskapi"
	"github.com/posnet/posnet/internal/pay/request"
)

const manual = "docs/desk-api.md"

// quoted matches code in Markdown.
var quoted = regexp.MustCompile("`([^`]+)`")

// nestedField matches the path of a field within another, such as lost.urgent or missing[].keys.
var nestedField = regexp.MustCompile(`^\w+(\[\])?(\.\w+(\[\])?)+$`)

// documented returns what the tables below a heading define: the code in their first column, and nested fields in any.
func documented(t *testing.T, heading string) (names []string) {
	t.Helper()
	page, err := os.ReadFile("../../../" + manual)
	if err != nil {
		t.Fatal(err)
	}
	_, section, _ := strings.Cut(string(page), "# "+heading+"\n")
	section, _, _ = strings.Cut(section, "\n#")

	inBody := false
	for line := range strings.Lines(section) {
		if !inBody || !strings.HasPrefix(line, "|") {
			inBody = strings.HasPrefix(line, "|---")
			continue
		}
		for column, cell := range strings.Split(line, "|")[1:] {
			for _, match := range quoted.FindAllStringSubmatch(cell, -1) {
				if column == 0 || nestedField.MatchString(match[1]) {
					names = append(names, match[1])
				}
			}
		}
	}
	return names
}

func expectDocumented(t *testing.T, heading string, inCode []string) {
	t.Helper()
	inManual := documented(t, heading)
	for _, name := range inCode {
		if !slices.Contains(inManual, name) {
			t.Errorf("the desk has %q: describe it in %s, below %q", name, manual, heading)
		}
	}
	for _, name := range inManual {
		if !slices.Contains(inCode, name) {
			t.Errorf("%s has %q below %q, and the desk does not", manual, name, heading)
		}
	}
}

func TestTheManualHasTheRoutes(t *testing.T) {
	t.Parallel()
	var patterns []string
	new(server).addJSONRoutes(func(pattern string, _ func(http.ResponseWriter, *http.Request) error) {
		patterns = append(patterns, pattern)
	})
	expectDocumented(t, "Routes", patterns)
}

func TestTheManualHasTheFields(t *testing.T) {
	t.Parallel()
	for heading, body := range map[string]any{
		"Request": deskapi.Item{}, "List": deskapi.List{}, "Proposal": deskapi.Proposal{}, "Records": deskapi.Records{},
		"Error": deskapi.Error{},
	} {
		expectDocumented(t, heading, fieldsOf(reflect.TypeOf(body), ""))
	}
}

// fieldsOf returns the paths in the JSON of a struct. It does not enter a nested request, which has its own table.
func fieldsOf(body reflect.Type, prefix string) (paths []string) {
	for _, field := range reflect.VisibleFields(body) {
		name, _, _ := strings.Cut(field.Tag.Get("json"), ",")
		if field.Anonymous || !field.IsExported() || name == "-" {
			continue
		}
		if name == "" {
			name = field.Name
		}
		paths = append(paths, prefix+name)

		inner := field.Type
		if inner.Kind() == reflect.Slice {
			inner, name = inner.Elem(), name+"[]"
		}
		if inner.Kind() == reflect.Pointer {
			inner = inner.Elem()
		}
		hasOwnForm := inner.Implements(reflect.TypeFor[json.Marshaler]()) || inner.Implements(reflect.TypeFor[encoding.TextMarshaler]())
		if inner.Kind() == reflect.Struct && !hasOwnForm && inner != reflect.TypeFor[deskapi.Item]() {
			paths = append(paths, fieldsOf(inner, prefix+name+".")...)
		}
	}
	return paths
}

func TestTheManualHasTheStatuses(t *testing.T) {
	t.Parallel()
	expectDocumented(t, "Statuses", []string{
		request.Incomplete, request.Complete, request.Pending, request.Final, request.Cancelled, request.Replaced, request.Expired,
		request.Unknown, deskapi.Rejected,
	})
}

func TestTheManualHasTheCodes(t *testing.T) {
	t.Parallel()
	var codes []string
	for _, pattern := range []string{"*.go", "../*.go", "../deskapi/*.go"} {
		paths, _ := filepath.Glob(pattern)
		for _, path := range paths {
			codes = append(codes, codesIn(t, path)...)
		}
	}
	expectDocumented(t, "Codes", codes)
}

// computedCodes has the constants whose values are not literals.
var computedCodes = map[string]string{"CodeInvoicePaid": deskapi.CodeInvoicePaid}

// codesIn returns the values of a file's constants whose names begin with Code.
func codesIn(t *testing.T, path string) (codes []string) {
	t.Helper()
	file, err := parser.ParseFile(token.NewFileSet(), path, nil, parser.SkipObjectResolution)
	if err != nil {
		t.Fatal(err)
	}

	for node := range ast.Preorder(file) {
		spec, isValue := node.(*ast.ValueSpec)
		if !isValue || len(spec.Values) == 0 || !strings.HasPrefix(spec.Names[0].Name, "Code") {
			continue
		}
		code := computedCodes[spec.Names[0].Name]
		if literal, isLiteral := spec.Values[0].(*ast.BasicLit); isLiteral {
			code, _ = strconv.Unquote(literal.Value)
		}
		if code == "" {
			t.Fatalf("%s: add %s to computedCodes", path, spec.Names[0].Name)
		}
		codes = append(codes, code)
	}
	return codes
}
