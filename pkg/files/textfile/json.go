package textfile

import (
	"bytes"
	"cmp"
	"encoding"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"reflect"
	"regexp"
	"slices"
	"strings"
	"unicode/utf8"
)

// maxDoubts is how many doubts about a file are listed.
const maxDoubts = 8

// How the doubts about keys end.
const (
	doubtNull     = "it is null"
	doubtRepeated = "it is written twice, and the last counts"
	doubtMissing  = "it is missing"
)

// IsAboutKey reports whether a doubt of [JSON] is that a key has no value or several.
func IsAboutKey(doubt string) bool {
	return strings.HasSuffix(doubt, doubtNull) || strings.HasSuffix(doubt, doubtRepeated) || strings.HasSuffix(doubt, doubtMissing)
}

// JSON reads a file with one JSON object, as [Clean] returned it, into the structure that v points to. It may consist of
// structures, slices of them, strings, uint64 and types that implement [encoding.TextUnmarshaler]. Every error names line and field.
//
// doubts are keys that are missing, whose fields stay as they were; keys that are written twice, of which the last
// counts; and numbers that [CheckPoint] refuses, whose point counts as a decimal point. Programs that make or check such
// a file treat them as errors; a node that starts with one does not.
//
// A list of structures is refused as soon as it takes more memory than its text.
func JSON(b []byte, v any) (doubts []string, err error) {
	for at, letter := range string(b) {
		if letter == utf8.RuneError && !bytes.HasPrefix(b[at:], []byte("\ufffd")) {
			return nil, fmt.Errorf("line %d: a letter is in another encoding than UTF-8: save the file as UTF-8", line(b, int64(at)))
		}
	}
	if bytes.ContainsRune(b, '\u00a0') {
		b = stringOrNoBreak.ReplaceAll(b, []byte("$1 "))
	}
	r := &jsonReader{text: b, tokens: json.NewDecoder(bytes.NewReader(b)), keys: map[reflect.Type][]string{}}
	r.tokens.UseNumber()
	if err := r.value(reflect.ValueOf(v).Elem()); err != nil {
		return nil, err
	}
	if rest := r.unread(); len(rest) > 0 {
		return nil, fmt.Errorf("%s: something follows the end of the JSON", r.at(int64(len(b)-len(rest))))
	}
	return r.doubts, nil
}

// stringOrNoBreak finds the no-break spaces outside of strings, which text copied from a web page has. Its group is a string, to be kept.
var stringOrNoBreak = regexp.MustCompile(`("(?:\\.|[^\\"])*"?)|\x{a0}`)

type jsonReader struct {
	text   []byte
	tokens *json.Decoder
	path   []step
	keys   map[reflect.Type][]string // of each field, "" for one that is not in the file
	doubts []string
}

// step leads from an object to a member, or from a list to an element.
type step struct {
	name  string
	index int
}

// at names a place, such as "line 7, accounts[2].balance".
func (r *jsonReader) at(offset int64) string {
	var b strings.Builder
	fmt.Fprintf(&b, "line %d", line(r.text, offset))
	for i, s := range r.path {
		switch {
		case s.name == "":
			fmt.Fprintf(&b, "[%d]", s.index)
		case i == 0:
			b.WriteString(", " + s.name)
		default:
			b.WriteString("." + s.name)
		}
	}
	return b.String()
}

// wrong is an error about what was read last.
func (r *jsonReader) wrong(format string, args ...any) error {
	return fmt.Errorf(r.at(r.tokens.InputOffset())+": "+format, args...)
}

func (r *jsonReader) doubt(offset int64, what string) {
	if len(r.doubts) < maxDoubts {
		r.doubts = append(r.doubts, r.at(offset)+": "+what)
	}
}

// unread returns the text after the last token, without leading white space.
func (r *jsonReader) unread() []byte {
	offset := min(r.tokens.InputOffset(), int64(len(r.text)))
	return bytes.TrimLeft(r.text[offset:], " \t\r\n")
}

// more reports whether the current list or object continues. It replaces [json.Decoder.More], which since Go 1.27 turns
// the early end of a file into a syntax error.
func (r *jsonReader) more() bool {
	rest := r.unread()
	return len(rest) > 0 && rest[0] != ']' && rest[0] != '}'
}

func (r *jsonReader) token() (json.Token, error) {
	t, err := r.tokens.Token()
	var syntax *json.SyntaxError
	switch {
	case errors.Is(err, io.EOF), errors.Is(err, io.ErrUnexpectedEOF):
		return nil, fmt.Errorf("line %d: the JSON ends too early: is the file whole?", line(r.text, int64(len(r.text))))
	case errors.As(err, &syntax):
		next := len(r.text) - len(bytes.TrimLeft(r.unread(), " \t\n,:"))
		return nil, fmt.Errorf("%s: this is not JSON: %w", r.at(int64(next)), err)
	}
	return t, err
}

