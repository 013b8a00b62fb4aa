package e2e

import (
	"context"
	"fmt"
	"maps"
	"regexp"
	"slices"
	"strconv"
	"sync"
	"testing"
	"time"

	apimeta "k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/posnet/posnet/api/v1alpha1"
	"github.com/posnet/posnet/node/httpapi/api"
	nodeclient "github.com/posnet/posnet/node/httpapi/client"
	"github.com/posnet/posnet/pkg/pause"
)

// A status is always a little old, so "true" needs a definition that no delay can break. Every sample must meet these rules:
//
//   - It is never ahead. Its highest block is one of the chain. The bucket, the database and the receiver have all that it
//     says they have. They are read after the status, and only grow.
//   - It invents no disaster: no lost or forked chain, no stopped or damaged node, and new keys only for a lost disk.
//   - If it was computed after a validator went down, it shows neither that validator as Running nor the network as
//     Stable. The test changes the spec after each failure, so observedGeneration proves that order without a clock.
//   - The other nodes take a moment to miss its votes. From then until it may return, the network is not FaultTolerant.
//
// What the status must say at some time, the tests wait for. How long that takes is only logged.

// disasters are the reasons that no failure of one machine may cause. A node stops if its keys sign elsewhere.
var disasters = []string{
	v1alpha1.ReasonChainLost, v1alpha1.ReasonNodesDisagree, v1alpha1.ReasonNodeStopped, v1alpha1.ReasonDataDamaged,
}

// reality is what a test has done to the validators.
type reality struct {
	addresses   []string // by ordinal; empty once its disk is lost
	down        string   // the address of the validator that is down; empty if none is
	downSince   int64    // the first generation of the spec after it went down
	missedSince int64    // the first generation after the other nodes have missed its votes; 0 before that
}

// contradictions lists what is false in a status that was read before r.
func (r reality) contradictions(s *v1alpha1.PoSNetworkStatus) (found []string) {
	for _, c := range s.Conditions {
		if slices.Contains(disasters, c.Reason) {
			found = append(found, fmt.Sprintf("%s has the reason %s: %s", c.Type, c.Reason, c.Message))
		}
	}

	for _, v := range s.Validators {
		address := r.addresses[v.Ordinal]
		hasNewKeys := v.LostAddress != "" || v.Address != "" && v.Address != address
		if address != "" && hasNewKeys {
			found = append(found, fmt.Sprintf("validator %d has its disk, and is shown with new keys", v.Ordinal))
		}

		wasDown := r.down != "" && v.Address == r.down && s.ObservedGeneration >= r.downSince
		if wasDown && (v.State == api.StateRunning || s.Reason == v1alpha1.ReasonStable) {
			found = append(found, fmt.Sprintf("validator %d is down, and is shown as %s in a network that is %s",
				v.Ordinal, v.State, s.Reason))
		}

		wasMissed := wasDown && r.missedSince > 0 && s.ObservedGeneration >= r.missedSince
		if wasMissed && apimeta.IsStatusConditionTrue(s.Conditions, v1alpha1.ConditionFaultTolerant) {
			found = append(found, fmt.Sprintf("validator %d is down, and the network is shown as FaultTolerant", v.Ordinal))
		}
	}
	return found
}

// statusWatch samples the status of a company.
type statusWatch struct {
	*company
	stop func()

	mu      sync.Mutex
	reality reality

	// Only the sampling goroutine uses these until stop has returned.
	reported         map[string]bool // contradictions
	samples, unready int
	blocks           map[int64]string // the hash of each highest block
	exported, posted map[int64]int    // for each reported height, how many entries up to it had arrived
	archived         int64            // the last reported height of the backup
}

