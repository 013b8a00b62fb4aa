package archtest

import "go/types"

// jsonType is the type of a value in a log record. A list has the type of its elements, as in an index.
type jsonType string

const (
	jsonUnknown jsonType = "" // only the running program knows it
	jsonString  jsonType = "string"
	jsonNumber  jsonType = "number"
	jsonBoolean jsonType = "boolean"
	jsonObject  jsonType = "object"
)

// loggedType is how pkg/telemetry writes the value of an attribute.
func loggedType(t types.Type) jsonType {
	switch {
	case t.String() == "time.Duration":
		return jsonNumber
	case t.String() == "log/slog.Value", hasMethod(t, "LogValue"):
		return jsonUnknown
	case hasMethod(t, "Error"):
		return jsonObject
	case hasMethod(t, "String") && !hasMethod(t, "MarshalJSON"):
		return jsonString
	}
	return encodedType(t)
}

// encodedType is how encoding/json writes a value.
func encodedType(t types.Type) jsonType {
	switch {
	case hasMethod(t, "MarshalText"), t.Underlying().String() == "[]byte":
		return jsonString
	case hasMethod(t, "MarshalJSON"):
		return jsonUnknown
	}

	switch u := t.Underlying().(type) {
	case *types.Struct, *types.Map:
		return jsonObject
	case interface{ Elem() types.Type }: // a pointer or a list
		return encodedType(u.Elem())
	case *types.Basic:
		switch {
		case u.Info()&types.IsString != 0:
			return jsonString
		case u.Info()&types.IsNumeric != 0:
			return jsonNumber
		case u.Info()&types.IsBoolean != 0:
			return jsonBoolean
		}
	}
	return jsonUnknown
}

func hasMethod(t types.Type, name string) bool { return types.NewMethodSet(t).Lookup(nil, name) != nil }
