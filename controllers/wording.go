package controllers

import (
	"fmt"
	"regexp"
)

// kubectlCommand matches the start of a command without flags before its verb.
var kubectlCommand = regexp.MustCompile(`\bkubectl ([a-z])`)

// withNamespace adds the namespace to the kubectl commands in a message, so that they work in any context. A command
// for another namespace begins with "kubectl -n", and stays as it is.
func withNamespace(message, namespace string) string {
	return kubectlCommand.ReplaceAllString(message, "kubectl -n "+namespace+" $1")
}

// counted is a number with the words that fit it.
func counted(n int, singular, plural string) string {
	if n == 1 {
		return "1 " + singular
	}
	return fmt.Sprintf("%d %s", n, plural)
}
