package plugin

import (
	"cmp"
	"context"
	"fmt"
	"io"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/posnet/posnet/cmd/posnet/cli"
	"github.com/posnet/posnet/node/chain"
	"github.com/posnet/posnet/node/httpapi/api"
)

const (
	// nodeSelector matches the pods of the network whose name follows it.
	nodeSelector = "--selector=app.kubernetes.io/name=posnet,app.kubernetes.io/instance="
	// liveTimeout limits each call that the status can do without.
	liveTimeout = 10 * time.Second
	// maxPodsAsked limits the wait in a large network that is unreachable.
	maxPodsAsked = 3
	// pollingMargin is how long the operator may take to notice a block.
	pollingMargin = time.Minute
	// maxRecordAge adds the five minutes within which it records a new height.
	maxRecordAge = 5*time.Minute + pollingMargin
)

// liveState is what the plugin itself has found out about a validator; empty if nothing.
type liveState string

const (
	// From a node, about the members of the validator set.
	liveOnline  liveState = "Online"
	liveBehind  liveState = "Behind"
	liveOffline liveState = "Offline"

	// From Kubernetes.
	livePodReady    liveState = "PodReady"
	livePodNotReady liveState = "PodNotReady"
	livePodMissing  liveState = "PodMissing"
)

func (l liveState) isDown() bool {
	return l == liveOffline || l == liveBehind || l == livePodNotReady || l == livePodMissing
}

// observe adds what pods and nodes say now to the operator's record, and decides whether that record is outdated.
func (c *cluster) observe(ctx context.Context, n *network) {
	s := &n.Status.status
	pods, recordedHeight := n.runningPods(), s.Height
	if s.Operator != operatorRunning || len(s.Validators) == 0 {
		if present, err := c.listPods(ctx, nodeSelector+s.Name); err == nil {
			pods = s.addPods(present)
		}
	}

	s.LiveError = "no node is running"
	if reason := s.brokenChain(); reason != "" {
		s.LiveError = reason + ": no single pod is trusted"
		pods = nil
	}
	for i := 0; i < min(len(pods), maxPodsAsked) && s.LiveFrom == ""; i++ {
		c.refresh(ctx, s, pods[i])
	}
	s.Outdated = s.whyOutdated()
	if s.Outdated == "" && c.hasMissedBlocks(ctx, s, recordedHeight) {
		s.Outdated = fmt.Sprintf("it ends at height %d", recordedHeight)
	}
}

// hasMissedBlocks reports whether the operator should have recorded a greater height by now.
func (c *cluster) hasMissedBlocks(ctx context.Context, s *status, recordedHeight uint64) bool {
	if s.Height <= recordedHeight || s.RecordedAt.IsZero() || time.Since(s.RecordedAt) <= maxRecordAge {
		return false
	}

	// On a quiet chain, an old record is current until the next block.
	ctx, cancel := context.WithTimeout(ctx, liveTimeout)
	defer cancel()
	var next api.Block
	err := c.kubectlJSON(ctx, &next, "exec", s.LiveFrom, "--container=node", "--",
		"posnet", "query", "block", strconv.FormatUint(recordedHeight+1, 10), "--output=json")
	return err != nil || time.Since(next.Time.Time) > pollingMargin
}

// addPods notes the state of each validator's pod, also of those that the record lacks. It returns their names, with
// the ready ones first.
func (s *status) addPods(pods []listedPod) []string {
	for i := range s.Validators {
		s.Validators[i].Live = livePodMissing
	}

	var ready, others []string
	for _, p := range pods {
		name := p.Metadata.Name
		ordinal, err := strconv.Atoi(strings.TrimPrefix(name, s.Name+"-"))
		if err != nil {
			continue // no validator, such as the backup's writer
		}
		at := slices.IndexFunc(s.Validators, func(v validatorStatus) bool { return v.Pod == name })
		if at < 0 {
			at = len(s.Validators)
			s.Validators = append(s.Validators, validatorStatus{Pod: name, Ordinal: ordinal})
		}

		if p.isReady() {
			s.Validators[at].Live = livePodReady
			ready = append(ready, name)
		} else {
			s.Validators[at].Live = livePodNotReady
			others = append(others, name)
		}
	}
	return slices.Concat(ready, others)
}

