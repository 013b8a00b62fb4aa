// Package yamlfile reads YAML that people wrote, in time and memory that grow linearly with its size.
//
// It returns syntax trees, in which scalars keep their text and aliases are not expanded. Decoding into Go values is
// left out: it compares each key of a mapping with every other, and reports every pair of equal ones.
package yamlfile

import (
	"bytes"
	"errors"
	"fmt"
	"io"
	"strings"
	"unicode/utf8"

	"go.yaml.in/yaml/v3"

	"github.com/posnet/posnet/pkg/files/textfile"
)

// maxMessage is how many bytes of the parser's error are shown. It may quote the file.
const maxMessage = 200

// Documents returns the top node of each document that is not empty. After a syntax error, it returns the error with
// the documents before it.
//
// maxMarks limits the memory, since each value takes about 200 bytes: it is how many of the characters that may begin a
// value or a comment the text may have.
func Documents(text []byte, maxMarks int) (documents []*yaml.Node, err error) {
	if err := checkForm(text, maxMarks); err != nil {
		return nil, err
	}

	decoder := yaml.NewDecoder(bytes.NewReader(text))
	for {
		var document yaml.Node
		err := decoder.Decode(&document)
		if errors.Is(err, io.EOF) {
			return documents, nil
		}
		if err != nil {
			message := strings.TrimPrefix(err.Error(), "yaml: ")
			return documents, errors.New(strings.ToValidUTF8(message[:min(len(message), maxMessage)], ""))
		}

		if len(document.Content) > 0 && !IsNull(document.Content[0]) {
			documents = append(documents, document.Content[0])
		}
	}
}

func checkForm(text []byte, maxMarks int) error {
	if !utf8.Valid(text) {
		return errors.New("a letter is in another encoding than UTF-8")
	}
	// The parser compares each such directive with every other, and copies its text into each value that uses it.
	if bytes.Contains(text, []byte("%TAG ")) || bytes.Contains(text, []byte("%TAG\t")) {
		return errors.New("the directive %TAG is not supported")
	}

	marks := 0
	for i, c := range text {
		isMark := strings.IndexByte(",:?[{-#.", c) >= 0
		continuesRule := i > 0 && text[i-1] == c && (c == '-' || c == '#')
		if isMark && !continuesRule {
			marks++
		}
	}
	if marks > maxMarks {
		return fmt.Errorf("%w: it has more than %d keys, values and comments", textfile.ErrTooLarge, maxMarks)
	}
	return nil
}

// Resolve returns the node that an alias stands for, and any other node as it is.
func Resolve(n *yaml.Node) *yaml.Node {
	if n.Kind == yaml.AliasNode {
		return n.Alias
	}
	return n
}

// IsNull reports whether a value is missing or null.
func IsNull(n *yaml.Node) bool { return n == nil || n.ShortTag() == "!!null" }

// Mapping returns the values of a mapping by their keys, with aliases resolved. A null is an empty mapping. A repeated
// key is an error, and so is the merge key.
func Mapping(n *yaml.Node) (map[string]*yaml.Node, error) {
	values := map[string]*yaml.Node{}
	if IsNull(n) {
		return values, nil
	}
	if n.Kind != yaml.MappingNode {
		return nil, fmt.Errorf("line %d: keys with values belong here", n.Line)
	}

	for i := 0; i < len(n.Content); i += 2 {
		key := n.Content[i]
		if key.Kind != yaml.ScalarNode || key.ShortTag() == "!!merge" {
			return nil, fmt.Errorf("line %d: write the key itself, not an alias, a list or <<", key.Line)
		}
		if values[key.Value] != nil {
			return nil, fmt.Errorf("line %d: the key %s is already defined", key.Line, textfile.Quote(key.Value))
		}
		values[key.Value] = Resolve(n.Content[i+1])
	}
	return values, nil
}

// Text returns a scalar as it is written, and "" for a null.
func Text(n *yaml.Node) (string, error) {
	switch {
	case IsNull(n):
		return "", nil
	case n.Kind != yaml.ScalarNode:
		return "", fmt.Errorf("line %d: text belongs here", n.Line)
	}
	return n.Value, nil
}
