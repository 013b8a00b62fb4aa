package cli

import (
	"regexp"
	"strings"
	"unicode/utf8"
)

// HelpWidth is the number of columns that the help needs at most, unless one word is longer.
const HelpWidth = 80

var (
	// itemStart matches the indentation of an item in a list, with its number: "  1. " or "  3  ".
	itemStart = regexp.MustCompile(`^[ \t]+(\d\.? +)?`)
	// shellWord matches a word of a command, with the spaces in its quotes.
	shellWord = regexp.MustCompile(`(?:"[^"]*"|'[^']*'|\S)+`)
	// shellContinuation matches the end of a line that the next one continues.
	shellContinuation = regexp.MustCompile(`\\\n *`)
)

// wrapProse fills paragraphs. An indented line is an item, which only lines that are indented further continue.
func wrapProse(text string) string {
	var out strings.Builder
	lines := strings.Split(strings.TrimSpace(text), "\n")
	for len(lines) > 0 {
		first := lines[0]
		length := 1
		for length < len(lines) && continues(first, lines[length]) {
			length++
		}

		start := itemStart.FindString(first)
		out.WriteString(hanging(start, strings.Join(lines[:length], " ")[len(start):]))
		lines = lines[length:]
	}
	return out.String()
}

func continues(first, next string) bool {
	switch {
	case first == "" || next == "":
		return false
	case indentation(first) == 0:
		return indentation(next) == 0
	}
	return indentation(next) > indentation(first)
}

func indentation(line string) int { return len(line) - len(strings.TrimLeft(line, " \t")) }

// wrapExamples breaks long commands so that a shell still reads them. Their comments move above them.
func wrapExamples(text string) string {
	var out strings.Builder
	for line := range strings.SplitSeq(shellContinuation.ReplaceAllString(text, ""), "\n") {
		if columns(line) <= HelpWidth {
			out.WriteString(line + "\n")
			continue
		}

		command, comment, hasComment := strings.Cut(line, " # ")
		if hasComment {
			out.WriteString(fill(strings.Fields(comment), "  # ", "  # ", ""))
		}
		if words := commandWords(command); len(words) > 0 {
			out.WriteString(fill(words, "  ", "    ", ` \`))
		}
	}
	return out.String()
}

// commandWords splits a command where a line may end. A flag stays with its value, unless that is very long.
func commandWords(command string) []string {
	var words []string
	afterFlag := false
	for _, word := range shellWord.FindAllString(command, -1) {
		isFlag := strings.HasPrefix(word, "-")
		if afterFlag && !isFlag && columns(word) < HelpWidth/2 {
			words[len(words)-1] += " " + word
		} else {
			words = append(words, word)
		}
		afterFlag = isFlag
	}
	return words
}

// hanging fills a text after a label, and indents further lines by the label's width.
func hanging(label, text string) string {
	return fill(strings.Fields(text), label, strings.Repeat(" ", columns(label)), "")
}

// fill returns lines of words. The first begins with first, and the others with next. All but the last end with end.
func fill(words []string, first, next, end string) string {
	var out strings.Builder
	line := first
	for i, word := range words {
		switch {
		case i == 0:
			line += word
		case columns(line+" "+word+end) <= HelpWidth:
			line += " " + word
		default:
			out.WriteString(line + end + "\n")
			line = next + word
		}
	}
	return out.String() + line + "\n"
}

func columns(text string) int { return utf8.RuneCountInString(text) }
