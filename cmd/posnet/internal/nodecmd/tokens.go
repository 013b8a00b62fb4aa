package nodecmd

import (
	"fmt"
	"os"
	"path/filepath"
	"strings"

	"github.com/posnet/posnet/node"
)

// tokenFileFlag is the only flag that its variable does not set. Commands send a token from that variable's file, which
// may be one that a partner has issued for its own node. This node would then admit the partner, and refuse its owner.
const tokenFileFlag = "api-token-file"

// CheckTokenVariable refuses POSNET_API_TOKEN_FILE where it may be meant as the node's list of tokens: ignoring it
// there could leave the API open. Its error does not repeat the value, which may be a token by mistake.
func CheckTokenVariable(cfg *node.Config, getenv func(string) string) error {
	variable := envName(tokenFileFlag)
	file := strings.TrimSpace(getenv(variable))
	if file == "" || cfg.API.TokenFile != "" {
		return nil
	}
	if cfg.IsPrivate() && isSameFile(file, cfg.OwnTokenFile()) {
		return nil
	}
	return fmt.Errorf("%s names the token that commands send, and a node does not take its tokens from it: "+
		"unset it, or name this node's own list with --%s", variable, tokenFileFlag)
}

// isSameFile reports whether two paths name one file, which need not exist yet.
func isSameFile(a, b string) bool {
	infoA, errA := os.Stat(a)
	infoB, errB := os.Stat(b)
	if errA == nil && errB == nil {
		return os.SameFile(infoA, infoB)
	}

	a, errA = filepath.Abs(a)
	b, errB = filepath.Abs(b)
	return errA == nil && errB == nil && a == b
}