// refresh reads the height, the shares and who is online from a pod.
func (c *cluster) refresh(ctx context.Context, s *status, pod string) {
	ctx, cancel := context.WithTimeout(ctx, liveTimeout)
	defer cancel()
	var live api.Validators
	err := c.kubectlJSON(ctx, &live, "exec", pod, "--container=node", "--", "posnet", "query", "validators", "--output=json")
	if err != nil {
		s.LiveError = pod + ": " + err.Error()
		return
	}
	if live.Height <= s.Height {
		s.LiveError = pod + " is behind"
		return
	}

	s.Height, s.LiveFrom, s.LiveError = live.Height-1, pod, "" // the set is that of the next block
	s.Owners = nil
	for _, o := range live.Owners {
		s.Owners = append(s.Owners, owner{o.Name, o.Share + "%", o.Validators, o.Online})
	}
	for i := range s.Validators {
		s.Validators[i].update(live.Validators)
	}

	var online uint64
	for _, v := range live.Validators {
		if v.Online {
			online += uint64(v.Stake)
		}
		if v.Trailing {
			s.LiveBehind = append(s.LiveBehind, v.Address)
		}
	}
	s.LiveQuorum = new(online > chain.MulDiv(uint64(live.TotalStake), 2, 3))
}

// update takes over what a node reports about the validator.
func (v *validatorStatus) update(reported []api.Validator) {
	at := slices.IndexFunc(reported, func(l api.Validator) bool { return l.Address == v.Address })
	if at < 0 {
		if v.Stake != "" {
			v.Stake, v.Share = "0", "0.00%"
		}
		return
	}

	live := reported[at]
	v.Stake, v.Share = chain.FormatPOS(uint64(live.Stake)), live.Share+"%"
	switch {
	case live.Stake == 0 || v.Live == livePodMissing: // a node notices a missing pod only after a while
	case live.Online:
		v.Live = liveOnline
	case live.Trailing:
		v.Live = liveBehind
	default:
		v.Live = liveOffline
	}
}

// whyOutdated returns the evidence that the record does not describe the present, or "". Even a running operator may
// hang, or lack a permission.
func (s *status) whyOutdated() string {
	if s.Operator == operatorDown {
		return "no operator updates it"
	}
	if s.condition("Ready").Status == "True" && s.LiveQuorum != nil && !*s.LiveQuorum {
		return s.LiveFrom + " sees no quorum"
	}
	if s.Operator == operatorRunning {
		return "" // it and a node may differ on a single validator, such as in each step of a rollout
	}

	for _, v := range s.Validators {
		hasFailed := v.State == api.StateRunning && v.Message == "" && v.Live.isDown()
		hasReturned := v.State == statePending && v.Live == liveOnline
		if hasFailed || hasReturned {
			return "the state of " + v.Pod + " has changed"
		}
	}
	return ""
}

// showBehind names the validators that are too far behind to vote. Those of other owners have no other row.
func showBehind(w io.Writer, s *status) {
	var lines []string
	for _, a := range s.LiveBehind {
		lines = append(lines, a.String()+" cannot vote before it has caught up")
	}
	cli.Rows(w, "behind", lines...)
}

// showFreshness says how far the rest can be trusted. It is silent while an operator keeps the record current.
func showFreshness(w io.Writer, s *status) {
	if s.Operator == operatorRunning && s.Outdated == "" {
		return
	}

	switch {
	case s.LiveQuorum == nil:
		cli.Row(w, "quorum", "unknown: no node has reported it")
	case *s.LiveQuorum:
		cli.Row(w, "quorum", "yes: "+s.LiveFrom+" sees more than 2/3 of the stake online")
	default:
		cli.Row(w, "quorum", "NO: "+s.LiveFrom+" sees 1/3 of the stake or more offline or behind, which halts the chain")
	}

	cli.Row(w, "operator", map[operatorState]string{
		operatorRunning: "running",
		operatorDown:    "NOT running: no ready operator pod watches this namespace",
		operatorUnknown: "may not be running: its pods cannot be listed",
	}[s.Operator])

	record := "what follows was recorded at " + withAge(s.RecordedAt)
	switch {
	case len(s.Conditions) == 0:
		cli.Row(w, "record", "none: no operator has written a status")
	case s.Outdated != "":
		cli.Rows(w, "record", "OUTDATED: "+s.Outdated, "  "+record)
	default:
		cli.Row(w, "record", "not live: "+record)
	}
}

// stateOf is the column STATE. What is known now comes first, unless the record is current and agrees with it.
func (s *status) stateOf(v validatorStatus) string {
	recorded := strings.TrimSuffix(v.State+": "+v.Message, ": ")
	isContradicted := v.State == api.StateRunning && v.Live.isDown()
	switch {
	case recorded == "":
		return string(v.Live)
	case s.Outdated != "" || isContradicted:
		return fmt.Sprintf("%s (recorded as %s)", cmp.Or(v.Live, "Unknown"), recorded)
	}
	return recorded
}
