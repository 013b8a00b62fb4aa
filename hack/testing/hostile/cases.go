package hostile

import (
	"bytes"
	"encoding/binary"
	"encoding/json"
	"fmt"
	"slices"
	"strings"
)

// Case is one input of a decoder.
type Case struct {
	Name  string
	Bytes []byte
}

// longHead is the head of a CBOR item in its longest form.
func longHead(major byte, n uint64) []byte {
	return binary.BigEndian.AppendUint64([]byte{major<<5 | 27}, n)
}

// shortHead is the head of a CBOR item in its shortest form, up to 65535.
func shortHead(major byte, n int) []byte {
	switch {
	case n < 24:
		return []byte{major<<5 | byte(n)}
	case n < 256:
		return []byte{major<<5 | 24, byte(n)}
	}
	return []byte{major<<5 | 25, byte(n >> 8), byte(n)}
}

// Items are single CBOR items that announce more bytes than follow, or are not in
// the canonical form.
func Items() []Case {
	var out []Case
	add := func(name string, parts ...[]byte) { out = append(out, Case{name, slices.Concat(parts...)}) }
	for major, what := range map[byte]string{2: "byte string", 3: "text", 4: "array", 5: "map"} {
		for _, n := range []uint64{1 << 7, 1<<16 - 1, 1 << 24, 1<<32 - 1, 1 << 62, 1 << 63, 1<<64 - 1} {
			add(fmt.Sprintf("a %s that claims %d", what, n), longHead(major, n))
		}
		add("an indefinite "+what+" that does not end", []byte{major<<5 | 31})
		add("an indefinite "+what+" of nothing", []byte{major<<5 | 31, 0xff})
	}
	add("a byte string in two chunks", []byte{0x5f, 0x41, 1, 0x41, 2, 0xff})
	add("an integer in two bytes", []byte{0x18, 1})
	add("an integer in nine bytes", longHead(0, 1))
	add("the largest integer", longHead(0, 1<<64-1))
	add("the least integer", longHead(1, 1<<64-1))
	add("minus one", []byte{0x20})
	add("a bignum", []byte{0xc2, 0x49, 1, 0, 0, 0, 0, 0, 0, 0, 0})
	add("a tag", []byte{0xd9, 0xd9, 0xf7, 0})
	add("a time", []byte{0xc1, 0x1a, 0x51, 0x4b, 0x67, 0xb0})
	add("half a float", []byte{0xf9, 0x7e, 0})
	add("a double", []byte{0xfb, 0x3f, 0xf0, 0, 0, 0, 0, 0, 0})
	for _, b := range []byte{0x00, 0x40, 0x60, 0x80, 0xa0, 0xf4, 0xf5, 0xf6, 0xf7, 0xe0, 0xff, 0x1c, 0xfc} {
		add(fmt.Sprintf("the byte %#x", b), []byte{b})
	}
	add("a long empty byte string", []byte{0x58, 0})
	add("text that is not UTF-8", []byte{0x62, 0xff, 0xfe})
	add("a map with a key twice", []byte{0xa2, 0, 0, 0, 1})
	add("a map out of order", []byte{0xa2, 1, 0, 0, 0})
	return out
}

// Structures are larger CBOR items: many tiny elements, and nesting.
func Structures() []Case {
	var out []Case
	add := func(name string, parts ...[]byte) { out = append(out, Case{name, slices.Concat(parts...)}) }
	for _, n := range []int{16, 128, 129, 1000, 20000} {
		for _, element := range [][]byte{{0x00}, {0x40}, {0x60}, {0x80}, {0xa0}, {0xf6}, {0x81, 0}, {0x41, 7}} {
			add(fmt.Sprintf("an array of %d times %x", n, element), shortHead(4, n), bytes.Repeat(element, n))
		}
		add(fmt.Sprintf("an indefinite array of %d", n), []byte{0x9f}, make([]byte, n), []byte{0xff})
		add(fmt.Sprintf("an indefinite byte string of %d chunks", n), []byte{0x5f}, bytes.Repeat([]byte{0x40}, n), []byte{0xff})
		add(fmt.Sprintf("a byte string of %d", n), shortHead(2, n), make([]byte, n))
		add(fmt.Sprintf("text of %d", n), shortHead(3, n), bytes.Repeat([]byte{'x'}, n))
		add(fmt.Sprintf("a map of %d times one key", n), shortHead(5, n), make([]byte, 2*n))
		add(fmt.Sprintf("arrays %d deep", n), bytes.Repeat([]byte{0x81}, n), []byte{0})
		add(fmt.Sprintf("indefinite arrays %d deep", n), bytes.Repeat([]byte{0x9f}, n))
		add(fmt.Sprintf("maps %d deep", n), bytes.Repeat([]byte{0xa1, 0}, n), []byte{0})
		add(fmt.Sprintf("tags %d deep", n), bytes.Repeat([]byte{0xc1}, n), []byte{0})
	}
	// Against decoders that limit the number of elements by the size of the input: one long element allows for many short ones.
	for _, n := range []int{100, 1000} {
		for _, element := range [][]byte{{0x00}, {0x40}, {0x80}, {0xf6}} {
			for _, each := range []int{31, 63, 127} {
				add(fmt.Sprintf("a byte string of %d and %d times %x", each*n, n, element),
					shortHead(4, n+1), shortHead(2, each*n), make([]byte, each*n), bytes.Repeat(element, n))
			}
		}
	}
	for _, fields := range []int{2, 3, 4, 5, 6, 9} {
		inner := append(shortHead(4, fields), make([]byte, fields)...)
		add(fmt.Sprintf("an array of 1000 arrays of %d zeros", fields), shortHead(4, 1000), bytes.Repeat(inner, 1000))
	}
	return out
}

