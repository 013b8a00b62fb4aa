package programs

import (
	"fmt"
	"os"
	"regexp"
	"strings"

	"github.com/posnet/posnet/hack/localkube/internal/build"
)

// variable chooses the version of Kubernetes.
const variable = "KUBERNETES_VERSION"

// defaultVersion is the newest version that the tests run on.
const defaultVersion = build.KubernetesVersion

// Version is a version of Kubernetes.
type Version struct {
	Number string // "1.38.0"
	Chosen bool   // by the user, so that no other will do
}

var number = regexp.MustCompile(`^[1-9][0-9]*\.(0|[1-9][0-9]*)\.(0|[1-9][0-9]*)$`)

// ChosenVersion is the version that the environment asks for, or the default.
func ChosenVersion() (Version, error) {
	value := os.Getenv(variable)
	if value == "" {
		return Version{Number: defaultVersion}, nil
	}
	v := Version{Number: strings.TrimPrefix(value, "v"), Chosen: true}
	if !number.MatchString(v.Number) {
		return Version{}, fmt.Errorf("%s=%q is not a version of Kubernetes: give all three numbers, such as %s, or unset it", variable, value, defaultVersion)
	}
	return v, nil
}
