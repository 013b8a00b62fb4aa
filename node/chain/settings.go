package chain

import (
	"fmt"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/posnet/posnet/pkg/files/textfile"
)

// Setting is a parameter as people read and write it.
type Setting struct {
	Name, Value, Meaning string
}

// unit is the unit in which people write a parameter.
type unit int

const (
	unitCount unit = iota
	posUnit        // "0.001 POS"
	timeUnit       // "10s", "7d"
	partUnit       // "10%"
	unitBool       // "yes", "no"
)

// setting is a parameter that is a number.
type setting struct {
	name     string
	key      string // in a genesis file, below params
	unit     unit
	low, top uint64
	of       func(*Params) *uint64
	meaning  string
}

var settings = []setting{
	{"minTxs", "minTxs", unitCount, 1, MaxBlockTxs, func(p *Params) *uint64 { return &p.MinTxs }, "transactions that make a block due"},
	{"maxTxs", "maxTxs", unitCount, 1, MaxBlockTxs, func(p *Params) *uint64 { return &p.MaxTxs }, "most transactions in a block"},
	{"maxIdle", "maxIdleMs", timeUnit, 0, maxMillis, func(p *Params) *uint64 { return &p.MaxIdle }, "a block is due this long after the last, empty if need be; 0s: never"},
	{"maxBytes", "maxBytes", unitCount, 64 << 10, MaxBlockBytes, func(p *Params) *uint64 { return &p.MaxBytes }, "most bytes of a block"},
	{"minFee", "minFee", posUnit, 0, MaxSupply, func(p *Params) *uint64 { return &p.MinFee }, "least fee of a transaction"},
	{"blockReward", "blockReward", posUnit, 0, MaxSupply, func(p *Params) *uint64 { return &p.BlockReward }, "minted every ten seconds; before version 3, for each block"},
	{"setDelay", "setDelay", unitCount, 2, 1000, func(p *Params) *uint64 { return &p.SetDelay }, "blocks after which a change of stake counts; cannot be changed"},
	{"clockDrift", "clockDriftMs", timeUnit, 100, maxMillis, func(p *Params) *uint64 { return &p.ClockDrift }, "how far the time of a new block may be from a validator's clock"},
	{"proposeTimeout", "proposeTimeoutMs", timeUnit, 10, maxMillis, func(p *Params) *uint64 { return &p.ProposeTimeout }, "for which a new block is waited for"},
	{"proposeTimeoutStep", "proposeTimeoutStepMs", timeUnit, 1, maxMillis, func(p *Params) *uint64 { return &p.ProposeTimeoutStep }, "and so much more in each further round"},
	{"prevoteTimeout", "prevoteTimeoutMs", timeUnit, 10, maxMillis, func(p *Params) *uint64 { return &p.PrevoteTimeout }, "for the first votes"},
	{"prevoteTimeoutStep", "prevoteTimeoutStepMs", timeUnit, 1, maxMillis, func(p *Params) *uint64 { return &p.PrevoteTimeoutStep }, "and so much more"},
	{"precommitTimeout", "precommitTimeoutMs", timeUnit, 10, maxMillis, func(p *Params) *uint64 { return &p.PrecommitTimeout }, "for the second votes"},
	{"precommitTimeoutStep", "precommitTimeoutStepMs", timeUnit, 1, maxMillis, func(p *Params) *uint64 { return &p.PrecommitTimeoutStep }, "and so much more"},
	{"slash", "slashPermille", partUnit, 0, 1000, func(p *Params) *uint64 { return &p.SlashPermille }, "of its stake is burnt when a validator contradicts itself"},
	{"evidenceMaxAge", "evidenceMaxAge", unitCount, 1, 1 << 40, func(p *Params) *uint64 { return &p.EvidenceMaxAge }, "blocks for which that can be punished at least; cannot be changed"},
}