// SpoilCBOR returns mutations of a CBOR value: every item replaced by each of
// [Items], every array, map and string by each of [Structures], every item removed
// and duplicated, and the value truncated before every item.
func SpoilCBOR(sample []byte) []Case {
	var out []Case
	for _, p := range itemSpans(sample) {
		put := func(name string, with []byte) {
			out = append(out, Case{fmt.Sprintf("%s in place of bytes %d to %d", name, p.from, p.to),
				slices.Concat(sample[:p.from], with, sample[p.to:])})
		}
		for _, c := range Items() {
			put(c.Name, c.Bytes)
		}
		if major := sample[p.from] >> 5; major >= 2 && major <= 5 || p.from == 0 {
			for _, c := range Structures() {
				put(c.Name, c.Bytes)
			}
		}
		if b := sample[p.from:p.to]; b[0]>>5 == 4 && len(b) > 32 {
			// Some valid elements make the input long enough for many that are not.
			put("ten of it and a hundred of null in a list", slices.Concat(shortHead(4, 110), bytes.Repeat(b, 10), bytes.Repeat([]byte{0xf6}, 100)))
			put("a hundred of it and as many nulls as its bytes pay for", slices.Concat(shortHead(4, 100+3*len(b)), bytes.Repeat(b, 100), bytes.Repeat([]byte{0xf6}, 3*len(b))))
		}
		put("nothing", nil)
		put("the same twice", slices.Concat(sample[p.from:p.to], sample[p.from:p.to]))
		out = append(out, Case{fmt.Sprintf("truncated at %d", p.from), sample[:p.from]})
	}
	return append(out, Case{"a trailing byte", append(bytes.Clone(sample), 0)})
}

type span struct{ from, to int }

// itemSpans lists the items of a CBOR value, outer before inner. Of a long array of
// arrays it lists only the first two elements and the last.
func itemSpans(b []byte) []span {
	var out []span
	var item func(at int, note bool) int
	item = func(at int, note bool) int {
		major, info := b[at]>>5, b[at]&31
		n, next := uint64(info), at+1
		if info >= 24 && info <= 27 {
			size := 1 << (info - 24)
			var full [8]byte
			copy(full[8-size:], b[next:next+size])
			n, next = binary.BigEndian.Uint64(full[:]), next+size
		}
		index := len(out)
		if note {
			out = append(out, span{from: at})
		}
		switch major {
		case 2, 3:
			next += int(n)
		case 4:
			for i := range int(n) {
				alike := n > 8 && b[next]>>5 == 4 && i > 1 && i < int(n)-1
				next = item(next, note && !alike)
			}
		}
		if note {
			out[index].to = next
		}
		return next
	}
	if len(b) > 0 {
		item(0, true)
	}
	return out
}

