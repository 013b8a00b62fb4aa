package compatibility

import (
	"crypto/sha256"
	"encoding/json"
	"slices"
	"strings"
)

// rules are the keywords of a schema for which the check cannot decide whether a change is stricter.
type rules struct {
	Pattern string `json:"pattern,omitempty"`
	Format  string `json:"format,omitempty"`
	AllOf   []any  `json:"allOf,omitempty"`
	AnyOf   []any  `json:"anyOf,omitempty"`
	OneOf   []any  `json:"oneOf,omitempty"`
	Not     any    `json:"not,omitempty"`
	If      any    `json:"if,omitempty"`
	Then    any    `json:"then,omitempty"`
	Else    any    `json:"else,omitempty"`
	CEL     []struct {
		Rule            string `json:"rule"`
		OptionalOldSelf bool   `json:"optionalOldSelf,omitempty"`
	} `json:"x-kubernetes-validations,omitempty"`
}

// reviewRules marks a difference that may or may not be a break.
const reviewRules = "review the rules"

// compareRules reports a field with a new or changed rule. The hash covers all current rules of the field,
// so that an exception ends with the next change.
func (c *schemaComparison) compareRules(path string, before, after rules) {
	current := after.list()
	if len(without(current, before.list())) > 0 {
		hash := sha256.Sum256([]byte(strings.Join(current, "\n")))
		c.report(path, "%s %x", reviewRules, hash[:3])
	}
}

// list returns the text of each rule that a value must satisfy, sorted.
func (r rules) list() []string {
	var texts []string
	for _, single := range []rules{
		{Pattern: r.Pattern},
		{Format: r.Format},
		{AllOf: r.AllOf},
		{AnyOf: r.AnyOf},
		{OneOf: r.OneOf},
		{Not: r.Not},
		{If: r.If, Then: r.Then, Else: r.Else},
	} {
		if text := asJSON(single); text != "{}" {
			texts = append(texts, text)
		}
	}
	for _, validation := range r.CEL {
		texts = append(texts, asJSON(validation))
	}
	slices.Sort(texts)
	return texts
}

// asJSON encodes a value that was decoded from JSON, which cannot fail.
func asJSON(value any) string {
	text, _ := json.Marshal(value)
	return string(text)
}
