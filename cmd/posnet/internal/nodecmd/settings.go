package nodecmd

import (
	"fmt"
	"slices"
	"strings"

	"github.com/spf13/pflag"

	"github.com/posnet/posnet/cmd/posnet/cli"
	"github.com/posnet/posnet/node"
	"github.com/posnet/posnet/pkg/files/textfile"
	"github.com/posnet/posnet/pkg/program/flagvalue"
)

// envName is the environment variable of a flag: --data-dir is POSNET_DATA_DIR.
func envName(flag string) string {
	return "POSNET_" + strings.ToUpper(strings.ReplaceAll(flag, "-", "_"))
}

const (
	keyFileFlag = "key-file"
	// onlyInEnvironment is an annotation of that flag: neither the command line nor the settings file names its file.
	onlyInEnvironment = "only-in-environment"
)

// fillFlags sets flags that are not on the command line from the environment, and those that are not there either from a YAML
// file. Every error names its source. duplicates describe the lines of the file that a later one overrides.
func fillFlags(flags *pflag.FlagSet, file string, getenv func(string) (string, bool)) (duplicates []string, err error) {
	file, err = settingsFile(flags, file, getenv)
	if err != nil {
		return nil, err
	}
	settings, duplicates, err := readSettings(flags, file)
	if err != nil {
		return nil, err
	}

	flagvalue.Decimal(flags)
	flags.VisitAll(func(f *pflag.Flag) {
		if err != nil || f.Name == "config" || f.Name == "help" {
			return
		}
		var values []sourcedValue
		if v, ok := getenv(envName(f.Name)); ok && !isServiceLink(v) && f.Name != tokenFileFlag {
			v = strings.TrimSpace(v)
			values = append(values, sourcedValue{v, "environment variable " + envName(f.Name)})
			if f.Name == keyFileFlag && !f.Changed && !isSameFile(v, settings[f].value) {
				_ = flags.SetAnnotation(f.Name, onlyInEnvironment, []string{v}) // it fails only for an unknown flag
			}
		}
		if s, ok := settings[f]; ok {
			values = append(values, sourcedValue{s.value, s.place(file)})
		}
		err = fillFlag(flags, f, values)
	})
	return duplicates, err
}

// keyIsOnlyInEnvironment reports whether the node would have another account key without POSNET_KEY_FILE.
func keyIsOnlyInEnvironment(flags *pflag.FlagSet, cfg *node.Config) bool {
	_, byVariable := flags.Lookup(keyFileFlag).Annotations[onlyInEnvironment]
	own, _, _ := (&node.Config{DataDir: cfg.DataDir}).KeyFiles()
	return byVariable && cfg.KeyFile != "" && !isSameFile(cfg.KeyFile, own)
}

// settingsFile returns the path of the settings file: the one that is given, else that of the environment.
func settingsFile(flags *pflag.FlagSet, given string, getenv func(string) (string, bool)) (string, error) {
	variable := envName("config")
	path, set := getenv(variable)
	if given != "" || !set {
		return given, nil
	}

	config := flags.Lookup("config")
	if err := setFlag(flags, config, strings.TrimSpace(path)); err != nil {
		return "", fmt.Errorf("environment variable %s: %w", variable, err)
	}
	return config.Value.String(), nil
}

// sourcedValue is a value for a flag, with the place where it was given.
type sourcedValue struct{ text, source string }

// protectedFlags may be empty, but not in place of a value from another source: the node would lose a check, a
// limit or a key that it was configured with.
var protectedFlags = []string{"genesis", "invitation", keyFileFlag, "ceremony-secret-file", "disk-size", tokenFileFlag}

// fillFlag sets a flag to the first of the values, unless it is on the command line.
func fillFlag(flags *pflag.FlagSet, f *pflag.Flag, values []sourcedValue) error {
	source := "--" + f.Name
	if !f.Changed && len(values) > 0 {
		source = values[0].source
		if err := setFlag(flags, f, values[0].text); err != nil {
			return fmt.Errorf("%s: %w", source, err)
		}
	}

	if f.Value.String() != "" || !slices.Contains(protectedFlags, f.Name) {
		return nil
	}
	for _, hidden := range values {
		if hidden.text != "" {
			return fmt.Errorf("%s is empty, and would override %s: remove one of them", source, hidden.source)
		}
	}
	return nil
}

func setFlag(flags *pflag.FlagSet, f *pflag.Flag, text string) error {
	if err := textfile.CheckPoint(text); err != nil && takesNumber(f) {
		return err
	}
	return cli.ExplainFlag(flags.Set(f.Name, text))
}

// takesNumber reports whether the value of a flag may be a number. A size is text, since it may also have a unit.
func takesNumber(f *pflag.Flag) bool {
	return flagvalue.IsWhole(f) || f.Value.Type() == "float64" || f.Name == "disk-size"
}

// isServiceLink reports whether Kubernetes, and not a user, set a variable: in the pods of a namespace with a Service posnet-api it sets
// POSNET_API_PORT=tcp://10.0.0.1:8050. No flag takes such a value.
func isServiceLink(value string) bool {
	protocol, _, found := strings.Cut(value, "://")
	return found && (protocol == "tcp" || protocol == "udp" || protocol == "sctp")
}
