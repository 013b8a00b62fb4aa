package compatibility

import (
	"cmp"
	"go/types"
	"reflect"
	"slices"
	"strings"
)

// addJSONFields adds the fields that encoding/json writes for a type, at any depth, with names such as
// "list.requests[].id". The type must not be recursive.
func addJSONFields(fields inventory, path string, t types.Type) {
	if encodesItself(t) {
		return
	}
	switch t := t.Underlying().(type) {
	case *types.Pointer:
		addJSONFields(fields, path, t.Elem())
	case *types.Map:
		addJSONFields(fields, path+".*", t.Elem())
	case *types.Slice:
		addJSONFields(fields, path+"[]", t.Elem())
	case *types.Struct:
		for i := range t.NumFields() {
			addJSONField(fields, path, t.Field(i), reflect.StructTag(t.Tag(i)).Get("json"))
		}
	}
}

func addJSONField(fields inventory, parent string, field *types.Var, tag string) {
	parts := strings.Split(tag, ",")
	name, options := parts[0], parts[1:]
	if field.Embedded() && name == "" {
		addJSONFields(fields, parent, field.Type())
		return
	}
	if tag == "-" || !field.Exported() {
		return
	}

	kind := jsonType(field.Type())
	if slices.Contains(options, "string") {
		kind = "string"
	}
	supports := []string{"the type " + kind}
	if !slices.Contains(options, "omitempty") && !slices.Contains(options, "omitzero") {
		supports = append(supports, "readers that require it")
	}

	path := parent + "." + cmp.Or(name, field.Name())
	fields[path] = item{Supports: supports}
	addJSONFields(fields, path, field.Type())
}

// jsonType describes the encoding of a type. A type that encodes itself is described by its name.
func jsonType(t types.Type) string {
	if encodesItself(t) {
		return types.TypeString(types.Unalias(t), (*types.Package).Name)
	}
	switch t := t.Underlying().(type) {
	case *types.Pointer:
		return jsonType(t.Elem())
	case *types.Slice:
		return "array of " + jsonType(t.Elem())
	case *types.Struct, *types.Map:
		return "object"
	case *types.Basic:
		if t.Info()&types.IsInteger != 0 {
			return "integer"
		}
		return t.Name()
	default:
		return "any"
	}
}

func encodesItself(t types.Type) bool {
	methods := types.NewMethodSet(types.NewPointer(t))
	return methods.Lookup(nil, "MarshalJSON") != nil || methods.Lookup(nil, "MarshalText") != nil
}
