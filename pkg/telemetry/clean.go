package telemetry

import (
	"bytes"
	"context"
	"encoding"
	"encoding/json"
	"fmt"
	"log/slog"
	"slices"
)

// cleanHandler is the first stage of the pipeline: it takes secrets out of a record, brings errors into one shape, moves
// attributes away from the reserved keys and adds what the context carries.
type cleanHandler struct {
	slog.Handler
	grouped bool // a group is open: keys are no longer at the top of the line
}

func (h *cleanHandler) Handle(ctx context.Context, r slog.Record) error {
	out := slog.NewRecord(r.Time, r.Level, redactText(r.Message), r.PC)
	for _, a := range contextAttrs(ctx) {
		out.AddAttrs(h.clean(a))
	}
	r.Attrs(func(a slog.Attr) bool {
		out.AddAttrs(h.clean(a))
		return true
	})
	return h.Handler.Handle(ctx, out)
}

func (h *cleanHandler) WithAttrs(attrs []slog.Attr) slog.Handler {
	clean := make([]slog.Attr, len(attrs))
	for i, a := range attrs {
		clean[i] = h.clean(a)
	}
	return &cleanHandler{Handler: h.Handler.WithAttrs(clean), grouped: h.grouped}
}

func (h *cleanHandler) WithGroup(name string) slog.Handler {
	if name == "" {
		return h
	}
	// A group named "secret" hides nothing by itself: slog has no way to blank what is added later, so its attributes are judged by their
	// own keys.
	return &cleanHandler{Handler: h.Handler.WithGroup(name), grouped: true}
}

func (h *cleanHandler) clean(a slog.Attr) slog.Attr {
	a = cleanAttr(a)
	if !h.grouped && reservedKeys[a.Key] {
		a.Key = reservedPrefix + a.Key
	}
	return a
}

// cleanAttr redacts one attribute, however deep it is nested.
func cleanAttr(a slog.Attr) slog.Attr {
	a.Value = a.Value.Resolve()
	if isSecretKey(a.Key) {
		return slog.String(a.Key, redacted)
	}
	switch a.Value.Kind() {
	case slog.KindGroup:
		group := slices.Clone(a.Value.Group())
		for i := range group {
			group[i] = cleanAttr(group[i])
		}
		a.Value = slog.GroupValue(group...)
	case slog.KindString:
		a.Value = slog.StringValue(redactText(a.Value.String()))
	case slog.KindAny:
		if _, ok := a.Value.Any().(error); ok && a.Key == "err" {
			a.Key = "error" // controller-runtime and other libraries log errors as "err"
		}
		a.Value = cleanAny(a.Value.Any())
	default: // numbers, booleans, times and durations hold no secret
	}
	return a
}

// cleanAny redacts every string in a value of any type. It goes through JSON, as the output would anyway, so that a struct's fields are
// judged by the names that a reader sees.
func cleanAny(v any) slog.Value {
	switch t := v.(type) {
	case nil:
		return slog.AnyValue(nil)
	case error:
		return slog.GroupValue(
			slog.String("message", redactText(t.Error())),
			slog.String("kind", fmt.Sprintf("%T", t)),
		)
	case []byte: // may be a key
		return slog.StringValue(fmt.Sprintf("%d bytes", len(t)))
	case json.Marshaler, encoding.TextMarshaler:
	case fmt.Stringer:
		return slog.StringValue(redactText(t.String()))
	}
	encoded, err := json.Marshal(v)
	dec := json.NewDecoder(bytes.NewReader(encoded))
	dec.UseNumber() // a uint64 amount must not pass through a float
	var tree any
	if err != nil || dec.Decode(&tree) != nil {
		return slog.StringValue(redactText(fmt.Sprintf("%+v", v)))
	}
	return slog.AnyValue(cleanTree(tree))
}

func cleanTree(v any) any {
	switch t := v.(type) {
	case string:
		return redactText(t)
	case []any:
		for i := range t {
			t[i] = cleanTree(t[i])
		}
	case map[string]any:
		for k := range t {
			if isSecretKey(k) {
				t[k] = redacted
			} else {
				t[k] = cleanTree(t[k])
			}
		}
	}
	return v
}
