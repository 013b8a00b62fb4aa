package compatibility

import (
	"regexp"
	"slices"
	"strings"
)

// help is the part of a command's --help that programs rely on.
type help struct {
	usage       []string // the words of the first usage line
	aliases     []string // begins with the command's name; empty if it has no alias
	subcommands []string
	flags       []flag
}

type flag struct {
	name       string // with both dashes
	short      string // with its dash, or empty
	takesValue bool
	valueName  string // the type of the value, unless the help has a placeholder for it
}

// flagLine matches "  -o, --output string   table or json". The value of "--x string[=y]" is optional.
var flagLine = regexp.MustCompile(`^  (?:(-\w), |    )(--[\w-]+)( [^\s\[]+(?: |$))?`)

// parseHelp reads the output of Cobra's default template, and that of package cli.
func parseHelp(text string) help {
	var h help
	_, sections, _ := strings.Cut(text, "\nUsage:\n")
	heading := "Usage:"
	for line := range strings.SplitSeq(sections, "\n") {
		words := strings.Fields(line)
		switch {
		case len(words) == 0 || heading == "Examples:" && line[0] == ' ':
		case line[0] != ' ':
			heading = line
		case heading == "Usage:":
			if h.usage == nil {
				h.usage = strings.Fields(strings.Replace(line, "kubectl posnet", plugin, 1))
			}
		case heading == "Aliases:":
			h.aliases = strings.Split(strings.TrimSpace(line), ", ")
		case strings.HasSuffix(heading, "Flags:"):
			if match := flagLine.FindStringSubmatch(line); match != nil {
				value := strings.TrimSpace(match[3])
				h.flags = append(h.flags, flag{name: match[2], short: match[1], takesValue: value != "", valueName: value})
			}
		case strings.HasPrefix(line, "   "): // it continues the description of a command
		case words[0] != "help": // every other section is a group of commands
			h.subcommands = append(h.subcommands, words[0])
		}
	}
	return h
}

// describes reports whether this is the help of a command. For an unknown subcommand, Cobra prints its parent's.
func (h help) describes(command []string) bool {
	last := len(command) - 1
	if len(h.usage) <= last {
		return false
	}
	isAlias := slices.Contains(h.aliases, command[last]) && h.aliases[0] == h.usage[last]
	return h.usage[last] == command[last] || isAlias
}
