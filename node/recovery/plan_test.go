package recovery_test

import (
	"errors"
	"math"
	"math/rand/v2"
	"slices"
	"testing"

	"github.com/posnet/posnet/node/chain"
	"github.com/posnet/posnet/node/recovery"
)

// reportsOf are the reports of validators that hear each other, and no others.
func reportsOf(who ...int) (reports []*recovery.Report) {
	for _, i := range who {
		r := &recovery.Report{
			Genesis: genesisHash, Height: haltedAt - 1, Block: lastFinal, Protocol: 2, MaxBytes: 1 << 20,
			Validators: validatorsAt(everyone...), NextValidators: validatorsAt(everyone...), Address: addressOf(i), Round: 2,
		}
		for _, other := range who {
			if other != i {
				r.Online = append(r.Online, recovery.Online{Address: addressOf(other), Round: 2})
			}
		}
		reports = append(reports, r)
	}
	return reports
}

func hearingAll(i int) *recovery.Report {
	r := reportsOf(everyone...)[i]
	r.HasQuorum = true
	return r
}

func dropping(who ...int) recovery.Request {
	return recovery.Request{Drop: addressesOf(who...), Reason: keeping().Reason}
}

func planned(t *testing.T, reports []*recovery.Report, req recovery.Request) *recovery.Record {
	t.Helper()
	list, err := recovery.Plan(reports, req)
	wantCause(t, err, "")
	return list.Newest()
}

func TestAPlanContinuesFromTheHighestBlockWithAllThatAreHeard(t *testing.T) {
	t.Parallel()
	reports := reportsOf(0, 1, 2)[:2]
	reports[0].Height, reports[0].Block, reports[0].Round = 3, blockY, 30
	wantRecord(t, planned(t, reports, dropping(3, 4, 5)), keeping(0, 1, 2))
}

func TestPlansThatAreRefused(t *testing.T) {
	t.Parallel()
	type plan struct {
		reports []*recovery.Report
		recovery.Request
	}
	for name, c := range map[string]struct {
		change func(p *plan)
		cause  string
	}{
		"no report":           {func(p *plan) { p.reports = nil }, "no node has reported"},
		"no block":            {func(p *plan) { p.reports[0].Height, p.reports[1].Height = 0, 0 }, "no chain to continue"},
		"no validators":       {func(p *plan) { p.reports[0].Validators = nil }, "the report of"},
		"two chains":          {func(p *plan) { p.reports[1].Genesis = chain.Hash{1} }, "genesis hash"},
		"two branches":        {func(p *plan) { p.reports[1].Block = blockY }, "one branch"},
		"a damaged record":    {func(p *plan) { p.reports[1].Records = recordsOf(keeping()) }, "malformed"},
		"a quorum is heard":   {func(p *plan) { p.reports[1] = hearingAll(1) }, recovery.ErrNotHalted.Error()},
		"a quorum remains":    {func(p *plan) { *p = plan{reportsOf(0, 1, 2, 3, 4), dropping(5)} }, recovery.ErrNotHalted.Error()},
		"dropping a stranger": {func(p *plan) { p.Drop = append(p.Drop, addressOf(9)) }, "is not a validator"},
		"dropping a reporter": {func(p *plan) { p.Drop = append(p.Drop, addressOf(0)) }, "is online"},
		"dropping one heard":  {func(p *plan) { p.Drop = append(p.Drop, addressOf(2)) }, "is online"},
		"keeping one unheard": {func(p *plan) { p.Drop = p.Drop[1:] }, "none of these nodes hears it"},
		"keeping one lost":    {func(p *plan) { p.reports[1].Lost = "its log is gone" }, "its log is gone"},
		"no reason":           {func(p *plan) { p.Reason = "" }, "its reason"},
		"version 1":           {func(p *plan) { p.reports[0].Protocol = 1 }, "version 1"},
		"too few survivors":   {func(p *plan) { *p = plan{reportsOf(0), dropping(allExcept(0)...)} }, recovery.ErrMayLose.Error()},
		"an heir beside survivors": {
			func(p *plan) { p.Replace = []recovery.Replacement{{Lost: addressOf(5)}} }, "only if none survives",
		},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			p := &plan{reportsOf(0, 1, 2)[:2], dropping(3, 4, 5)}
			c.change(p)
			_, err := recovery.Plan(p.reports, p.Request)
			wantCause(t, err, c.cause)
		})
	}
}

