package controllers

import (
	"regexp"
	"strings"
)

func truncate(s string, n int) string {
	if len(s) <= n {
		return s
	}
	return strings.ToValidUTF8(s[:n-1], "")
}

var numbers = regexp.MustCompile(`[0-9]+`)

// sameButForNumbers compares two messages without their heights and times, which may change while the cause stays.
func sameButForNumbers(a, b string) bool {
	return numbers.ReplaceAllString(a, "") == numbers.ReplaceAllString(b, "")
}

// kubectlCommand matches the start of a command without flags before its verb.
var kubectlCommand = regexp.MustCompile(`\bkubectl [a-z]+`)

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