var stakingSettings = []setting{
	{"minStake", "staking.minStake", posUnit, 1, MaxSupply, func(p *Params) *uint64 { return &p.Staking.MinStake }, "what a validator needs to be in the set"},
	{"commission", "staking.commissionPermille", partUnit, 0, 1000, func(p *Params) *uint64 { return &p.Staking.CommissionPermille }, "of a block's income is its forger's; the rest is for its stakers"},
	{"absentLimit", "staking.absentLimit", unitCount, 0, 1 << 32, func(p *Params) *uint64 { return &p.Staking.AbsentLimit }, "own turns to forge after which a validator that misses them in a row leaves the set; 0: never"},
	{"closed", "staking.closed", unitBool, 0, 1, func(p *Params) *uint64 { return &p.Staking.Closed }, "new validators are barred until a decision lets them in"},
	{"unbonding", "staking.unbondingMs", timeUnit, 1, 90 * maxMillis, func(p *Params) *uint64 { return &p.Staking.Unbonding }, "stake that leaves can be punished for this long, and comes back after it, at the latest after twice as long"},
}

const (
	authorityName = "authority"
	nobody        = "nobody"
)

func (p *Params) settings() []setting {
	if p.Version() == 1 {
		return settings
	}
	return slices.Concat(settings, stakingSettings)
}

// Settings lists the parameters for people.
func (p *Params) Settings() []Setting {
	var out []Setting
	for _, s := range p.settings() {
		out = append(out, Setting{s.name, s.unit.format(*s.of(p)), s.meaning})
	}
	who := nobody
	if !p.Authority.IsZero() {
		who = p.Authority.String()
	}
	return append(out, Setting{authorityName, who, "may decide alone"})
}

// Warning describes a risk of these parameters; "" if there is none.
func (p *Params) Warning() string {
	if p.BlockReward == 0 {
		return ""
	}
	return "blockReward is above 0, so before protocol version 3 an account that sends transfers to itself makes blocks, " +
		"and mints the reward of each for a small fee: leave it at 0, where stakers are paid from fees"
}

// Change is a parameter that differs.
type Change struct{ Name, From, To string }

func (c Change) String() string { return fmt.Sprintf("%s from %s to %s", c.Name, c.From, c.To) }

// Changes lists what other parameters would change.
func (p *Params) Changes(to *Params) (all []Change) {
	now := map[string]string{}
	for _, s := range p.Settings() {
		now[s.Name] = s.Value
	}
	for _, s := range to.Settings() {
		if old := now[s.Name]; old != s.Value {
			all = append(all, Change{s.Name, old, s.Value})
		}
	}
	return all
}

// Set changes the parameter of a name to what [Params.Settings] would write.
func (p *Params) Set(name, value string) error {
	if name == authorityName {
		if value == nobody {
			p.Authority = Address{}
			return nil
		}
		a, err := ParseAddress(value)
		if err != nil {
			return fmt.Errorf("authority: %w; or write %s", err, nobody)
		}
		p.Authority = a
		return nil
	}
	all := p.settings()
	i := slices.IndexFunc(all, func(s setting) bool { return s.name == name })
	if i < 0 {
		var names []string
		for _, s := range all {
			names = append(names, s.name)
		}
		return fmt.Errorf("%s is not a parameter of this chain: there are %s and %s", textfile.Quote(name), strings.Join(names, ", "), authorityName)
	}
	v, err := all[i].unit.parse(value)
	if err != nil {
		return fmt.Errorf("%s: %w", name, err)
	}
	*all[i].of(p) = v
	return nil
}

// outOfBounds returns the first parameter that is too low or too high, and the least that it may be.
func (p *Params) outOfBounds() (wrong *setting, low uint64) {
	for _, s := range p.settings() {
		low = s.low
		if s.of(p) == &p.MaxTxs {
			low = p.MinTxs
		}
		if v := *s.of(p); v < low || v > s.top {
			return &s, low
		}
	}
	return nil, 0
}

// BoundsError is the error of a parameter that is too low or too high, in the names and units of [Params.Settings].
type BoundsError struct {
	Name, Value string
	Min, Max    string // inclusive
}

