package clitest

import (
	"encoding/base64"
	"encoding/pem"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"

	"github.com/posnet/posnet/cmd/posnet/cli"
)

// marker is in each part of each made-up secret, so that a test also finds a part of one.
const marker = "xyzzy"

// secrets returns made-up secrets of many forms. No file has such a name.
func secrets() []string {
	body, _ := base64.StdEncoding.DecodeString(strings.Repeat(marker+"AAA", 8)) // it is valid
	return []string{
		marker,
		"7f3a9c1d5e7b2a4c" + marker + ".prod",
		marker + "-horse-battery.pem",
		marker + "/payments/" + marker,
		"/Qx+" + marker + "//In/" + marker + "==",
		marker + `"=` + marker,
		"https://me:" + marker + "@example.invalid/" + marker,
		strings.Repeat(marker, 1000), // too long for a name, and for a path
		string(pem.EncodeToMemory(&pem.Block{Type: "PRIVATE KEY", Bytes: body})),
	}
}

// SecretFile is a use of a setting that may name a file with a secret.
type SecretFile struct {
	Setting string // as the output must name it
	Line    string // variables as NAME=VALUE, and then arguments; SECRET stands for the file
}

// CheckSecretFiles gives each setting secrets in place of its file, which the output must not repeat. For a mistyped
// name in the directory keys, which must exist, the output must have the setting and that directory.
func CheckSecretFiles(t *testing.T, newRoot func() *cobra.Command, uses []SecretFile) {
	t.Helper()
	for _, use := range uses {
		t.Run(use.Line, func(t *testing.T) {
			for _, secret := range secrets() {
				if out := outputWith(t, newRoot, use.Line, secret); out == "" || strings.Contains(out, marker) {
					t.Errorf("with %.40q, want an error without it, got:\n%.1000s", secret, out)
				}
			}
			out := outputWith(t, newRoot, use.Line, filepath.Join("keys", "mistyped", "name"))
			Shows(t, out, use.Setting, filepath.Join("keys", "…"))
		})
	}
}

// outputWith returns all that a command writes, with its log and its error.
func outputWith(t *testing.T, newRoot func() *cobra.Command, line, value string) string {
	t.Helper()
	var args []string
	for word := range strings.FieldsSeq(line) {
		if name, text, isVariable := strings.Cut(word, "="); isVariable && len(args) == 0 {
			t.Setenv(name, strings.Replace(text, "SECRET", value, 1))
		} else {
			args = append(args, strings.Replace(word, "SECRET", value, 1))
		}
	}

	out, err := os.Create(filepath.Join(t.TempDir(), "output"))
	if err != nil {
		t.Fatal(err)
	}
	defer out.Close()
	stdout, stderr := os.Stdout, os.Stderr
	os.Stdout, os.Stderr = out, out // logs do not go to the writers of a command
	defer func() { os.Stdout, os.Stderr = stdout, stderr }()

	cli.Run(t.Context(), newRoot(), args)
	text, err := os.ReadFile(out.Name())
	if err != nil {
		t.Fatal(err)
	}
	return string(text)
}

// CheckSecretFlagsAreListed fails for a flag whose name or help tells of a secret's file, and that no use has.
func CheckSecretFlagsAreListed(t *testing.T, cmd *cobra.Command, uses []SecretFile, except ...string) {
	t.Helper()
	cmd.LocalFlags().VisitAll(func(f *pflag.Flag) {
		text := strings.ReplaceAll(f.Name+" "+f.Usage, "`", "")
		has := func(words ...string) bool {
			return slices.ContainsFunc(words, func(word string) bool { return strings.Contains(text, word) })
		}
		isListed := slices.ContainsFunc(uses, func(use SecretFile) bool { return strings.Contains(use.Line, "--"+f.Name+" ") })
		if has("file") && has("key", "token", "secret", "password") && !isListed && !slices.Contains(except, f.Name) {
			t.Errorf("%s --%s may name a file with a secret: add it to the table", cmd.CommandPath(), f.Name)
		}
	})
	for _, below := range cmd.Commands() {
		CheckSecretFlagsAreListed(t, below, uses, except...)
	}
}

// CheckHelpHidesVariables sets variables, and fails if the help of any command shows a value.
func CheckHelpHidesVariables(t *testing.T, newRoot func() *cobra.Command, variables ...string) {
	t.Helper()
	for _, name := range variables {
		t.Setenv(name, marker)
	}

	for commands := []*cobra.Command{newRoot()}; len(commands) > 0; {
		cmd := commands[0]
		commands = append(commands[1:], cmd.Commands()...)
		if help := cmd.Long + cmd.Example + cmd.LocalFlags().FlagUsages(); strings.Contains(help, marker) {
			t.Errorf("the help of %s shows the value of a variable:\n%s", cmd.CommandPath(), help)
		}
	}
}
