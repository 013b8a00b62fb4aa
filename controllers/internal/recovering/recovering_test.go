package recovering_test

import (
	"strings"
	"testing"

	"github.com/posnet/posnet/api/v1alpha1"
	"github.com/posnet/posnet/controllers/internal/recovering"
	"github.com/posnet/posnet/node/chain"
	"github.com/posnet/posnet/node/httpapi/api"
	"github.com/posnet/posnet/node/keys"
	"github.com/posnet/posnet/node/recovery"
)

var genesis = chain.Hash{1}

// extend returns a list with one more record, which continues from the block below a height.
func extend(t *testing.T, earlier *recovery.List, height uint64, acceptLoss bool) *recovery.List {
	t.Helper()
	var public [4]chain.PublicKey
	for i := range public {
		key, err := keys.Generate(nil)
		if err != nil {
			t.Fatal(err)
		}
		public[i] = key.Public()
	}

	member := chain.RecoveryValidator{
		Address: chain.Address(public[0]), Keys: chain.ValidatorKeys{Consensus: public[1], VRF: public[2], Peer: public[3]}, Stake: 1,
	}
	list, err := recovery.NewList(append(earlier.Records(), chain.Recovery{
		Genesis: genesis, Previous: earlier.Fingerprint(), Height: height, Parent: chain.Hash{2}, Round: 2,
		AcceptLoss: acceptLoss, EmptyUntil: height, Members: []chain.RecoveryValidator{member}, Reason: "a fire",
	}))
	if err != nil {
		t.Fatal(err)
	}
	return list
}

// recovered is a network at height 200 that has finished a recovery, and whose spec names a list.
func recovered(finished, inSpec *recovery.List) recovering.Input {
	return recovering.Input{
		Spec:    &v1alpha1.RecoverySpec{ConfigMap: "c", Fingerprint: inSpec.Fingerprint().String()},
		Files:   map[string][]byte{v1alpha1.RecoveryFileKey: inSpec.MarshalFile()},
		Genesis: genesis,
		Live:    recovering.File(finished),
		Kept:    recovering.File(finished),
		Last:    &v1alpha1.RecoveryStatus{Fingerprint: finished.Fingerprint().String()},
		Highest: v1alpha1.BlockStatus{Height: 200},
	}
}

func TestWhichRecordsFollowAFinishedRecovery(t *testing.T) {
	t.Parallel()
	first := extend(t, nil, 50, false)
	finished := extend(t, first, 100, true)
	for name, c := range map[string]struct {
		inSpec    *recovery.List
		delivered bool
		refusal   string
	}{
		"the next one":                     {inSpec: extend(t, finished, 201, false), delivered: true},
		"one that accepts a loss":          {inSpec: extend(t, finished, 150, true), delivered: true},
		"an earlier one is ignored":        {inSpec: first},
		"one that forgets it":              {inSpec: extend(t, first, 201, false), refusal: "does not continue"},
		"the earlier loss excuses no more": {inSpec: extend(t, finished, 150, false), refusal: "would be lost"},
	} {
		want := finished
		if c.delivered {
			want = c.inSpec
		}
		s := recovering.Decide(recovered(finished, c.inSpec))
		if s.List.Fingerprint() != want.Fingerprint() || s.Pending != c.delivered || s.Keep.Fingerprint() != finished.Fingerprint() {
			t.Errorf("%s: the state is %+v", name, s)
		}
		if got := strings.Join(s.Refusals, ""); !strings.Contains(got, c.refusal) || (got == "") != (c.refusal == "") {
			t.Errorf("%s: the refusal is %q, want %q", name, got, c.refusal)
		}
	}
}

func TestARefusedRecordGivesWayToTheAdoptedOneUnlessAPodHasIt(t *testing.T) {
	t.Parallel()
	finished := extend(t, nil, 100, false)
	stale := extend(t, finished, 201, false)
	in := recovered(finished, finished)
	in.Live = recovering.File(stale)
	in.Pods = []recovering.Pod{{Node: &api.Node{RefusedRecovery: &api.RefusedRecovery{Fingerprint: stale.Fingerprint().String()}}}}
	if s := recovering.Decide(in); s.List.Fingerprint() != finished.Fingerprint() || len(s.Refusals) > 0 {
		t.Errorf("with a pod that refuses it, the state is %+v", s)
	}

	adopted := &api.RecoveryStatus{Fingerprint: stale.Fingerprint(), Pending: true}
	in.Pods = append(in.Pods, recovering.Pod{Node: &api.Node{Recovery: adopted}})
	s := recovering.Decide(in)
	if s.List.Fingerprint() != stale.Fingerprint() || s.Keep.Fingerprint() != finished.Fingerprint() || !s.UnderWay() {
		t.Errorf("with another pod that has adopted it, the state is %+v", s)
	}
}

func TestTheRecordsOfAnEarlierChainAreNotDelivered(t *testing.T) {
	t.Parallel()
	file := recovering.File(extend(t, nil, 100, false))
	if s := recovering.Decide(recovering.Input{Genesis: chain.Hash{9}, Live: file, Kept: file}); s.List != nil {
		t.Errorf("the pods get %s", s.List.Fingerprint())
	}
}

func TestOnlyAnInvitationFromBeforeALossMayNameALostBlock(t *testing.T) {
	t.Parallel()
	s := recovering.State{List: extend(t, nil, 100, true)}
	if !s.MayHaveLost(100, nil) || s.MayHaveLost(99, nil) || s.MayHaveLost(100, s.List) {
		t.Errorf("block 100: %t, block 99: %t, block 100 of a later invitation: %t",
			s.MayHaveLost(100, nil), s.MayHaveLost(99, nil), s.MayHaveLost(100, s.List))
	}
}

func TestARecordBarsNobodyUntilItsBlockIsFinal(t *testing.T) {
	t.Parallel()
	records := extend(t, nil, 100, false).Records()
	records[0].Removed = extend(t, nil, 100, false).Newest().Members
	list, err := recovery.NewList(records)
	if err != nil {
		t.Fatal(err)
	}

	removed := records[0].Removed[0].Address
	for _, pending := range []bool{true, false} {
		if removal := (recovering.State{List: list, Pending: pending}).Removal(removed); (removal == nil) != pending {
			t.Errorf("pending is %t, and the removal is %v", pending, removal)
		}
	}
}

func TestTheStatusSaysThatAnotherOwnerHasAdoptedAnotherRecord(t *testing.T) {
	t.Parallel()
	list := extend(t, nil, 201, false)
	member := list.Newest().Members[0].Address
	in := recovered(nil, list)
	in.Pods = []recovering.Pod{{Node: &api.Node{
		Recovery: &api.RecoveryStatus{Fingerprint: list.Fingerprint(), Pending: true, WaitingFor: []chain.Address{member}},
		Warnings: api.Warnings{{Reason: api.WarningRecoveryDiffers, Message: "globex has adopted the recovery 0badcafe"}},
	}}}

	problems := recovering.Decide(in).Problems(func(a chain.Address) recovering.Validator { return recovering.Validator{Address: a} })
	if len(problems) != 1 || !strings.Contains(problems[0].Message, "0badcafe") {
		t.Errorf("got %+v, want one problem that names the other record", problems)
	}
}
