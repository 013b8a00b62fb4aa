package restorerules

import (
	"slices"
	"strings"
)

// peerVariables are the settings with which spec.podTemplate.env could connect a node to the real chain.
var peerVariables = []string{"POSNET_PEERS", "POSNET_INVITATION", "POSNET_ANNOUNCE"}

// Paths returns those of the fields that a rehearsal treats in this way.
func (how InRehearsal) Paths() []string {
	return pathsOf(func(r Rule) bool { return r.Rehearsal == how })
}

// Paths returns those of the fields that a restore treats in this way.
func (how InRestore) Paths() []string {
	return pathsOf(func(r Rule) bool { return r.Restore == how })
}

func pathsOf(matches func(Rule) bool) (paths []string) {
	for _, rule := range Table {
		if !matches(rule) {
			continue
		}
		for _, path := range rule.Paths {
			paths = append(paths, strings.TrimSuffix(path, ".*"))
		}
	}
	return paths
}

// Isolate removes from a spec what would connect a rehearsal to the outside.
func Isolate(spec map[string]any) {
	for _, path := range Removed.Paths() {
		Visit(spec, path, func(parent map[string]any, key string) { delete(parent, key) })
	}
	for _, path := range WithoutPeers.Paths() {
		Visit(spec, path, func(parent map[string]any, key string) {
			if variables, isList := parent[key].([]any); isList {
				parent[key] = slices.DeleteFunc(variables, isPeerVariable)
			}
		})
	}
}

func isPeerVariable(element any) bool {
	variable, _ := element.(map[string]any)
	name, _ := variable["name"].(string)
	return slices.Contains(peerVariables, name)
}

// Visit calls do with each object that the path leads to without its last part, and with that part.
func Visit(value any, path string, do func(parent map[string]any, key string)) {
	switch value := value.(type) {
	case []any:
		for _, element := range value {
			Visit(element, path, do)
		}
	case map[string]any:
		if first, rest, nested := strings.Cut(path, "."); nested {
			Visit(value[first], rest, do)
		} else {
			do(value, first)
		}
	}
}