func TestAValidatorThatReportsItselfLostMayBeDroppedWhileItIsHeard(t *testing.T) {
	t.Parallel()
	reports := reportsOf(0, 1, 2)
	reports[2].Lost = "its log is gone"
	wantRecord(t, planned(t, reports, dropping(2, 3, 4, 5)), keeping(0, 1))
}

func TestAPlanCarriesTheHighestLockThatIsProven(t *testing.T) {
	t.Parallel()
	highest := prevote(genesisHash, haltedAt, 1, blockY)
	for name, falseLock := range map[string][]chain.SignedVote{
		"none":              nil,
		"too few prevotes":  prevote(genesisHash, haltedAt, 2, blockX).signedBy(0, 1, 2, 3),
		"one prevote often": prevote(genesisHash, haltedAt, 2, blockX).signedBy(2, 2, 2, 2, 2),
		"another height":    prevote(genesisHash, haltedAt-1, 2, blockX).signedBy(everyone...),
		"another chain":     prevote(chain.Hash{1}, haltedAt, 2, blockX).signedBy(everyone...),
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			reports := reportsOf(0, 1, 2)
			reports[0].Lock = prevote(genesisHash, haltedAt, 0, blockX).signedBy(everyone...)
			reports[1].Lock = highest.signedBy(everyone...)
			reports[2].Lock = falseLock
			wantRecord(t, planned(t, reports, dropping(3, 4, 5)), keeping(0, 1, 2).carryingBlock(blockY))
		})
	}
}

func TestPrevotesWithoutALockAreCarriedOnlyIfASurvivorHasNotReported(t *testing.T) {
	t.Parallel()
	reports := reportsOf(0, 1, 2)
	reports[0].Prevotes = prevote(genesisHash, haltedAt, 1, blockX).signedBy(everyone...)

	wantRecord(t, planned(t, reports, dropping(3, 4, 5)), keeping(0, 1, 2))
	wantRecord(t, planned(t, reports[:2], dropping(3, 4, 5)), keeping(0, 1, 2).carryingBlock(blockX))
}

func TestPlanningAgain(t *testing.T) {
	t.Parallel()
	three := []int{0, 1, 2}
	plain := keeping(three...)
	carrier := plain.carryingBlock(blockX)
	underPlain := prevote(plain.Fingerprint(), haltedAt, plain.Round, blockY)

	for name, c := range map[string]struct {
		adopted draft
		change  func(r *recovery.Report)
		want    draft
	}{
		"replaces a record under which nobody has locked": {plain, func(*recovery.Report) {}, keeping(0, 1).replacing(plain)},
		"follows a record, and carries its locked block": {
			plain, func(r *recovery.Report) { r.Lock = underPlain.signedBy(three...) },
			keeping(0, 1).following(plain).carrying(underPlain.certifiedBy(three, three...)),
		},
		"follows a record under which the carried block is final": {
			carrier, func(r *recovery.Report) { r.Height, r.Block, r.InEffect = haltedAt, blockX, carrier.Fingerprint() },
			keeping(0, 1).at(haltedAt+1, blockX).following(carrier),
		},
		"replaces a record whose carried block was final before": {
			carrier, func(r *recovery.Report) { r.Height, r.Block = haltedAt, blockX },
			keeping(0, 1).at(haltedAt+1, blockX).replacing(carrier),
		},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			reports := reportsOf(0, 1)
			reports[1].Records = recordsOf(c.adopted)
			c.change(reports[1])
			wantRecord(t, planned(t, reports, dropping(2, 3, 4, 5)), c.want)
		})
	}
}