// watchStatus begins with a network that is Stable.
func (c *company) watchStatus() *statusWatch {
	w := &statusWatch{
		company: c, reported: map[string]bool{}, blocks: map[int64]string{}, exported: map[int64]int{}, posted: map[int64]int{},
	}
	for ordinal := range companyPods {
		w.reality.addresses = append(w.reality.addresses, c.addressOf(ordinal).String())
	}

	ctx, cancel := context.WithCancel(c.t.Context())
	var sampling sync.WaitGroup
	sampling.Go(func() {
		for pause.For(ctx, 500*time.Millisecond) {
			w.sample(ctx)
		}
	})
	w.stop = func() {
		cancel()
		sampling.Wait()
	}
	c.t.Cleanup(w.stop)
	return w
}

// isDown must be called after a validator has gone down. It returns when the status is newer than that.
func (w *statusWatch) isDown(ordinal int, withDisk bool) {
	w.t.Helper()
	generation := w.nextGeneration()

	w.mu.Lock()
	w.reality.down, w.reality.downSince = w.reality.addresses[ordinal], generation
	if withDisk {
		w.reality.addresses[ordinal] = ""
	}
	w.mu.Unlock()

	w.status("is newer than the failure", func(s *v1alpha1.PoSNetworkStatus) bool { return s.ObservedGeneration >= generation })
}

// isMissed must be called after the other nodes have missed the votes of the validator that is down.
func (w *statusWatch) isMissed() {
	generation := w.nextGeneration()

	w.mu.Lock()
	defer w.mu.Unlock()
	w.reality.missedSince = generation
}

// nextGeneration changes a field of the spec that no pod reads.
func (w *statusWatch) nextGeneration() int64 {
	w.edit(func(o *v1alpha1.PoSNetwork) { o.Spec.Validators.ReplaceLostAfter.Duration += time.Second })
	return w.get().Generation
}

// mayReturn must be called before the validator that is down can run again.
func (w *statusWatch) mayReturn() {
	w.mu.Lock()
	defer w.mu.Unlock()
	w.reality.down, w.reality.missedSince = "", 0
}

// sample leaves out what it cannot read.
func (w *statusWatch) sample(ctx context.Context) {
	o := &v1alpha1.PoSNetwork{}
	if w.api.Get(ctx, w.key(w.name), o) != nil {
		return
	}
	s := &o.Status
	w.samples++
	if !apimeta.IsStatusConditionTrue(s.Conditions, v1alpha1.ConditionReady) {
		w.unready++
	}

	w.mu.Lock()
	found := w.reality.contradictions(s)
	w.mu.Unlock()
	for _, contradiction := range append(found, w.checkBackup(ctx, s.Backup)...) {
		if !w.reported[contradiction] {
			w.reported[contradiction] = true
			w.t.Errorf("the status is false: %s\n%+v", contradiction, s)
		}
	}

	if block := s.HighestBlock; block != nil && block.Hash != "" {
		w.blocks[block.Height] = block.Hash
	}
	for _, export := range s.Exports {
		w.countExported(ctx, export.Height)
	}
	for _, webhook := range s.Webhooks {
		w.countPosted(webhook.Height)
	}
}

// segmentName has the last block of a segment: see docs/formats.md.
var segmentName = regexp.MustCompile(`/blocks/.*/\d+-(\d+)-\w+$`)

func (w *statusWatch) checkBackup(ctx context.Context, backup *v1alpha1.BackupStatus) (found []string) {
	if backup == nil || backup.Height == w.archived {
		return nil
	}
	names, err := w.bucket.objects(ctx)
	if err != nil {
		return nil
	}
	w.archived = backup.Height

	var stored int64
	for _, name := range names {
		if match := segmentName.FindStringSubmatch(name); match != nil {
			last, _ := strconv.ParseInt(match[1], 10, 64) // it has only digits
			stored = max(stored, last)
		}
	}
	if stored < backup.Height {
		return []string{fmt.Sprintf("the backup is shown at block %d, and the bucket ends at %d", backup.Height, stored)}
	}
	return nil
}

func (w *statusWatch) countExported(ctx context.Context, height int64) {
	if _, counted := w.exported[height]; counted {
		return
	}
	if rows, err := w.exportedUpTo(ctx, uint64(height)); err == nil {
		w.exported[height] = len(rows)
	}
}

