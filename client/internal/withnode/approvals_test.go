package withnode_test

import (
	"testing"

	"github.com/posnet/posnet/client"
	"github.com/posnet/posnet/hack/testing/httpapitest"
	"github.com/posnet/posnet/node/approval"
	"github.com/posnet/posnet/node/chain"
	"github.com/posnet/posnet/node/keys"
)

func TestAFileKeepsItsNameThroughApproval(t *testing.T) {
	t.Parallel()
	o := newOffice(t)
	payment := must(o.net.Propose(t.Context(), "Mai", o.deal(), 0))
	cancellation := must(o.net.ProposeCancellation(t.Context(), "März", o.from))

	for name, proposed := range map[string]*approval.File{"Mai": payment, "März": cancellation} {
		file := must(approval.Parse(proposed.Marshal()))
		expectError(t, o.approve(file), nil)
		if got := must(approval.Parse(file.Marshal())).Name; got != name {
			t.Errorf("the name is %q", got)
		}
	}
}

func TestThePaymentOfAFileThatHasLostItsNameNeedsIt(t *testing.T) {
	t.Parallel()
	o := newOffice(t)
	file := o.file("wages")
	for _, file.Name = range []string{"", "another name"} {
		expectRefusal(t, o.approve(file), "Name")
		expectRefusal(t, errorOf(o.net.Send(t.Context(), file)), "Name")
	}
	o.expectNothingSent()

	file.Name = "wages"
	expectError(t, o.approve(file), nil)
	must(o.net.Send(t.Context(), file))

	file.Name = ""
	receipt, err := o.net.Send(t.Context(), file)
	expectReceipt(t, receipt, err, file.Tx.ID())
	expectOnly(t, o.approve(file), client.ErrPaid)
}

func TestAnotherPartyNeedsNoNameToApproveAndSendANamelessFile(t *testing.T) {
	t.Parallel()
	o := newOffice(t)
	must(o.pay("funds", nil))
	deal := client.Deal{For: o.from, Parts: []client.Part{{From: wage.To, To: o.from, Asset: "POS", Amount: 2}}}
	file := must(o.net.Propose(t.Context(), "trade", deal, 0))
	file.Tx.Name = nil
	expectError(t, o.approve(file), nil)

	file.Name = ""
	must(o.net.Approve(t.Context(), client.KeySigner(mill), file, client.ApproveOptions{}))
	must(o.net.Send(t.Context(), file))
	o.expectPaid(3)
}

func TestCopiesThatWereApprovedInParallelAreMerged(t *testing.T) {
	t.Parallel()
	o := newOffice(t)
	ctx := t.Context()
	board := []keys.PrivateKey{httpapitest.Key(31), httpapitest.Key(32), httpapitest.Key(33)}
	twoOfThree := must(chain.NewKeys(2, 2, board[0].Public(), board[1].Public(), board[2].Public()))
	change := chain.Tx{Kind: chain.TxKeys, To: o.from, Payload: chain.KeysPayload(1, twoOfThree)}
	o.solo.Commit(o.solo.Approve(change, httpapitest.Signer{Key: o.solo.Faucet},
		httpapitest.Signer{Account: o.from, Key: board[0]}, httpapitest.Signer{Account: o.from, Key: board[1]}))

	text := must(o.net.Propose(ctx, "wages", o.deal(), 0)).Marshal()
	var copies []*approval.File
	for _, key := range board {
		file := must(approval.Parse(text))
		must(o.net.Approve(ctx, client.KeySigner(key), file, client.ApproveOptions{For: o.from}))
		copies = append(copies, file)
	}

	file := copies[0]
	other := must(o.net.Propose(ctx, "other", o.deal(), 0))
	_, err := o.net.Merge(ctx, file, copies[1], other)
	expectError(t, err, approval.ErrOtherTransaction)
	if len(file.Approvals) != 1 {
		t.Errorf("a refused merge has left %d approvals, want 1", len(file.Approvals))
	}

	file.Name = ""
	missing := must(o.net.Merge(ctx, file, copies[1:]...))
	if len(missing) != 0 || len(file.Approvals) != 2 || file.Name != "wages" {
		t.Errorf("%q has %d approvals and lacks %v, want wages with 2", file.Name, len(file.Approvals), missing)
	}
	must(o.net.Send(ctx, file))
	o.expectPaid(wage.Amount)
}

func TestAFileIsRefusedUnlessItsFieldFollowsFromItsName(t *testing.T) {
	t.Parallel()
	o := newOffice(t)
	file := must(o.net.Propose(t.Context(), "wages", o.deal(), 0))

	file.Name = ""
	expectRefusal(t, o.approve(file), "Name")
	expectRefusal(t, errorOf(o.net.Send(t.Context(), file)), "Name")

	field := must(file.Tx.ReadName())
	field.Reference = chain.Reference([]byte("another invoice"))
	file.Name, file.Tx.Name = "wages", field.Encode()
	expectRefusal(t, o.approve(file), "does not follow")
	expectRefusal(t, errorOf(o.net.Send(t.Context(), file)), "does not follow")
	o.expectNothingSent()
}

func TestProposeAndApproveRefuseANameThatIsTaken(t *testing.T) {
	t.Parallel()
	o := newOffice(t)
	o.commit(o.named("paid", wage.Amount))
	o.commit(o.named("other", 6))
	o.commit(o.payment("nameless", wage.Amount))
	o.commit(o.payment("run#1", wage.Amount))
	o.commit(o.cancellation("cancelled"))
	o.commit(o.cancellation("cancelled run#1"))
	o.submit(o.payment("pending run#1", wage.Amount))
	o.submit(o.named("pending", wage.Amount))

	for name, want := range map[string]error{
		"paid": client.ErrPaid, "nameless": client.ErrPaid, "other": client.ErrOtherPayment, "run": client.ErrOtherPayment,
		"cancelled": client.ErrCancelled, "cancelled run": client.ErrCancelled, "pending run": client.ErrOutcomeUnknown, "pending": nil,
	} {
		expectOnly(t, errorOf(o.net.Propose(t.Context(), name, o.deal(), 0)), want)

		for _, file := range []*approval.File{o.file(name), o.fileOf(name, o.named(name, wage.Amount))} {
			file.Approvals = nil
			expectOnly(t, o.approve(file), want)
			if signed := len(file.Approvals) > 0; signed != (want == nil) {
				t.Errorf("%s has %d approvals", name, len(file.Approvals))
			}
		}
	}
}

func TestADealOfARunIsPaidOnlyByItsOwnTicket(t *testing.T) {
	t.Parallel()
	o := newOffice(t)
	deals := o.run("wages", 3)
	send := func(name string, tx *chain.Tx) error { return errorOf(o.net.Send(t.Context(), o.fileOf(name, tx))) }

	for range 2 {
		expectError(t, send("wages#2", deals[1]), nil)
	}
	expectOnly(t, send("wages#1", o.run("wages", 2)[0]), client.ErrOtherPayment)

	expectOnly(t, o.cancel("wages", nil), client.ErrPaid)
	expectOnly(t, send("wages#1", deals[0]), client.ErrCancelled)
	expectError(t, send("wages#2", deals[1]), nil)
	expectOnly(t, send("wages#3", deals[2]), client.ErrCancelled)
	o.expectPaid(wage.Amount)
}
