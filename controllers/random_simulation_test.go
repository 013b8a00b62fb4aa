package controllers_test

import (
	"context"
	"encoding/binary"
	"errors"
	"fmt"
	"math/rand/v2"
	"strings"
	"testing"
	"time"

	apimeta "k8s.io/apimachinery/pkg/api/meta"
	"k8s.io/client-go/tools/events"
	"sigs.k8s.io/controller-runtime/pkg/client/interceptor"

	"github.com/posnet/posnet/api/v1alpha1"
	"github.com/posnet/posnet/controllers"
	"github.com/posnet/posnet/controllers/chainclient"
	"github.com/posnet/posnet/controllers/internal/fakecluster"
	"github.com/posnet/posnet/hack/testing/scenario"
	"github.com/posnet/posnet/node/chain"
	"github.com/posnet/posnet/node/httpapi/api"
)

// simulation is a fake cluster in which everything takes time: pods start and end slowly, and a round has fewer blocks
// than the set delay. The seed of its scenario determines all of that.
type simulation struct {
	*fakecluster.Cluster
	plan   scenario.Scenario
	random *rand.Rand

	process          *controllers.Reconciler
	reconciling      bool // the calls to the API are the operator's
	reconciles       int
	writesUntilCrash int // 0: the operator does not crash
	crashed          bool
	quiet            bool // the last reconcile has written nothing, and nothing was under way

	machines  [maxSimulatedPods]machine // by ordinal of the pod
	destroyed map[chain.Address]bool    // validators whose keys are lost
	blockTime time.Time                 // of the last block

	history    []string
	lastStatus string // as the history has it
}

const maxSimulatedPods = 7

var errCrashed = errors.New("the operator was killed")

func newSimulation(t *testing.T, plan scenario.Scenario) *simulation {
	spec := `{}`
	if plan.Joins {
		spec = fakecluster.JoinSpec
	}

	var key [32]byte
	binary.BigEndian.PutUint64(key[:], plan.Seed)
	entropy := rand.NewChaCha8(key)

	s := &simulation{Cluster: fakecluster.New(t, spec), plan: plan, random: rand.New(entropy), destroyed: map[chain.Address]bool{}}
	s.Entropy = entropy
	s.NoImage["posnet:"+scenario.MissingTag] = true
	s.API = interceptor.NewClient(s.API, interceptor.Funcs{Delete: s.deleteGracefully})
	s.Before = s.refuseAfterCrash
	s.After = s.countDownToCrash
	s.restartOperator()
	s.Edit(func(n *v1alpha1.PoSNetwork) { plan.Declare(&n.Spec) })
	return s
}

// joinOthers invites the network to a chain of three other owners, one of which funds its treasury.
func (s *simulation) joinOthers() {
	const funds = 500_000 * fakecluster.OnePOS
	g := s.ChainOfOthers()
	g.Params.SetDelay = uint64(s.plan.SetDelay)
	for i := range g.Accounts {
		g.Accounts[i].Balance += funds
	}
	for _, other := range s.Others {
		other.Hash = g.Hash()
	}

	s.Invite(g, fakecluster.BlockAt(100), fakecluster.Seed)
	s.mustReach("a follower of the chain", func(*v1alpha1.PoSNetwork) bool { return s.Ledger != nil })
	s.SendFrom(s.Others[0].Disk, chain.Tx{Kind: chain.TxTransfer, To: s.TreasuryAddress(), Amount: funds})
}

func (s *simulation) restartOperator() {
	s.process = s.Operator()
	s.process.Nodes = s
	s.process.Events = &events.FakeRecorder{} // which drops them
	s.crashed = false
}

func (s *simulation) refuseAfterCrash(string) error {
	if s.crashed {
		return errCrashed
	}
	return nil
}

func (s *simulation) countDownToCrash(call string) error {
	reads := strings.HasPrefix(call, "get") || strings.HasPrefix(call, "list")
	if reads || s.writesUntilCrash == 0 {
		return nil
	}
	s.writesUntilCrash--
	s.crashed = s.writesUntilCrash == 0
	return s.refuseAfterCrash(call)
}

