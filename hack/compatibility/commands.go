package compatibility

import (
	"context"
	"fmt"
	"maps"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
)

// plugin is the name under which posnet is the kubectl plugin.
const plugin = "kubectl-posnet"

// What a flag supports.
const (
	withValue    = "a value as the next argument"
	withoutValue = "use without a value"
	shortName    = "the short name "
)

// restrictedTypes are the types of flags that refuse some strings, as the help names them.
var restrictedTypes = []string{"int", "uint", "float", "duration"}

// commandLine has an item for each command ("posnet query"), alias ("posnet q") and flag ("posnet query --node") in
// the help. The commands of posnet-lab are among those of posnet, which runs it.
type commandLine struct {
	Bin   string
	Items inventory
}

func readCommands(ctx context.Context, tree Tree) (commandLine, error) {
	c := commandLine{Bin: tree.Bin, Items: inventory{}}
	for _, program := range []string{"posnet", "posnet-operator"} {
		if err := c.add(ctx, []string{program}); err != nil {
			return c, err
		}
	}

	// If the current tree has lost the plugin, the comparison reports that.
	if c.exists(ctx, []string{plugin}) {
		return c, c.add(ctx, []string{plugin})
	}
	return c, nil
}

// add adds a command with its aliases, flags and subcommands.
func (c commandLine) add(ctx context.Context, command []string) error {
	text, err := c.runHelp(ctx, command)
	if err != nil {
		return err
	}
	h := parseHelp(text)
	if !h.describes(command) || len(h.flags) == 0 {
		return fmt.Errorf("cannot parse the help of %q:\n%s", command, text)
	}

	name := strings.Join(command, " ")
	c.Items[name] = item{}
	for _, alias := range h.aliases {
		c.Items[strings.TrimSuffix(name, command[len(command)-1])+alias] = item{}
	}
	for _, f := range h.flags {
		c.Items[name+" "+f.name] = f.item()
	}

	for _, subcommand := range h.subcommands {
		if err := c.add(ctx, append(slices.Clone(command), subcommand)); err != nil {
			return err
		}
	}
	return nil
}

func (f flag) item() item {
	supports := []string{withoutValue}
	if f.takesValue {
		supports = []string{withValue}
	}
	if f.short != "" {
		supports = append(supports, shortName+f.short)
	}

	var requires []string
	if kind := strings.TrimRight(f.valueName, "0123456789"); slices.Contains(restrictedTypes, kind) {
		requires = []string{"a value of type " + kind}
	}
	return item{Supports: supports, Requires: requires}
}

// compareCommands tries out what the current help omits, because hidden and deprecated commands and flags still work.
func compareCommands(ctx context.Context, released, current commandLine) ([]string, error) {
	working := maps.Clone(current.Items)
	for name, before := range released.Items {
		after, listed := current.Items[name]
		if listed && len(without(before.Supports, after.Supports)) == 0 {
			continue
		}

		command, flagName, isFlag := strings.Cut(name, " --")
		if !current.exists(ctx, strings.Fields(command)) {
			continue
		}
		if !isFlag {
			working[name] = item{}
			continue
		}
		if f, found := current.tryFlag(ctx, command, "--"+flagName, before); found {
			working[name] = f.item()
		}
	}
	return compareInventories(ctx, released.Items, working)
}

func (c commandLine) exists(ctx context.Context, command []string) bool {
	text, err := c.runHelp(ctx, command)
	return err == nil && parseHelp(text).describes(command)
}

// tryFlag finds out whether a command accepts a flag, and the short name that the flag had.
func (c commandLine) tryFlag(ctx context.Context, command, name string, before item) (flag, bool) {
	found, takesValue := c.accepts(ctx, command, name)
	f := flag{name: name, takesValue: takesValue}

	for _, supported := range before.Supports {
		short, isShort := strings.CutPrefix(supported, shortName)
		if !isShort || c.reassigned(command, name, short) {
			continue
		}
		if accepted, _ := c.accepts(ctx, command, short); accepted {
			f.short = short
		}
	}
	return f, found
}

// reassigned reports whether the help of a command gives a short name to another flag than the named one.
func (c commandLine) reassigned(command, name, short string) bool {
	for other, listed := range c.Items {
		otherFlag := strings.HasPrefix(other, command+" --") && other != command+" "+name
		if otherFlag && slices.Contains(listed.Supports, shortName+short) {
			return true
		}
	}
	return false
}

// accepts passes a flag as the last argument, where one that takes a value fails for lack of it.
func (c commandLine) accepts(ctx context.Context, command, name string) (accepted, takesValue bool) {
	_, err := c.runHelp(ctx, strings.Fields(command), name)
	if err == nil {
		return true, false
	}
	takesValue = strings.Contains(err.Error(), "needs an argument") || strings.Contains(err.Error(), "needs a value")
	return takesValue, takesValue
}

// runHelp passes --help before any other flag, so that the command itself never runs.
func (c commandLine) runHelp(ctx context.Context, command []string, flags ...string) (string, error) {
	program := strings.Replace(command[0], plugin, "posnet", 1)
	cmd := exec.CommandContext(ctx, filepath.Join(c.Bin, program))
	cmd.Args = slices.Concat(command, []string{"--help"}, flags)
	cmd.Env = []string{} // variables set defaults
	text, err := output(cmd)
	return string(text), err
}
