package genesis

import (
	"slices"
	"testing"

	"github.com/spf13/pflag"

	"github.com/posnet/posnet/node/chain"
)

func TestEveryFlagOfARuleIsFoundByTheNameOfThatRule(t *testing.T) {
	t.Parallel()
	params := chain.DefaultParams()
	flags := new(pflag.FlagSet)
	AddParamFlags(flags, &params)

	found := []string{"protocol"} // it is no rule
	for _, s := range params.Settings() {
		found = append(found, paramFlags[s.Name])
	}
	flags.VisitAll(func(f *pflag.Flag) {
		if !slices.Contains(found, f.Name) {
			t.Errorf("paramFlags lacks --%s", f.Name)
		}
	})
}
