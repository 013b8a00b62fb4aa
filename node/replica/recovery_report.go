package replica

import (
	"github.com/posnet/posnet/node/chain"
	"github.com/posnet/posnet/node/ledger"
	"github.com/posnet/posnet/node/recovery"
	"github.com/posnet/posnet/node/stake"
)

// Report returns what a recovery is planned from. Only one that replaces validators needs their stakers.
func (r *Replica) Report(withStakers bool) (*recovery.Report, error) {
	height := r.tip.height + 1
	state, err := r.stateAt(height)
	if err != nil {
		return nil, err
	}
	logged, err := r.readLogged()
	if err != nil {
		return nil, err
	}

	report := &recovery.Report{
		Genesis: r.genesis, Height: r.tip.height, Block: r.tip.hash,
		Records: r.recoveries.Records(), InEffect: r.recordInEffect(),
		Address: r.cfg.Self, Lost: r.whyLost(state.Set, logged), Round: r.core.Round(), Prevotes: r.core.HighestPrevotes(),
	}
	report.SetState(state)
	if signed := r.cfg.Signer.State(); signed.Height == height {
		report.Round = max(report.Round, signed.Round)
	}
	if logged.lock != nil {
		report.Lock = logged.lock.Prevotes
	}
	r.reportOnline(report)

	if withStakers {
		report.Stakers, err = r.readStakers(state.Set)
	}
	return report, err
}

// whyLost returns why this node's validator cannot be a survivor, or "".
func (r *Replica) whyLost(scheduled *stake.Set, logged *loggedHeight) string {
	if r.hasNeverSigned() {
		return errNeverSigned.Error()
	}
	for _, set := range []*stake.Set{r.voters(), scheduled} {
		if _, named := set.Index(r.cfg.Self); !named {
			continue
		}
		if err := r.checkKnowsVotes(set, logged); err != nil {
			return err.Error()
		}
	}
	return ""
}

// reportOnline lists the validators that are not lost. That includes those that trail.
func (r *Replica) reportOnline(report *recovery.Report) {
	v := r.View()
	report.HasQuorum = v.HasQuorumPresent()
	report.Online = []recovery.Online{}
	for i := range v.Set.Len() {
		if a := v.Set.At(i).Address; v.IsPresent(a) && a != r.cfg.Self {
			report.Online = append(report.Online, recovery.Online{Address: a, Round: r.peerRounds[a]})
		}
	}
}

// readStakers lists the stakers of each validator of a set. It leaves out validators once the report is full.
func (r *Replica) readStakers(set *stake.Set) (all []recovery.Stakers, err error) {
	room := recovery.MaxStakers
	for i := range set.Len() {
		entry := recovery.Stakers{Validator: set.At(i).Address, Stakers: []chain.Address{}}
		prefix := append([]byte{ledger.BondPrefix}, entry.Validator[:]...)
		err := r.cfg.Store.ScanState(prefix, nil, func(key, _ []byte) bool {
			entry.Stakers = append(entry.Stakers, chain.Address(key[len(prefix):]))
			room--
			return room >= 0
		})
		if err != nil || room < 0 {
			return all, err
		}
		all = append(all, entry)
	}
	return all, nil
}
