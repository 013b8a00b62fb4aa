package saved

import (
	"strings"

	"github.com/posnet/posnet/internal/restorerules"
)

// Fields is a JSON object. Its methods take paths such as "exports.databaseSecret", which lead through every element
// of a list on their way.
type Fields map[string]any

// visit calls do with each object that the path leads to without its last part, and with that part.
func (f Fields) visit(path string, do func(parent Fields, key string)) {
	restorerules.Visit(map[string]any(f), path, func(parent map[string]any, key string) { do(parent, key) })
}

// copyFrom copies a field unless it is missing or empty, and creates its parents. The path must lead through no list.
func (f Fields) copyFrom(source Fields, path string) {
	first, rest, nested := strings.Cut(path, ".")
	switch {
	case !source.has(path) || source[first] == "":
	case !nested:
		f[first] = source[first]
	default:
		child, exists := f[first].(map[string]any)
		if !exists {
			child = map[string]any{}
			f[first] = child
		}
		from, _ := source[first].(map[string]any)
		Fields(child).copyFrom(from, rest)
	}
}

// elements returns those of a list, nothing for null, and any other value alone.
func elements(value any) []any {
	switch value := value.(type) {
	case nil:
		return nil
	case []any:
		return value
	}
	return []any{value}
}

func (f Fields) values(path string) (all []any) {
	f.visit(path, func(parent Fields, key string) { all = append(all, elements(parent[key])...) })
	return all
}

// texts returns the strings at a path, except empty ones.
func (f Fields) texts(path string) (all []string) {
	for _, value := range f.values(path) {
		if text, _ := value.(string); text != "" {
			all = append(all, text)
		}
	}
	return all
}

// text returns the first string at a path, or "".
func (f Fields) text(path string) string {
	if all := f.texts(path); len(all) > 0 {
		return all[0]
	}
	return ""
}

func (f Fields) has(path string) bool { return len(f.values(path)) > 0 }

func (f Fields) isTrue(path string) bool {
	all := f.values(path)
	return len(all) > 0 && all[0] == true
}

// set has no effect unless the parent of the field exists.
func (f Fields) set(path string, value any) {
	f.visit(path, func(parent Fields, key string) { parent[key] = value })
}

func (f Fields) remove(paths ...string) {
	for _, path := range paths {
		f.visit(path, func(parent Fields, key string) { delete(parent, key) })
	}
}

func (f Fields) clone() Fields {
	if f == nil {
		return nil
	}
	copied := Fields{}
	for key, value := range f {
		copied[key] = cloneValue(value)
	}
	return copied
}

func cloneValue(value any) any {
	switch value := value.(type) {
	case map[string]any:
		return map[string]any(Fields(value).clone())
	case []any:
		copied := make([]any, len(value))
		for i := range value {
			copied[i] = cloneValue(value[i])
		}
		return copied
	}
	return value
}
