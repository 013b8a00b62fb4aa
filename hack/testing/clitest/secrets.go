package clitest

import (
	"crypto/rand"
	"fmt"
	"regexp"
	"strings"
	"testing"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"

	"github.com/posnet/posnet/node/terminal"
)

// takesPath matches the name and the help of a flag whose value is a file or a directory.
var takesPath = regexp.MustCompile("^\\S*-(file|dir) |`(file|directory|path)`")

// CheckPathFlags gives each flag of a program that takes a path a new secret, which errors and logs must then omit.
func CheckPathFlags(t *testing.T, cmd *cobra.Command) (checked int) {
	t.Helper()
	cmd.LocalFlags().VisitAll(func(f *pflag.Flag) {
		if !takesPath.MatchString(f.Name + " " + f.Usage) {
			return
		}

		checked++
		secret := rand.Text()
		err := f.Value.Set(secret)
		if shown := terminal.Message(fmt.Sprintf("open %q: %v", secret, err)); strings.Contains(shown, secret) {
			t.Errorf("%s --%s would repeat a secret: declare it with cli.PathVar", cmd.CommandPath(), f.Name)
		}
	})

	for _, below := range cmd.Commands() {
		checked += CheckPathFlags(t, below)
	}
	return checked
}
