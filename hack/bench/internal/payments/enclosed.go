package payments

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"time"

	"github.com/posnet/posnet/hack/bench/internal/proc"
	"github.com/posnet/posnet/hack/bench/internal/wan"
	"github.com/posnet/posnet/hack/bench/internal/workspace"
)

// EnclosedCommand is the first argument with which the benchmark starts itself in new namespaces. The program then calls
// [RunEnclosed] with the second. A running Go program cannot enter a user namespace, because it has several threads.
const EnclosedCommand = "enclosed-links"

// linksJob is what the enclosed process measures.
type linksJob struct {
	Dir    string // of its own workspace
	Port   int
	Output string // the file for its [linkFindings]; "": it only makes the links

	System         string // one of [Systems]
	Build          workspace.Build
	Payers         payers // of posnet
	Congestion     wan.Congestion
	Duration, Idle time.Duration
}

// checkLinks finds out whether this machine can make links.
func (b *benchmark) checkLinks(ctx context.Context) error {
	err := b.runEnclosed(ctx, linksJob{Congestion: wan.BBR})
	if err == nil || ctx.Err() != nil {
		return err
	}
	return fmt.Errorf("%w; the part %s needs user namespaces, /dev/net/tun, ip, nsenter and the kernel module tcp_bbr: "+
		"provide them, or leave it out of --parts", err, partLinks)
}

func (b *benchmark) enclose(ctx context.Context, j linksJob) (found linkFindings, err error) {
	j.Dir, j.Port, j.Output = filepath.Join(b.w.Dir, "links"), b.w.Port, filepath.Join(b.w.Data, "links.json")
	if err := b.runEnclosed(ctx, j); err != nil {
		return found, err
	}

	text, err := os.ReadFile(j.Output)
	if err != nil {
		return found, err
	}
	err = json.Unmarshal(text, &found)
	return found, err
}

func (b *benchmark) runEnclosed(ctx context.Context, j linksJob) error {
	self, err := os.Executable()
	if err != nil {
		return err
	}
	text, err := json.Marshal(j)
	if err != nil {
		return err
	}

	_, err = proc.Command{
		Name: "links", Exe: self, Args: []string{EnclosedCommand, string(text)},
		Env:        []string{"NO_PROXY=*", "no_proxy=*"}, // the hosts are not on loopback
		Stdout:     os.Stderr,                            // its progress
		Attributes: wan.Enclosure(),
	}.Run(ctx, b.w.Records)
	return err
}

// RunEnclosed does the job of the process that [EnclosedCommand] has started.
func RunEnclosed(ctx context.Context, argument string, note func(string)) (err error) {
	var j linksJob
	if err := json.Unmarshal([]byte(argument), &j); err != nil {
		return fmt.Errorf("read the job: %w", err)
	}
	links, err := wan.Open(ctx, owners, j.Congestion)
	if err != nil {
		return err
	}
	defer links.Close()
	if j.Output == "" {
		return nil
	}

	w, err := workspace.Open(workspace.Options{Dir: j.Dir, Port: j.Port, Tell: note, Note: note})
	if err != nil {
		return err
	}
	defer func() { err = errors.Join(err, w.Close()) }()

	measure := measureOwners
	if _, ok := cometVariants[j.System]; ok {
		measure = measureCometOwners
	}
	found, err := measure(ctx, w, links, j)
	if err != nil {
		return fmt.Errorf("%w (the logs of its nodes are in %s)", err, w.Records)
	}
	text, err := json.Marshal(found)
	if err != nil {
		return err
	}
	return os.WriteFile(j.Output, text, 0o600)
}
