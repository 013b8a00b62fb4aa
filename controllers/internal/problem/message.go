package problem

import (
	"regexp"
	"strings"
)

// MaxMessage is the most bytes that the API server accepts in an event. Conditions become events, so they have it too.
const MaxMessage = 1024

var (
	// kubectlCommand matches the start of a command without flags before its verb.
	kubectlCommand = regexp.MustCompile(`\bkubectl [a-z]+`)
	anyCommand     = regexp.MustCompile(`\b(kubectl|posnet) `)
)

// Message prepares a text for the status or an event: its commands get the namespace, and it has at most limit bytes.
// In the text, a command must be followed by a space, a semicolon or nothing. Other punctuation would be pasted with it.
func Message(text, namespace string, limit int) string {
	return Truncate(withNamespace(text, namespace), limit)
}

// withNamespace adds the namespace to the kubectl commands in a message, so that they work in any context. A command
// for another namespace begins with "kubectl -n", and stays as it is. So does one of the plugin, before whose name
// kubectl accepts no flag.
func withNamespace(message, namespace string) string {
	return kubectlCommand.ReplaceAllStringFunc(message, func(command string) string {
		if command == "kubectl posnet" {
			return command
		}
		return "kubectl -n " + namespace + strings.TrimPrefix(command, "kubectl")
	})
}

// Truncate shortens a text to at most limit bytes. It drops the commands of the clause that it cuts, because a part of
// one may do harm: web-1 is another pod than web-12.
func Truncate(text string, limit int) string {
	const ellipsis = " ..."
	if len(text) <= limit {
		return text
	}

	end := limit - len(ellipsis)
	clause := max(0, strings.LastIndex(text[:end], "; "))
	if command := anyCommand.FindStringIndex(text[clause:]); command != nil {
		end = min(end, clause+command[0])
	}
	return strings.TrimSpace(strings.ToValidUTF8(text[:end], "")) + ellipsis
}

// aboutMetadata matches the refusal of an admission policy that demands a label or an annotation. Each has its own words.
var aboutMetadata = regexp.MustCompile(`(?is)denied.*(label|annotation)`)

// WithMetadataAdvice adds to a refusal by the API server which field meets it, if a policy asks for metadata.
func WithMetadataAdvice(refusal string) string {
	if !aboutMetadata.MatchString(refusal) {
		return refusal
	}
	return refusal + "; spec.metadata adds labels and annotations to every object of the network"
}
