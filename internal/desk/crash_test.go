package desk_test

import (
	"fmt"
	"math/rand/v2"
	"os"
	"slices"
	"strings"
	"sync"
	"syscall"
	"testing"

	"github.com/cockroachdb/pebble/v2/vfs"
	"github.com/cockroachdb/pebble/v2/vfs/errorfs"

	"github.com/posnet/posnet/internal/desk"
	"github.com/posnet/posnet/internal/desk/deskapi"
	"github.com/posnet/posnet/internal/pay/request"
)

// faultyDesk gives the office a desk on a disk in memory. fault sees each operation before it happens.
func (o *office) faultyDesk(fault func(errorfs.Op) error) *vfs.MemFS {
	disk, isOpen := vfs.NewCrashableMem(), false
	o.Desk = o.newDesk(errorfs.Wrap(disk, errorfs.InjectorFunc(func(op errorfs.Op) error {
		if !isOpen {
			return nil
		}
		return fault(op)
	})), "/data/desk")
	isOpen = true
	return disk
}

func TestACrashAtAnyStepLosesNothingThatWasAcknowledged(t *testing.T) {
	t.Parallel()
	o := newOffice(t)
	r, other := o.wage("invoice"), o.wage("other")
	submit := func(r *request.Request) func() error {
		return func() error { return failure(o.Submit(o.ctx, r.Marshal())) }
	}
	has := func(r *request.Request, status string, approvals int) func() bool {
		return func() bool {
			e, err := o.Get(o.ctx, r.ID())
			return err == nil && len(e.Opened.Approvals) >= approvals && (status == "" || e.Status == status)
		}
	}
	type call struct {
		do    func() error
		holds func() bool
	}
	calls := []call{
		{submit(o.signed(r, o.Alice)), has(r, "", 1)},
		{submit(o.signed(r, o.Bob)), has(r, request.Complete, 2)},
		{submit(other), has(other, "", 0)},
		{func() error { return failure(o.Reject(o.ctx, other.ID())) }, has(other, deskapi.Rejected, 0)},
	}

	type crash struct {
		disk         *vfs.MemFS
		acknowledged int
	}
	var crashes []crash
	var disk *vfs.MemFS
	acknowledged, random := 0, rand.New(rand.NewPCG(1, 2))
	cutPower := func() {
		for _, percent := range []int{0, 50, 100} {
			crashes = append(crashes, crash{disk.CrashClone(vfs.CrashCloneCfg{UnsyncedDataPercent: percent, RNG: random}), acknowledged})
		}
	}
	disk = o.faultyDesk(func(op errorfs.Op) error {
		if op.Kind.ReadOrWrite() == errorfs.OpIsWrite {
			cutPower()
		}
		return nil
	})
	for _, call := range calls {
		o.must(call.do())
		acknowledged++
		cutPower()
	}

	for i, c := range crashes {
		o.Desk = o.newDesk(c.disk, "/data/desk")
		for _, call := range calls[c.acknowledged:] {
			o.must(call.do()) // the caller repeats what was not acknowledged
		}
		lost := slices.IndexFunc(calls, func(c call) bool { return !c.holds() })
		if list := o.lists("invoice", "other"); lost >= 0 || list.Open[0].Damaged {
			t.Fatalf("crash %d, after %d answers: call %d is lost, or a file is damaged", i, c.acknowledged, lost+1)
		}
	}
}

func TestARepeatedCallSyncsWhatAnInterruptedOneHasLeft(t *testing.T) {
	t.Parallel()
	o := newOffice(t)
	interrupts := false
	disk := o.faultyDesk(func(op errorfs.Op) error {
		if interrupts && op.Kind == errorfs.OpOpenDir { // after the rename
			return errorfs.ErrInjected
		}
		return nil
	})
	e := o.propose("invoice")

	interrupts = true
	o.refused(o.tryApproval(e, o.Alice), desk.CodeInternal)
	interrupts = false
	o.approve(e, o.Alice)

	o.Desk = o.newDesk(disk.CrashClone(vfs.CrashCloneCfg{}), "/data/desk")
	o.approve(e, o.Bob)
	o.is(e, request.Complete)
}

func TestAFullDiskIsRefusedClearly(t *testing.T) {
	t.Parallel()
	o := newOffice(t)
	isFull := false
	o.faultyDesk(func(op errorfs.Op) error {
		if isFull && op.Kind == errorfs.OpFileWrite {
			return &os.PathError{Op: "write", Path: o.dir, Err: syscall.ENOSPC}
		}
		return nil
	})
	e := o.propose("invoice")

	isFull = true
	o.refused(o.tryApproval(e, o.Alice), desk.CodeFull, "disk is full")
	o.refused(failure(o.ProposePayment(o.ctx, o.invoice("other", "1"))), desk.CodeFull, "disk is full")
	isFull = false
	o.approve(e, o.Alice)
	o.lists("invoice", "")
}

func TestADeskEndsAfterADirectoryCouldNotBeSynced(t *testing.T) {
	t.Parallel()
	o := newOffice(t)
	fails := false
	o.faultyDesk(func(op errorfs.Op) error {
		if fails && op.Kind == errorfs.OpFileSync && !strings.HasSuffix(op.Path, ".tmp") {
			return errorfs.ErrInjected
		}
		return nil
	})
	e := o.propose("invoice")

	fails = true
	o.refused(o.tryApproval(e, o.Alice), desk.CodeInternal)
	fails = false
	o.refused(o.tryApproval(e, o.Alice), desk.CodeInternal)
	if err := o.Run(o.ctx, func(desk.Round) {}); err == nil {
		t.Error("the desk keeps running")
	}
}

