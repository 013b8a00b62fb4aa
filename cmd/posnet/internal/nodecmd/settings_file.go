package nodecmd

import (
	"bytes"
	"errors"
	"fmt"
	"regexp"
	"strconv"
	"strings"

	"github.com/spf13/pflag"
	"go.yaml.in/yaml/v3"

	"github.com/posnet/posnet/pkg/files/textfile"
	"github.com/posnet/posnet/pkg/files/yamlfile"
	"github.com/posnet/posnet/pkg/program/terminal"
)

// Limits of a settings file: its bytes, and its marks as [yamlfile.Documents] counts them.
const (
	maxSettings      = 1 << 20
	maxSettingsMarks = 20_000
)

// givenSetting is a line of a settings file.
type givenSetting struct {
	key, value string
	line       int
}

// place names the line in an error.
func (s givenSetting) place(file string) string {
	return fmt.Sprintf("%s, line %d, setting %s", file, s.line, s.key)
}

// readSettings returns the settings of a file by the flags that they name. An unknown name is an error.
func readSettings(flags *pflag.FlagSet, file string) (settings map[*pflag.Flag]givenSetting, duplicates []string, err error) {
	if file == "" {
		return nil, nil, nil
	}
	entries, err := readEntries(file)
	if err != nil {
		return nil, nil, err
	}

	// Backwards, since the last line of a flag counts. Only its value is converted, so aliases cannot multiply the work.
	settings = map[*pflag.Flag]givenSetting{}
	for i := len(entries) - 2; i >= 0; i -= 2 {
		s := givenSetting{key: entries[i].Value, line: entries[i].Line}
		flag := flags.Lookup(s.key)
		if flag == nil {
			return nil, nil, fmt.Errorf("%s, line %d: unknown setting %s: its keys are the flags of this command",
				file, s.line, textfile.Quote(s.key))
		}
		if last, twice := settings[flag]; twice {
			duplicates = append(duplicates, fmt.Sprintf("%s: line %d sets %s again, and line %d is ignored", file, last.line, last.key, s.line))
			continue
		}

		if s.value, err = flagValue(flag, yamlfile.Resolve(entries[i+1])); err != nil {
			return nil, nil, fmt.Errorf("%s: %w", s.place(file), err)
		}
		settings[flag] = s
	}
	return settings, duplicates, nil
}

// readEntries returns the keys and values of a settings file, in turn.
func readEntries(file string) ([]*yaml.Node, error) {
	text, err := textfile.Read(file, maxSettings)
	if err != nil {
		return nil, fmt.Errorf("--config: read the settings: %w", terminal.HideSecret(err))
	}

	const advice = "write one setting a line, as in api-port: 8050"
	documents, err := yamlfile.Documents(replaceNoBreakSpaces(text), maxSettingsMarks)
	switch {
	case err != nil:
		return nil, fmt.Errorf("%s, %w: %s", file, err, advice)
	case len(documents) == 0:
		return nil, nil
	case len(documents) > 1:
		return nil, fmt.Errorf("%s, line %d: a second YAML document begins here: remove the --- before it", file, documents[1].Line)
	case documents[0].Kind != yaml.MappingNode:
		return nil, fmt.Errorf("%s, line %d: %s", file, documents[0].Line, advice)
	}
	return documents[0].Content, nil
}

var errNoValue = errors.New("a value belongs here, or a list of values")

// flagValue is a value as it would be typed on the command line. The type of the flag decides how it is read, not YAML:
// the owner 1e3 is a name.
func flagValue(flag *pflag.Flag, v *yaml.Node) (string, error) {
	if v.Kind == yaml.SequenceNode {
		parts := make([]string, len(v.Content))
		for i, part := range v.Content {
			if part.Kind != yaml.ScalarNode {
				return "", errNoValue
			}
			parts[i] = strings.TrimSpace(part.Value)
		}
		return strings.Join(parts, ","), nil
	}
	if v.Kind != yaml.ScalarNode || yamlfile.IsNull(v) {
		return "", errNoValue
	}

	text := strings.TrimSpace(v.Value)
	switch {
	case flag.Value.Type() == "bool":
		switch strings.ToLower(text) {
		case "yes", "on", "y":
			return "true", nil
		case "no", "off", "n":
			return "false", nil
		}
	case takesNumber(flag):
		if err := textfile.CheckPoint(text); err != nil {
			return "", err
		}
		if whole, err := textfile.ParseUint(text); err == nil { // 8050.0 and 2e+06, as spreadsheets and scripts write them
			return strconv.FormatUint(whole, 10), nil
		}
	}
	return text, nil
}

// separators are where YAML requires a space: at the ends of a line, and after a colon or a comma.
var separators = regexp.MustCompile(`(?m)^[ \x{a0}]+|[:,][ \x{a0}]+|[ \x{a0}]+$`)

// replaceNoBreakSpaces replaces the no-break spaces there, which text copied from a web page may have, by spaces.
func replaceNoBreakSpaces(text []byte) []byte {
	noBreak := []byte("\u00a0")
	if !bytes.Contains(text, noBreak) {
		return text
	}
	return separators.ReplaceAllFunc(text, func(b []byte) []byte { return bytes.ReplaceAll(b, noBreak, []byte(" ")) })
}
