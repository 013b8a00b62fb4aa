// Package cleanenv removes the user's POSNET_ settings, such as those of the demo, from the environment of a test program.
// Import it for this effect in tests of code that reads them. Package clitest does so already.
package cleanenv

import (
	"os"
	"regexp"
	"strings"
)

// AsPosnet is an environment variable that makes a test binary the program. Its settings come from a test, and stay.
const AsPosnet = "POSNET_TEST_MAIN"

// ofTests matches the variables that configure tests. Begin the name of a new one with POSNET_TEST_.
var ofTests = regexp.MustCompile(`^POSNET_((TEST|E2E|CONFORMANCE|BENCH|SIM|ENDURANCE)_.*|.*_SEED|` +
	`BIN|PYTHON|PROMTOOL|TYPESCRIPT_COMPILER|RELEASED|MAKE_RELEASED|` +
	`OPERATOR_SEQUENCES|EXPORT_TRANSFERS|SHOP_PAYMENTS|VOLUME|VOLUME_WRITES)$`)

func init() {
	if os.Getenv(AsPosnet) != "" {
		return
	}
	for _, variable := range os.Environ() {
		name, _, _ := strings.Cut(variable, "=")
		if strings.HasPrefix(name, "POSNET_") && !ofTests.MatchString(name) {
			_ = os.Unsetenv(name)
		}
	}
}