func TestAZoneThatReturnsDuringARecoveryIsKept(t *testing.T) {
	t.Parallel()
	reports := reportsOf(everyone...)
	reports[0].Records = recordsOf(keeping(0, 1))
	wantRecord(t, planned(t, reports, dropping()), keeping(everyone...).replacing(keeping(0, 1)))
}

func TestTheFirstRoundIsAboveThatOfAMemberThatIsOnlyHeard(t *testing.T) {
	t.Parallel()
	reports := reportsOf(0, 1)[:1]
	reports[0].Online[0].Round = 9
	if got := planned(t, reports, dropping(2, 3, 4, 5)).Round; got != 11 {
		t.Errorf("the first round is %d, want 11", got)
	}
}

// A vote state is not signed, and a validator that is online cannot be dropped.
func TestAMemberThatClaimsAHighRoundNeitherPreventsNorSlowsARecovery(t *testing.T) {
	t.Parallel()
	for _, claim := range []uint64{chain.MaxRecoveryRound - 2, chain.MaxRound} {
		reports := reportsOf(0, 1, 2, 3)[:3]
		reports[0].Online[2].Round = claim
		if got := planned(t, reports, dropping(4, 5)).Round; got > 100 {
			t.Errorf("after a claim of round %d the first round is %d", claim, got)
		}
	}
}

func TestALossIsAcceptedOnlyWhereOneIsPossible(t *testing.T) {
	t.Parallel()
	accepting := func(skip uint64, survivors ...int) recovery.Request {
		req := dropping(allExcept(survivors...)...)
		req.AcceptLoss, req.Skip = true, skip
		return req
	}
	wantRecord(t, planned(t, reportsOf(0, 1), accepting(500, 0, 1)), keeping(0, 1))

	lossy := keeping(0).with(func(r *chain.Recovery) { r.AcceptLoss, r.EmptyUntil = true, haltedAt+500 })
	reports := reportsOf(0)
	wantRecord(t, planned(t, reports, accepting(500, 0)), lossy)

	reports[0].Records = recordsOf(lossy) // its empty blocks still have to cover the lost ones
	wantRecord(t, planned(t, reports, accepting(7, 0)), lossy.replacing(lossy))

	_, err := recovery.Plan(reports, accepting(math.MaxUint64, 0))
	wantCause(t, err, "last empty block")
}

func TestAnHeirTakesTheStakeAndStakersOfALostValidator(t *testing.T) {
	t.Parallel()
	reports := reportsOf(9) // a node that only follows
	req := dropping(everyone...)
	_, err := recovery.Plan(reports, req)
	wantCause(t, err, "no validator survives")

	heir := chain.RecoveryValidator{Address: secret(9, 0).Public(), Keys: keysOf(9), Stake: 100}
	req.Replace = []recovery.Replacement{{Lost: addressOf(3), Address: heir.Address, Keys: heir.Keys}}
	_, err = recovery.Plan(reports, req)
	wantCause(t, err, "no report lists the stakers")

	reports[0].Stakers = []recovery.Stakers{{Validator: addressOf(3), Stakers: addressesOf(7, 8)}}
	_, err = recovery.Plan(reports, req)
	if !errors.Is(err, recovery.ErrMayLose) {
		t.Errorf("got %v, want ErrMayLose", err)
	}

	req.AcceptLoss = true
	wantRecord(t, planned(t, reports, req), keeping().with(func(r *chain.Recovery) {
		r.Round, r.AcceptLoss = chain.MinRecoveryRound, true
		r.Members = []chain.RecoveryValidator{heir}
		r.Heirs = []chain.Heir{{Address: heir.Address, Lost: addressOf(3), Stakers: addressesOf(7, 8)}}
	}))
}

func oneOf[T any](random *rand.Rand, values ...T) T { return values[random.IntN(len(values))] }