func (r *jsonReader) value(v reflect.Value) error {
	t, err := r.token()
	if err != nil {
		return err
	}
	text, isText := t.(string)
	number, isNumber := t.(json.Number)
	into, readsItself := v.Addr().Interface().(encoding.TextUnmarshaler)
	switch {
	case t == nil && v.Kind() == reflect.Slice: // the usual form of an empty list
		v.SetZero()
	case t == nil:
		r.doubt(r.tokens.InputOffset(), doubtNull)
	case readsItself && isText:
		if err := into.UnmarshalText([]byte(text)); err != nil {
			return r.wrong("%w", err)
		}
	case readsItself:
		return r.wrong("text in quotes belongs here")
	case v.Kind() == reflect.String && isText:
		v.SetString(text)
	case v.Kind() == reflect.Bool && (t == true || t == false):
		v.SetBool(t == true)
	case v.Kind() == reflect.Uint64 && (isText || isNumber):
		return r.number(v, cmp.Or(text, number.String()))
	case v.Kind() == reflect.Struct && t == json.Delim('{'):
		return r.object(v)
	case v.Kind() == reflect.Slice && t == json.Delim('['):
		return r.list(v)
	default:
		return r.wrong("%s belongs here", wanted[v.Kind()])
	}
	return nil
}

// wanted describes the JSON value that a field takes.
var wanted = map[reflect.Kind]string{
	reflect.String: "text in quotes", reflect.Uint64: "a whole number from 0", reflect.Struct: "an object in braces", reflect.Slice: "a list in brackets",
	reflect.Bool: "true or false",
}

func (r *jsonReader) number(v reflect.Value, text string) error {
	whole, err := ParseUint(text)
	ambiguous := CheckPoint(text)
	if err != nil {
		return r.wrong("%w", cmp.Or(ambiguous, err))
	}

	if ambiguous != nil {
		r.doubt(r.tokens.InputOffset(), ambiguous.Error())
	}
	v.SetUint(whole)
	return nil
}

// fewEntries is how many entries a list may have however short they are.
const fewEntries = 8

func (r *jsonReader) list(v reflect.Value) error {
	start := r.tokens.InputOffset()
	entry := v.Type().Elem()
	v.Set(reflect.MakeSlice(v.Type(), 0, 0))

	for i := 0; r.more(); i++ {
		memory := int64(i-fewEntries) * int64(entry.Size())
		if entry.Kind() == reflect.Struct && memory > r.tokens.InputOffset()-start {
			return r.wrong("the entries of this list are empty or incomplete")
		}

		v.Grow(1)
		v.SetLen(i + 1)
		r.path = append(r.path, step{index: i})
		if err := r.value(v.Index(i)); err != nil {
			return err
		}
		r.path = r.path[:len(r.path)-1]
	}
	_, err := r.token()
	return err
}

func (r *jsonReader) object(v reflect.Value) error {
	start := r.tokens.InputOffset()
	keys := r.keysOf(v.Type())
	seen := make([]bool, len(keys))
	for r.more() {
		t, err := r.token()
		if err != nil {
			return err
		}
		key, _ := t.(string)
		field := slices.IndexFunc(keys, func(k string) bool { return k != "" && strings.EqualFold(k, key) }) // as encoding/json has it
		if field < 0 {
			return r.wrong("there is no key %s here; the keys are %s", Quote(key), strings.Join(slices.DeleteFunc(keys, func(k string) bool { return k == "" }), ", "))
		}
		r.path = append(r.path, step{name: keys[field]})
		if seen[field] {
			r.doubt(r.tokens.InputOffset(), doubtRepeated)
		}
		seen[field] = true
		if err := r.value(v.Field(field)); err != nil {
			return err
		}
		r.path = r.path[:len(r.path)-1]
	}
	for i, there := range seen {
		if keys[i] != "" && !there && !strings.HasSuffix(v.Type().Field(i).Tag.Get("json"), ",omitzero") {
			r.path = append(r.path, step{name: keys[i]})
			r.doubt(start, doubtMissing)
			r.path = r.path[:len(r.path)-1]
		}
	}
	_, err := r.token()
	return err
}

func (r *jsonReader) keysOf(t reflect.Type) []string {
	keys, known := r.keys[t]
	if !known {
		keys = make([]string, t.NumField())
		for i := range keys {
			keys[i], _, _ = strings.Cut(t.Field(i).Tag.Get("json"), ",")
		}
		r.keys[t] = keys
	}
	return keys
}
