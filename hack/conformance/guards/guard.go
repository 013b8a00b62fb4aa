// Package guards lists the checks of the four clients, each with an edit that removes it and the scenario that must then
// fail. Those scenarios are the short set of the conformance suite.
package guards

import "slices"

const (
	typeScriptDir = "clients/typescript/"
	pythonDir     = "clients/python/"
)

// guard is a rule that clients enforce, with the scenario that fails if one of them does not.
type guard struct {
	name     string
	scenario string
	removals []removal
}

// removal takes a guard out of one client.
type removal struct {
	client      string
	file        string // from the root of the checkout
	text        string // occurs exactly once in the file
	replacement string
}

// inCLI takes a path from the root.
func inCLI(file, text, replacement string) removal { return removal{"cli", file, text, replacement} }

// inGo takes a path from the root. The command line shares the packages below node/.
func inGo(file, text, replacement string) removal { return removal{"go", file, text, replacement} }

func inTypeScript(file, text, replacement string) removal {
	return removal{"typescript", typeScriptDir + "src/" + file, text, replacement}
}

func inPython(file, text, replacement string) removal {
	return removal{"python", pythonDir + "posnet/" + file, text, replacement}
}

// row is one guard of one client.
type row struct {
	guard, scenario string
	removal
}

func allRows() (rows []row) {
	for _, g := range slices.Concat(table, ticketGuards, nameGuards, connectionGuards, sharingGuards, lossGuards) {
		for _, r := range g.removals {
			rows = append(rows, row{g.name, g.scenario, r})
		}
	}
	return rows
}

// Pair is one scenario, played with one client.
type Pair struct{ Client, Scenario string }

// Pairs returns the set of those that notice the removal of a guard.
func Pairs() map[Pair]bool {
	pairs := map[Pair]bool{}
	for _, r := range allRows() {
		pairs[Pair{r.client, r.scenario}] = true
	}
	return pairs
}
