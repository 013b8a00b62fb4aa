package node

import (
	"cmp"
	"encoding/json"
	"net"
	"os"
	"path/filepath"
	"strconv"

	"github.com/posnet/posnet/node/replica"
	"github.com/posnet/posnet/node/terminal"
	"github.com/posnet/posnet/node/textfile"
)

// maxOriginBytes limits the file of an [origin].
const maxOriginBytes = 16 << 10

// origin is what a data directory remembers of its restore. It is only used for advice.
type origin struct {
	Height  uint64 `json:"height"`  // of the last restored block; 0: the directory was not restored
	Archive string `json:"archive"` // its URL or path
}

// writeOrigin records a restore from an archive, or removes the record if archive is empty. A crash leaves an unfinished
// restore, which writes it again.
func (c *Config) writeOrigin(archive string, height uint64) error {
	path := filepath.Join(c.DataDir, originFile)
	if archive == "" {
		return ignoreMissing(os.Remove(path))
	}
	text, err := json.Marshal(origin{Height: height, Archive: archive})
	if err != nil {
		return err
	}
	return writeDurably(path, append(text, '\n'))
}

// readOrigin returns the zero value if the file is missing or damaged: a node does not need it.
func (c *Config) readOrigin() (o origin) {
	text, err := textfile.Read(filepath.Join(c.DataDir, originFile), maxOriginBytes)
	if err != nil || json.Unmarshal(text, &o) != nil {
		return origin{}
	}
	return o
}

// PlanCommand is the command with which the validator of a restored directory takes the place of the lost ones, while
// its node runs with these settings.
func (c *Config) PlanCommand() string {
	args := []string{"posnet", "recovery", "plan", "--accept-loss", "--replace-all", terminal.Path(c.DataDir)}
	if archive := c.readOrigin().Archive; archive != "" {
		args = append(args, "--archive", terminal.Path(archive))
	}
	if c.APIPort != 0 {
		args = append(args, "--node", c.localURL())
	}
	if c.IsPrivate() || c.API.TokenFile != "" {
		tokens := cmp.Or(c.API.TokenFile, filepath.Join(c.DataDir, apiTokensFile))
		args = append(args, "--api-token-file", terminal.Path(tokens))
	}
	return terminal.Command(args...)
}

// localURL is where a program on the node's machine reaches its API.
func (c *Config) localURL() string {
	scheme, host := "http://", c.IP
	if c.API.TLSCert != "" {
		scheme = "https://"
	}
	if net.ParseIP(host).IsUnspecified() {
		host = "127.0.0.1"
	}
	return scheme + net.JoinHostPort(host, strconv.Itoa(c.APIPort))
}

// logNextStep tells the owner of a node that has not advanced since its restore how the chain continues. In a pod, the
// status of the network does that. The command names paths, so it is not among the warnings of the API.
func (p *process) logNextStep(v *replica.View) {
	restoredHeight := p.cfg.readOrigin().Height
	isAsRestored := restoredHeight > 0 && v.Height == restoredHeight && v.Recovery == nil
	if isAsRestored && p.cfg.NetworkUID == "" {
		p.log.Info("restored from an archive: if all validators are permanently lost, plan a recovery",
			"height", restoredHeight, "next", p.cfg.PlanCommand())
	}
}