// SpoilBytes returns mutations of an encoding of unknown structure: every byte
// changed, removed and duplicated, every two, four and eight bytes (perhaps a
// length) set to their least and largest value, and the sample truncated at every
// byte. It is for samples of at most a few hundred bytes.
func SpoilBytes(sample []byte) []Case {
	out := []Case{
		{"zeros", make([]byte, 100)},
		{"many zeros", make([]byte, 20000)},
		{"many ones", bytes.Repeat([]byte{1}, 20000)},
		{"many set bits", bytes.Repeat([]byte{0xff}, 20000)},
		{"the sample a hundred times", bytes.Repeat(sample, 100)},
		{"a trailing byte", append(bytes.Clone(sample), 0)},
		{"many trailing bytes", append(bytes.Clone(sample), make([]byte, 20000)...)},
	}
	for i := range sample {
		at := fmt.Sprintf(" at %d", i)
		for _, b := range []byte{0, 1, 0x7f, 0x80, 0xff, sample[i] ^ 1, sample[i] + 1} {
			changed := bytes.Clone(sample)
			changed[i] = b
			out = append(out, Case{fmt.Sprintf("%#x", b) + at, changed})
		}
		for _, size := range []int{2, 4, 8} {
			if i+size > len(sample) {
				continue
			}
			for _, b := range []byte{0, 0x7f, 0xff} {
				window := bytes.Repeat([]byte{b}, size)
				out = append(out, Case{fmt.Sprintf("%d times %#x", size, b) + at, slices.Concat(sample[:i], window, sample[i+size:])})
			}
		}
		out = append(out,
			Case{"truncated" + at, sample[:i]},
			Case{"one byte removed" + at, slices.Concat(sample[:i], sample[i+1:])},
			Case{"one byte twice" + at, slices.Concat(sample[:i+1], sample[i:])})
	}
	return out
}

// Values are large, deep and unusual JSON values, and invalid ones.
func Values() []Case {
	var out []Case
	add := func(name, value string) { out = append(out, Case{name, []byte(value)}) }
	for _, n := range []int{100, 20000} {
		for _, element := range []string{"{}", "0", "null", `""`, "[]", `{"a":{}}`} {
			add(fmt.Sprintf("a list of %d times %s", n, element), "["+strings.Repeat(element+",", n)+element+"]")
		}
		add(fmt.Sprintf("lists %d deep", n), strings.Repeat("[", n)+strings.Repeat("]", n))
		add(fmt.Sprintf("lists %d deep that do not end", n), strings.Repeat("[", n))
		add(fmt.Sprintf("objects %d deep", n), strings.Repeat(`{"a":`, n)+"0"+strings.Repeat("}", n))
		add(fmt.Sprintf("a string of %d", n), `"`+strings.Repeat("x", n)+`"`)
		add(fmt.Sprintf("a string of %d bytes that are not UTF-8", n), `"`+strings.Repeat("\xff", n)+`"`)
		add(fmt.Sprintf("a string of %d escapes", n), `"`+strings.Repeat(`\u0000`, n)+`"`)
		add(fmt.Sprintf("a number of %d digits", n), strings.Repeat("9", n))
		add(fmt.Sprintf("one key %d times", n), "{"+strings.Repeat(`"a":0,`, n)+`"a":0}`)
	}
	for _, v := range []string{
		"null", "true", "0", "-0", "-1", "1.5", "1e3", "1e400", "1e-400", "18446744073709551616", "00", "01", "+1", "NaN", "[]", "{}", `""`, `"0"`,
		`"-1"`, `"1e3"`, `"\ud800"`, `"`, "[", "{", "{]", "", "[,]", "[1,]", `{"a"}`, `{"a":}`, "\x00", "\ufeff0", "//", "0 0",
	} {
		add(fmt.Sprintf("%q", v), v)
	}
	return out
}

// SpoilJSON returns [Values], and mutations of a JSON value: each value in it
// replaced by each of the small ones of [Values] and some large ones.
func SpoilJSON(sample []byte) []Case {
	out := Values()
	var inner []Case
	for _, c := range out {
		if len(c.Bytes) < 1<<11 || slices.Contains([]string{"a list of 20000 times {}", "lists 20000 deep", "a string of 20000", "a number of 20000 digits"}, c.Name) {
			inner = append(inner, c)
		}
	}
	const mark = `"@here@"`
	var tree any
	d := json.NewDecoder(bytes.NewReader(sample))
	d.UseNumber()
	if d.Decode(&tree) != nil {
		return out
	}
	replace := func(where string) {
		b, err := json.Marshal(tree)
		if err != nil {
			return
		}
		for _, c := range inner {
			out = append(out, Case{c.Name + " in place of " + where, bytes.Replace(b, []byte(mark), c.Bytes, 1)})
		}
	}
	var visit func(where string, v any, set func(any))
	visit = func(where string, v any, set func(any)) {
		set("@here@")
		replace(where)
		set(v)
		switch v := v.(type) {
		case map[string]any:
			for k, inner := range v {
				visit(where+"."+k, inner, func(x any) { v[k] = x })
			}
		case []any:
			for i, inner := range v[:min(len(v), 2)] {
				visit(fmt.Sprint(where, "[", i, "]"), inner, func(x any) { v[i] = x })
			}
		}
	}
	visit("all", tree, func(x any) { tree = x })
	return append(out, Case{"truncated", sample[:len(sample)/2]}, Case{"trailing bytes", append(bytes.Clone(sample), "{}"...)})
}
