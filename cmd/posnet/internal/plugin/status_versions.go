package plugin

import (
	"fmt"
	"io"
	"strings"

	"golang.org/x/mod/semver"

	"github.com/posnet/posnet/cmd/posnet/cli"
)

// countBehind counts the nodes that are older than the operator. A version such as "dev" has no order.
func (s *status) countBehind() (behind int) {
	operator := "v" + strings.TrimPrefix(s.OperatorVersion, "v")
	for _, v := range s.Validators {
		node := "v" + strings.TrimPrefix(v.Version, "v")
		if semver.IsValid(node) && semver.Compare(node, operator) < 0 {
			behind++
		}
	}
	return behind
}

// showVersions names the image, and says if nodes do not have the operator's version.
func showVersions(w io.Writer, s *status) {
	if s.Image != "" {
		cli.Row(w, "image", s.Image)
	}

	count, relation := s.NodesBehind, "behind"
	if count == 0 && s.OperatorVersion != "" {
		relation = "not on"
		for _, v := range s.Validators {
			if v.Version != "" && v.Version != s.OperatorVersion {
				count++
			}
		}
	}
	if count > 0 {
		cli.Row(w, "version", fmt.Sprintf("%d of %s %s the operator's %s: see docs/upgrading.md#upgrade-the-nodes",
			count, cli.Plural(len(s.Validators), "node"), relation, s.OperatorVersion))
	}
}
