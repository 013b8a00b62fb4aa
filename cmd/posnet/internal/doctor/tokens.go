package doctor

import (
	"github.com/posnet/posnet/cmd/posnet/cli"
	"github.com/posnet/posnet/node/textfile"
	"github.com/posnet/posnet/node/tokenfile"
)

// checkTokens checks the file of --api-token-file. It only warns, since POSNET_API_TOKEN_FILE may be set for other
// commands, and not for the node.
func checkTokens(s *subject) Finding {
	file := s.cfg.API.TokenFile
	if file == "" || textfile.IsPipe(file) {
		return ok("no file to check")
	}

	text, err := textfile.Read(file, tokenfile.MaxBytes)
	if err != nil {
		return warn("correct --api-token-file: a node does not start without that file", "%v", err)
	}
	tokens, err := tokenfile.Parse(text)
	if err != nil {
		return warn("correct the file: an invalid line grants no access, and an empty file stops the next start", "%s: %v", file, err)
	}
	return ok("%s in %s", cli.Plural(len(tokens), "token"), file)
}
