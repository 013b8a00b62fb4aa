package doctor

import (
	"errors"
	"io/fs"
	"os"

	"github.com/posnet/posnet/cmd/posnet/cli"
	"github.com/posnet/posnet/cmd/posnet/internal/nodecmd"
	"github.com/posnet/posnet/pkg/files/textfile"
	"github.com/posnet/posnet/pkg/files/tokenfile"
	"github.com/posnet/posnet/pkg/program/terminal"
)

// tokenFile is the node's list of tokens, or "" if it has none. A private node makes its own at the first start.
func (s *subject) tokenFile() string {
	if s.cfg.API.TokenFile != "" || !s.cfg.IsPrivate() {
		return s.cfg.API.TokenFile
	}
	if _, err := os.Stat(s.cfg.OwnTokenFile()); errors.Is(err, fs.ErrNotExist) {
		return ""
	}
	return s.cfg.OwnTokenFile()
}

// checkTokens checks the node's list of tokens. It only warns, since the node may be started in another
// environment than this command.
func checkTokens(s *subject) Finding {
	if err := nodecmd.CheckTokenVariable(&s.cfg, s.getenv); err != nil {
		return warn("a node does not start in this environment", "%v", err)
	}

	file := s.tokenFile()
	if file == "" || textfile.IsPipe(file) {
		return ok("no file to check")
	}

	text, err := textfile.Read(file, tokenfile.MaxBytes)
	if err != nil {
		return warn("correct --api-token-file: a node does not start without that file", "%v", terminal.HideSecret(err))
	}
	tokens, err := tokenfile.Parse(text)
	if err != nil {
		return warn("correct the file: an invalid line grants no access, and an empty file stops the next start", "%s: %v", file, err)
	}
	return ok("%s in %s", cli.Plural(len(tokens), "token"), file)
}