func (w *statusWatch) countPosted(height int64) {
	if _, counted := w.posted[height]; !counted {
		w.posted[height] = len(w.postedUpTo(uint64(height)))
	}
}

// highest is the highest block that a sample has named. Call it after stop.
func (w *statusWatch) highest() uint64 {
	heights := slices.Collect(maps.Keys(w.blocks))
	heights = slices.AppendSeq(heights, maps.Keys(w.exported))
	heights = slices.AppendSeq(heights, maps.Keys(w.posted))
	return uint64(slices.Max(append(heights, w.archived)))
}

// wasNeverAhead compares the samples with the chain, and with its entries up to [statusWatch.highest] or further.
func (w *statusWatch) wasNeverAhead(node *nodeclient.Client, entries []api.Entry) {
	t := w.t
	t.Helper()
	for height, hash := range w.blocks {
		eventually(t, "the chain has a block that the status has shown", func(ctx context.Context) error {
			block, err := node.Block(ctx, fmt.Sprint(height))
			if err == nil && block.Hash.String() != hash {
				t.Errorf("the status has shown block %d as %s, and it is %s", height, hash, block.Hash)
			}
			return err
		})
	}

	for delivery, counts := range map[string]map[int64]int{"export": w.exported, "webhook": w.posted} {
		if len(counts) == 0 {
			t.Errorf("no sample has the %s", delivery)
		}
		for height, arrived := range counts {
			if want := len(describeEntries(slices.Values(entries), uint64(height))); arrived != want {
				t.Errorf("the status has shown the %s at block %d when %d of %d entries had arrived", delivery, height, arrived, want)
			}
		}
	}
	t.Logf("%d samples of the status were checked; %d were not Ready", w.samples, w.unready)
}

func TestAFalseStatusIsNoticedAndAnOldOneIsNot(t *testing.T) {
	t.Parallel()
	type status = v1alpha1.PoSNetworkStatus
	// The second validator has lost its disk.
	r := reality{addresses: []string{"first", ""}, down: "second", downSince: 2, missedSince: 3}
	tolerant := []metav1.Condition{{Type: v1alpha1.ConditionFaultTolerant, Status: metav1.ConditionTrue}}

	for _, c := range []struct {
		name    string
		change  func(*status)
		isFalse bool
	}{
		{"it shows the failure", func(*status) {}, false},
		{"it is older than the failure", func(s *status) {
			s.ObservedGeneration, s.Reason, s.Validators[1].State = 1, v1alpha1.ReasonStable, api.StateRunning
		}, false},
		{"a successor runs", func(s *status) {
			s.Reason, s.Validators[1].Address, s.Validators[1].State = v1alpha1.ReasonStable, "successor", api.StateRunning
		}, false},
		{"it is FaultTolerant before votes are missed", func(s *status) { s.Conditions = tolerant }, false},
		{"it is FaultTolerant after that", func(s *status) { s.ObservedGeneration, s.Conditions = 3, tolerant }, true},
		{"the dead validator runs", func(s *status) { s.Validators[1].State = api.StateRunning }, true},
		{"it is Stable", func(s *status) { s.Reason = v1alpha1.ReasonStable }, true},
		{"another validator is replaced", func(s *status) { s.Validators[0].LostAddress = "first" }, true},
		{"the chain is lost", func(s *status) { s.Conditions = []metav1.Condition{{Reason: v1alpha1.ReasonChainLost}} }, true},
	} {
		s := &status{ObservedGeneration: 2, Reason: v1alpha1.ReasonWaitingForPods, Validators: []v1alpha1.ValidatorStatus{
			{Ordinal: 0, Address: "first", State: api.StateRunning},
			{Ordinal: 1, Address: "second", State: v1alpha1.StateUnreachable},
		}}
		c.change(s)
		if found := r.contradictions(s); (len(found) > 0) != c.isFalse {
			t.Errorf("%s: the contradictions are %q", c.name, found)
		}
	}
}
