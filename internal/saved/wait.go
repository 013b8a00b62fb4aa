package saved

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/posnet/posnet/internal/restorerules"
	"github.com/posnet/posnet/pkg/pause"
)

const (
	pollInterval = 2 * time.Second
	// patience is how long a problem may last that often passes by itself, or whose remedy the status does not show yet.
	patience = 40 * time.Second
	// operatorSilence is how long an operator that watches the namespace may take for its first status.
	operatorSilence = 20 * time.Second
)

// watchAdvice takes the namespace. The operator's Role is deleted with a namespace, and only Helm creates it again.
const watchAdvice = "the operator does not answer: check that it runs. If it has watchNamespaces, add %s to them " +
	"and upgrade its Helm release, also if this namespace is listed already; see docs/backup.md#with-watchnamespaces"

// progress is what a wait has found in a current status.
type progress struct {
	done bool
	text string
	// problem ends the wait if it lasts for [patience], or at once if it is certain.
	problem error
	certain bool
}

// await polls a network until check finds it done, and notes each change.
func (c *Cluster) await(ctx context.Context, name string, limit time.Duration, check func(*Status) progress) (*Object, error) {
	var shown string
	start := time.Now()
	for healthy := start; ; {
		p := progress{text: "waiting for the operator, which must run and watch this namespace"}
		n, err := c.mustGetNetwork(ctx, name)
		if err != nil {
			p = progress{text: err.Error(), problem: err}
		} else if n.isCurrent() {
			p = check(&n.Status)
		} else if time.Since(start) >= min(limit, operatorSilence) {
			p.text = fmt.Sprintf(watchAdvice, n.Metadata.Namespace)
		}

		switch {
		case p.done:
			return n, nil
		case p.problem == nil:
			healthy = time.Now()
		case p.certain || time.Since(healthy) >= patience:
			return nil, p.problem
		}
		if p.text != shown {
			shown = p.text
			c.Note(shown)
		}

		if time.Since(start) >= limit {
			return nil, fmt.Errorf("not done within --wait %s (%s); the operator continues: repeat this command, or see %s",
				limit, shown, c.plugin("status", name))
		}
		if !pause.For(ctx, pollInterval) {
			return nil, errors.New("interrupted; the operator continues: repeat this command to wait for it")
		}
	}
}

func untilObserved(*Status) progress { return progress{done: true} }

// stalledProblem is nil unless the operator waits for a person.
func (c *Cluster) stalledProblem(name string, s *Status) error {
	stalled := s.condition("Stalled")
	if !stalled.isTrue() {
		return nil
	}
	return fmt.Errorf("%s\nCorrect that, and repeat this command. See docs/troubleshooting.md#%s, and %s",
		stalled.describe(), strings.ToLower(stalled.Reason), c.plugin("status", name))
}

func (r *restoration) awaitRestored(ctx context.Context) (*Result, error) {
	if r.Wait == 0 {
		return r.result(reasonRestoring, r.plugin("status", r.name)), nil
	}

	// A failure of an earlier run stays in the status until its pod has tried again.
	failedBefore := r.live != nil && r.live.Status.reports(reasonRestoreFailed, reasonRestoreRefused)
	n, err := r.await(ctx, r.name, r.Wait, func(s *Status) progress {
		ready := s.condition("Ready")
		p := progress{done: ready.Reason == reasonRestored || s.isFit(), text: ready.describe()}
		p.problem = r.restoreFailure(s)
		p.certain = p.problem != nil && !failedBefore
		if p.problem == nil {
			p.problem = r.stalledProblem(r.name, s)
		}
		return p
	})
	if err != nil {
		return nil, err
	}

	if n.Status.isFit() { // the pods have found other owners
		return r.result(stateReady, r.plugin("open", r.name)), nil
	}
	height := cmp.Or(n.Status.Restore.Height, n.Status.Height)
	result := r.result(reasonRestored, r.planCommand(height, &n.Status), r.plugin("open", r.name))
	result.Height, result.BlockTime = height, r.blockTime(ctx, n.pods(), height)
	return result, nil
}

// restoreFailure is nil unless the operator reports that the restore has failed or is refused.
func (r *restoration) restoreFailure(s *Status) error {
	i := slices.IndexFunc(s.Conditions, func(c Condition) bool {
		return c.Reason == reasonRestoreFailed || c.Reason == reasonRestoreRefused
	})
	if i < 0 {
		return nil
	}

	remedy := "Correct that, and repeat this command. It takes --credentials, --identity and --since, " +
		"and --recovery for a recovery that was adopted after the file was saved."
	if block := r.file.Block; block.Hash != "" && r.TrustHash == "" {
		remedy += fmt.Sprintf("\nIf it asks for a trusted hash: the file has that of block %d. Add --trust-hash %s, and "+
			"--since %[1]d if the restore began at a later snapshot.", block.Height, block.Hash)
	}
	return fmt.Errorf("%s\n%s", s.Conditions[i].describe(), remedy)
}

// planCommand is the command that continues the chain after the restored block.
func (r *restoration) planCommand(restored uint64, s *Status) string {
	if s.hasSurvivor() { // --replace-all refuses its keys
		r.Note("a validator has survived: the next command prints the flags to add to it")
		return r.plugin("recovery", "plan", r.name, "--adopt")
	}

	highest := r.file.Block.Height
	if r.live != nil {
		highest = max(highest, r.live.Status.HighestBlock.Height)
	}
	skip := restorerules.Skip(restored, highest, r.Before != "")
	r.Note(restorerules.SkipAdvice)

	args := []string{"recovery", "plan", r.name, "--accept-loss", "--replace-all", "--skip", strconv.FormatUint(skip, 10)}
	if isShared := r.spec.has("join") || r.spec.has("peering"); isShared && !r.Rehearsal {
		r.Warn("if other owners still have the chain, join them and plan nothing: see docs/recovery.md")
		return r.plugin(args...)
	}
	return r.plugin(append(args, "--adopt")...)
}