func TestARejectionThatTheLastApprovalOvertakesIsNotAcknowledged(t *testing.T) {
	t.Parallel()
	o := newOffice(t)
	var meanwhile func()
	disk := o.faultyDesk(func(op errorfs.Op) error {
		if meanwhile != nil && op.Kind == errorfs.OpRename {
			meanwhile()
		}
		return nil
	})
	e := o.propose("invoice")

	replica, complete := o.newDesk(disk, "/data/desk"), o.signed(e.Opened.Request(), o.Alice, o.Bob)
	meanwhile = func() { o.entry(replica.Submit(o.ctx, complete.Marshal())) }
	o.refused(failure(o.Reject(o.ctx, e.ID)), desk.CodeApproved)
}

func TestARejectedRequestIsNotSentAlthoughItsLastApprovalWasStored(t *testing.T) {
	t.Parallel()
	o := newOffice(t)
	e := o.propose("invoice")
	o.approve(e, o.Alice, o.Bob)
	mark := strings.Replace(o.files(e, "origin.json")[0], "origin.json", "rejected.json", 1)
	o.must(os.WriteFile(mark, []byte("{}"), 0o600)) // by another desk, which had not seen that approval

	o.settle()
	o.hasPaid(0)
}

func TestTwoDesksShareADirectoryAndPayEachRowOnce(t *testing.T) {
	t.Parallel()
	o := newOffice(t)
	desks := []*desk.Desk{o.Desk, o.newDesk(vfs.Default, o.dir)}
	e := o.entry(o.ProposeRun(o.ctx, o.payroll("may", 201)))
	o.refused(failure(desks[1].ProposeRun(o.ctx, o.payroll("may", 200))), deskapi.CodeNameWaits)

	atOnce := func(do func(i int) error) {
		var all sync.WaitGroup
		for i := range desks {
			all.Go(func() {
				if err := do(i); err != nil {
					t.Error(err)
				}
			})
		}
		all.Wait()
	}
	approvals := []desk.Approval{o.approval(e.Opened.Request(), o.Alice), o.approval(e.Opened.Request(), o.Bob)}
	atOnce(func(i int) error {
		_, _, err := desks[i].AddSignatures(o.ctx, e.ID, approvals[i])
		return err
	})
	atOnce(func(i int) error { return desks[i].Settle(o.ctx).Err })

	o.is(e, request.Final)
	o.hasPaid(201)
}

func TestADamagedFileHidesNoOtherRequest(t *testing.T) {
	t.Parallel()
	o := newOffice(t)
	lost, partly, sound := o.propose("lost"), o.propose("partly"), o.propose("sound")
	unsigned := o.files(partly, "copy-*")
	o.approve(partly, o.Alice)
	o.approve(sound, o.Alice, o.Bob)
	for _, path := range slices.Concat(o.files(lost, "*"), unsigned, o.files(sound, "origin.json")) {
		o.must(os.WriteFile(path, []byte("{"), 0o600))
	}

	o.restart()
	round, list := o.settle(), o.lists("partly", "sound")
	if round.Damaged != 2 || !list.Open[0].Damaged || fmt.Sprint(list.Unreadable) != fmt.Sprint([]any{lost.ID}) {
		t.Errorf("the round has found %+v, and the list %+v", round, list)
	}
	o.refused(failure(o.Get(o.ctx, lost.ID)), desk.CodeInternal, "damaged")

	o.entry(o.Submit(o.ctx, lost.Opened.Request().Marshal()))
	o.approve(lost, o.Alice, o.Bob)
	o.approve(partly, o.Bob)
	o.settle()
	o.hasPaid(300)
}

func TestTheChainWinsOverTheMarkOfAnEnd(t *testing.T) {
	t.Parallel()
	o := newOffice(t)
	e := o.propose("invoice")
	mark := strings.Replace(o.files(e, "origin.json")[0], "origin.json", "ended.json", 1) // as after a restore of the chain
	o.must(os.WriteFile(mark, []byte("{}"), 0o600))

	o.approve(e, o.Alice, o.Bob)
	o.settle()
	o.hasPaid(0)

	o.entry(o.Resend(o.ctx, e.ID))
	o.settle()
	o.hasPaid(100)
}

func TestARequestIsNotSentAgainstItsCompleteCancellation(t *testing.T) {
	t.Parallel()
	for _, wereEnded := range []bool{false, true} { // true: a restored chain has lost the cancellation
		o := newOffice(t)
		e := o.propose("invoice")
		cancellation := o.entry(o.ProposeCancellation(o.ctx, e.ID))
		for _, each := range []*desk.Entry{e, cancellation} {
			o.approve(each, o.Alice, o.Bob)
			if wereEnded {
				o.must(os.WriteFile(strings.Replace(o.files(each, "origin.json")[0], "origin", "ended", 1), []byte("{}"), 0o600))
			}
		}

		o.restart()
		o.is(e, request.Complete) // someone opens its page
		o.LookAt(o.ctx, e.ID)
		o.hasPaid(0)
		if wereEnded {
			o.entry(o.Resend(o.ctx, cancellation.ID))
		}
		o.settle()
		o.is(e, request.Cancelled)
	}
}