// round runs one reconcile, lets the cluster and the chain continue for some seconds, and checks the promises. It reports
// whether the reconcile has brought the status up to date.
func (s *simulation) round() (reported bool) {
	replicas := s.askedReplicas()
	writes := s.Writes
	s.reconciles++
	s.reconciling = true
	result, err := s.process.Reconcile(s.T.Context(), fakecluster.Request)
	s.reconciling = false

	reported = !s.crashed && result.RequeueAfter != controllers.ConflictRetryDelay
	if s.crashed {
		s.note("the operator is killed")
		s.restartOperator()
	} else {
		s.Must(err)
	}

	s.checkScaling(replicas)
	if reported {
		n := s.Network()
		s.noteStatus(n)
		s.checkStatus(n)
	}

	s.quiet = s.Writes == writes && !s.inMotion()
	s.advance()
	s.checkChainSurvives()
	return reported
}

// advance lets Kubernetes and the chain work for some seconds.
func (s *simulation) advance() {
	s.Clock = s.Clock.Add(time.Duration(1+s.random.IntN(10)) * time.Second)
	s.BlocksPerRound = 1
	if s.chainChanges() {
		s.BlocksPerRound += s.random.IntN(int(s.plan.SetDelay))
	}

	height := s.chainHeight()
	s.runMachines()
	s.Kubernetes()
	s.delayNewPods()
	if s.chainHeight() != height {
		s.blockTime = s.Clock
	}
}

func (s *simulation) chainHeight() uint64 {
	if s.Ledger == nil {
		return 0
	}
	return s.Ledger.Last.System.Height
}

// chainChanges reports whether a transaction or a scheduled validator set waits for blocks.
func (s *simulation) chainChanges() bool {
	return s.Ledger != nil && (len(s.Ledger.Pool) > 0 || s.Ledger.Last.Pending)
}

// idle reports whether only time can change anything: nothing has happened in the last round, and nothing is under way.
func (s *simulation) idle() bool {
	return s.quiet && !s.inMotion()
}

// inMotion reports whether something will change within seconds, without the operator.
func (s *simulation) inMotion() bool {
	return s.podsChange() || s.chainChanges() && s.hasQuorum()
}

// Node is the answer of the fake cluster, with the height and the validator set of the chain.
func (s *simulation) Node(ctx context.Context, host string) (chainclient.Node, error) {
	node, err := s.Cluster.Node(ctx, host)
	if err != nil || node.State != api.StateRunning {
		return node, err
	}
	node.Height = s.chainHeight()
	_, node.Validator = s.Ledger.Last.Next.Index(node.Address)
	return node, nil
}

// Status is the answer of the fake cluster. Without a quorum, the next empty block is overdue.
func (s *simulation) Status(ctx context.Context, host, token string) (chainclient.Status, error) {
	status, err := s.Cluster.Status(ctx, host, token)
	status.Height = s.chainHeight()
	status.BlockHash, _ = s.BlockHash(ctx, host, token, status.Height)
	status.Idle = 3*status.OnlineStake > 2*status.TotalStake
	if !status.Idle {
		status.BlockTime = api.TimeOf(s.blockTime)
	}
	return status, err
}

// note adds a line to the history, which a failure prints.
func (s *simulation) note(format string, args ...any) {
	at := fmt.Sprintf("%s, height %d: ", s.Clock.UTC().Format(time.TimeOnly), s.chainHeight())
	s.history = append(s.history, at+fmt.Sprintf(format, args...))
}

// noteStatus adds the status and the true stakes to the history if they have changed.
func (s *simulation) noteStatus(n *v1alpha1.PoSNetwork) {
	explains := v1alpha1.ConditionProgressing
	if scenario.Stalled(n) {
		explains = v1alpha1.ConditionStalled
	}
	status := n.Status.Reason + ": " + apimeta.FindStatusCondition(n.Status.Conditions, explains).Message
	if s.Ledger != nil {
		status = fmt.Sprintf("[%s of %s] %s", s.Stakes(), chain.FormatPOS(s.Ledger.Last.Next.Total()), status)
	}

	if status != s.lastStatus {
		s.note("  %s", status)
	}
	s.lastStatus = status
}