// Error names the parameter, its value and its bounds.
func (e *BoundsError) Error() string {
	return fmt.Sprintf("%s is %s: it must be from %s to %s", e.Name, e.Value, e.Min, e.Max)
}

// CheckSettings is [Params.Check] in the names and units of [Params.Settings]. Its error is a [*BoundsError].
func (p *Params) CheckSettings() error {
	s, low := p.outOfBounds()
	if s == nil {
		return nil
	}
	format := s.unit.format
	return &BoundsError{Name: s.name, Value: format(*s.of(p)), Min: format(low), Max: format(s.top)}
}

const day = 24 * time.Hour

func (u unit) format(v uint64) string {
	switch u {
	case posUnit:
		return FormatPOS(v) + " POS"
	case timeUnit:
		return FormatMillis(v)
	case partUnit:
		return strings.TrimSuffix(fmt.Sprintf("%d.%d", v/10, v%10), ".0") + "%"
	case unitBool:
		if v == 0 {
			return "no"
		}
		return "yes"
	}
	return strconv.FormatUint(v, 10)
}

func (u unit) parse(s string) (uint64, error) {
	switch u {
	case posUnit:
		return ParsePOS(strings.TrimSuffix(s, " POS"))
	case timeUnit:
		d, err := ParseDuration(s)
		return uint64(d.Milliseconds()), err
	case partUnit:
		number, percent := strings.CutSuffix(s, "%")
		if whole, tenth, _ := strings.Cut(number, "."); percent && len(tenth) <= 1 {
			if v, err := strconv.ParseUint(whole+(tenth + "0")[:1], 10, 16); err == nil {
				return v, nil
			}
		}
		return 0, fmt.Errorf("%s: write a part of the whole like 10%% or 2.5%%, with one digit after the point at most", textfile.Quote(s))
	case unitBool:
		switch s {
		case "no", "false":
			return 0, nil
		case "yes", "true":
			return 1, nil
		}
		return 0, fmt.Errorf("%s: write yes or no", textfile.Quote(s))
	}
	v, err := strconv.ParseUint(s, 10, 64)
	if err != nil {
		return 0, fmt.Errorf("%s is not a whole number from 0", textfile.Quote(s))
	}
	return v, nil
}

// FormatMillis writes a time in milliseconds as short as it can be, such as 10s, 1h30m or 7d.
func FormatMillis(ms uint64) string {
	const most = 100 * 365 * 24 * 60 * 60 * 1000
	d := time.Duration(min(ms, most)) * time.Millisecond
	if d >= day && d%day == 0 {
		return strconv.FormatInt(int64(d/day), 10) + "d"
	}
	text := d.String()
	if strings.HasSuffix(text, "m0s") {
		text = strings.TrimSuffix(text, "0s")
	}
	if strings.HasSuffix(text, "h0m") {
		text = strings.TrimSuffix(text, "0m")
	}
	return text
}

// FormatWait writes a remaining time, rounded for people: in 1m58s, in 12 days.
func FormatWait(d time.Duration) string {
	switch {
	case d > 2*day:
		return fmt.Sprintf("in %d days", (d+day/2)/day)
	case d > time.Hour:
		d = d.Round(time.Minute)
	default:
		d = d.Round(time.Second)
	}
	return "in " + FormatMillis(uint64(d.Milliseconds()))
}

// ParseDuration reads what [FormatMillis] writes.
func ParseDuration(s string) (time.Duration, error) {
	d, err := time.ParseDuration(s)
	if days, ok := strings.CutSuffix(s, "d"); ok {
		var n uint64
		n, err = strconv.ParseUint(days, 10, 16)
		d = time.Duration(n) * day
	}
	if err != nil || d < 0 {
		return 0, fmt.Errorf("%s is not a duration: write it like 500ms, 10s, 2h or 7d", textfile.Quote(s))
	}
	return d, nil
}
