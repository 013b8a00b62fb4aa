// Package conformance tests that the four payment clients follow the rules of docs/client-rules.md: the command line, and the
// Go, TypeScript and Python libraries. It has only tests. README.md describes the method and the settings.
package conformance