// distortions change a report, as a stale or lying node would.
func distortions(random *rand.Rand) []func(*recovery.Report) {
	plain := keeping(0, 1, 2)
	carrier := plain.carryingBlock(blockX)
	histories := [][]draft{
		{plain}, {carrier}, {keeping(3, 4)}, {plain, carrier.replacing(plain)}, {plain, carrier.following(plain)},
		{carrier, plain.at(haltedAt+1, blockX).following(carrier)}, {plain.at(3, blockY)}, {plain.at(99, blockY)},
	}
	locks := [][]chain.SignedVote{
		{{}}, prevote(genesisHash, haltedAt, 1, blockY).signedBy(everyone...),
		prevote(plain.Fingerprint(), haltedAt, 4, blockY).signedBy(0, 1, 2),
		prevote(carrier.Fingerprint(), haltedAt, 5, blockX).signedBy(0, 1, 2),
		prevote(carrier.Fingerprint(), haltedAt+1, 4, blockY).signedBy(0, 1, 2),
	}
	return []func(*recovery.Report){
		func(r *recovery.Report) { r.Height = oneOf[uint64](random, 0, 1, haltedAt, math.MaxUint64) },
		func(r *recovery.Report) { r.Height, r.Block = haltedAt, blockX },
		func(r *recovery.Report) { r.Round = oneOf[uint64](random, 0, 40, math.MaxUint64) },
		func(r *recovery.Report) { r.Address = addressOf(random.IntN(8)) },
		func(r *recovery.Report) { r.NextValidators = validatorsAt(everyone[random.IntN(7):]...) },
		func(r *recovery.Report) { r.Validators[0].Stake = oneOf[uint64](random, 0, 1000, math.MaxUint64) },
		func(r *recovery.Report) { r.Lock = oneOf(random, locks...) },
		func(r *recovery.Report) { r.Prevotes = oneOf(random, locks...) },
		func(r *recovery.Report) { r.Records = recordsOf(oneOf(random, histories...)...) },
		func(r *recovery.Report) {
			history := oneOf(random, histories...)
			r.Records, r.InEffect = recordsOf(history...), history[0].Fingerprint()
		},
	}
}

func TestAnyPlanFitsTheReportedStateAndForgetsNoRecord(t *testing.T) {
	t.Parallel()
	random := rand.New(rand.NewPCG(1, 2))
	distort := distortions(random)

	const trials = 1000
	made := 0
	for range trials {
		survivors := everyone[:1+random.IntN(4)]
		reports := reportsOf(survivors...)[random.IntN(len(survivors)):]
		for range random.IntN(6) {
			oneOf(random, distort...)(oneOf(random, reports...))
		}
		req := dropping(allExcept(survivors...)...)
		req.AcceptLoss = random.IntN(2) == 0

		if list, err := recovery.Plan(reports, req); err == nil {
			made++
			checkPlan(t, list, reports, req)
		}
	}
	if made < trials/4 {
		t.Errorf("only %d of %d trials gave a plan", made, trials)
	}
}

func checkPlan(t *testing.T, list *recovery.List, reports []*recovery.Report, req recovery.Request) {
	t.Helper()
	read, err := recovery.Parse(list.MarshalFile())
	wantCause(t, err, "")
	record := read.Newest()
	if slices.ContainsFunc(req.Drop, record.HasMember) || record.AcceptLoss && !req.AcceptLoss {
		t.Fatalf("the record %+v is not what %+v asks for", record.Recovery, req)
	}

	for _, r := range reports {
		for _, adopted := range r.Records {
			if read.Find(adopted.Fingerprint()) == nil {
				t.Fatalf("the list lacks the adopted record %+v", adopted)
			}
		}
	}

	top := reports[slices.IndexFunc(reports, func(r *recovery.Report) bool { return r.Height+1 == record.Height })]
	state := haltedState(t)
	state.Set, state.Next = setFrom(t, top.Validators), setFrom(t, top.NextValidators)
	wantCause(t, read.CheckState(state), "")
}
