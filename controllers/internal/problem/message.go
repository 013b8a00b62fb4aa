package problem

import (
	"regexp"
	"strings"

	"github.com/posnet/posnet/controllers/policy"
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

var (
	// byPolicy matches the refusal of an admission policy or webhook. What it demands is in its author's own words.
	byPolicy      = regexp.MustCompile(`denied (the )?request`)
	aboutMetadata = regexp.MustCompile(`(?i)label|annotation`)
)

// MetadataAdvice is the end of the message about a policy that demands a label or an annotation. It is empty for any other
// refusal.
func MetadataAdvice(refusal string) string {
	if !byPolicy.MatchString(refusal) || !aboutMetadata.MatchString(refusal) {
		return ""
	}
	return "; if the policy requires labels or annotations, add them to spec.metadata"
}

// WithAdvice adds to a refusal by the API server what ends it. remedy is what the owner can change about that object, such
// as "correct spec.service"; it may be empty.
func WithAdvice(refusal, remedy string) string {
	if advice := MetadataAdvice(refusal); advice != "" {
		return refusal + advice
	}

	var remedies []string
	if byPolicy.MatchString(refusal) {
		remedies = append(remedies, "have the policy exempt this network")
	}
	if strings.Contains(refusal, "exceeded quota") {
		remedies = append(remedies, "raise the ResourceQuota")
	}
	if remedy != "" {
		remedies = append(remedies, remedy)
	}
	return refusal + policy.FirstOf(remedies, len(remedies), ", or ", "; %s")
}

// BackoffAdvice is the end of the message about pods for which the kubelet backs off; empty without any. It ends in a
// command.
func BackoffAdvice(pods []string) string {
	if len(pods) == 0 {
		return ""
	}
	return "; after a fix outside the spec, the kubelet retries within five minutes, or at once after " +
		"kubectl delete pod " + strings.Join(pods, " ")
}
