package controllers

import (
	"go/ast"
	"go/parser"
	"go/token"
	"reflect"
	"testing"
	"time"

	"github.com/posnet/posnet/controllers/internal/view"
	"github.com/posnet/posnet/hack/testing/require"
)

// inputFunctions are all functions of inputs.go.
var inputFunctions = map[string]any{
	"addonsInput":       addonsInput,
	"bootstrapInput":    bootstrapInput,
	"diagnoseInput":     diagnoseInput,
	"durableInput":      durableInput,
	"peeringInput":      peeringInput,
	"signersInput":      signersInput,
	"treasuryCopyInput": treasuryCopyInput,
	"treasuryInput":     treasuryInput,
	"trustedBlockInput": trustedBlockInput,
	"upgradeInput":      upgradeInput,
	"volumesInput":      volumesInput,
	"workloadInput":     workloadInput,
}

// notObserved are the fields of inputs that do not come from an observation, with who sets them.
var notObserved = map[string]string{
	"bootstrap.Input.Admit":     "the step that calls the subject",
	"bootstrap.Input.AdmitJoin": "the step that calls the subject",
}

func TestEveryFunctionOfInputsIsTested(t *testing.T) {
	t.Parallel()
	file, err := parser.ParseFile(token.NewFileSet(), "inputs.go", nil, parser.SkipObjectResolution)
	require.NoError(t, err)
	for _, declaration := range file.Decls {
		if f, isFunction := declaration.(*ast.FuncDecl); isFunction && inputFunctions[f.Name.Name] == nil {
			t.Errorf("add %s to inputFunctions", f.Name.Name)
		}
	}
}

// A field that is left out is zero, which its subject takes for a fact: no recovery, no key, not private.
func TestEveryFieldOfAnInputIsSet(t *testing.T) {
	t.Parallel()
	o := reflect.ValueOf(&view.Observation{})
	setNonZero(t, o.Elem())

	var built []reflect.Value
	for _, function := range inputFunctions {
		built = append(built, reflect.ValueOf(function).Call([]reflect.Value{o})...)
	}
	for _, method := range o.Methods() { // the parts of an observation, such as Cluster, copy its fields in the same way
		if m := method.Type(); m.NumIn() == 0 && m.NumOut() == 1 && m.Out(0).Kind() == reflect.Pointer {
			built = append(built, method.Call(nil)...)
		}
	}

	for _, input := range built {
		for field, value := range input.Elem().Fields() {
			name := input.Elem().Type().String() + "." + field.Name
			if value.IsZero() && notObserved[name] == "" {
				t.Errorf("%s is not copied from the observation", name)
			}
		}
	}
}

// setNonZero gives v a value that is not zero, and likewise each of its exported fields.
func setNonZero(t *testing.T, v reflect.Value) {
	t.Helper()
	switch kind := v.Kind(); {
	case v.Type() == reflect.TypeFor[time.Time]():
		v.Set(reflect.ValueOf(time.Unix(1, 0)))
	case kind == reflect.Struct:
		for field, value := range v.Fields() {
			if field.IsExported() {
				setNonZero(t, value)
			}
		}
	case kind == reflect.Array:
		setNonZero(t, v.Index(0))
	case kind == reflect.Pointer:
		v.Set(reflect.New(v.Type().Elem()))
	case kind == reflect.Slice:
		v.Set(reflect.MakeSlice(v.Type(), 0, 0))
	case kind == reflect.Map:
		v.Set(reflect.MakeMap(v.Type()))
	case kind == reflect.String:
		v.SetString("set")
	case kind == reflect.Bool:
		v.SetBool(true)
	case v.CanInt():
		v.SetInt(1)
	case v.CanUint():
		v.SetUint(1)
	}

	if v.IsZero() {
		t.Fatalf("setNonZero needs a case for %s", v.Type())
	}
}
