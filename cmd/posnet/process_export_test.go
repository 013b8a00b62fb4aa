package main

import (
	"context"
	"fmt"
	"math/rand/v2"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"syscall"
	"testing"
	"time"

	"github.com/posnet/posnet/cmd/posnet/internal/devnet"
	"github.com/posnet/posnet/hack/testing/pgtest"
	"github.com/posnet/posnet/hack/testing/require"
	"github.com/posnet/posnet/node/chain"
	"github.com/posnet/posnet/node/keys"
)

// exportProcess is posnet export of the first node, over all its lives.
type exportProcess struct {
	net    *processNet
	db     *pgtest.Server
	schema string
	flags  []string
	log    lockedBuffer
	cmd    *exec.Cmd // nil: down
	ended  chan error
}

func (n *processNet) export(db *pgtest.Server, schema string, flags ...string) *exportProcess {
	p := &exportProcess{net: n, db: db, schema: schema, flags: flags}
	n.t.Cleanup(func() {
		if p.cmd != nil {
			p.end(syscall.SIGKILL)
		}
		if n.t.Failed() {
			n.t.Logf("the exporter of %s said:\n%s", schema, p.log.String())
		}
	})
	p.start()
	return p
}

func (p *exportProcess) start() {
	args := []string{"export", "--node", p.net.Nodes[0].URL(), "--genesis-hash", p.net.hash.String(), "--schema", p.schema}
	cmd := exec.Command(p.net.Program, append(args, p.flags...)...)
	cmd.Env = append(devnet.NodeEnvironment(os.Environ()), "POSNET_EXPORT_TO="+p.db.URL())
	cmd.SysProcAttr = devnet.ChildAttributes()
	cmd.Stderr = &p.log
	if err := cmd.Start(); err != nil {
		p.net.t.Fatalf("start the exporter: %v", err)
	}

	ended := make(chan error, 1)
	go func() { ended <- cmd.Wait() }()
	p.cmd = cmd
	p.ended = ended
}

// end sends a signal and waits for the process.
func (p *exportProcess) end(signal syscall.Signal) *os.ProcessState {
	_ = p.cmd.Process.Signal(signal)
	<-p.ended
	state := p.cmd.ProcessState
	p.cmd = nil
	return state
}

// await waits until a condition on the view export holds.
func (p *exportProcess) await(limit time.Duration, condition string) {
	p.net.t.Helper()
	p.net.Until(limit, p.schema+" has "+condition, func(ctx context.Context) error {
		select {
		case err := <-p.ended:
			p.cmd = nil
			p.net.t.Fatalf("the exporter ended by itself: %v", err)
		default:
		}

		rows, err := p.db.Query(ctx, fmt.Sprintf(`SELECT %s, * FROM %s.export`, condition, p.schema))
		if err == nil && strings.HasPrefix(rows[0], "t|") {
			return nil
		}
		pause(ctx, 200*time.Millisecond) // each query costs the database a process
		return fmt.Errorf("the view export has %v (%v)", rows, err)
	})
}

// payMany sends transfers to new accounts, and returns the height of the last one.
func (n *processNet) payMany(count int) (height uint64) {
	n.t.Helper()
	node := n.Nodes[0].Client
	n.Until(patience, "the transfers are final", func(ctx context.Context) error {
		account, err := node.Account(ctx, n.faucet.Public(), false)
		if err != nil {
			return err
		}

		var tx chain.Tx
		var batch [][]byte
		for i := range uint64(count) {
			nonce := account.NextNonce + i
			tx = chain.Tx{
				Kind: chain.TxTransfer, From: n.faucet.Public(), Nonce: nonce, Amount: nonce, Fee: n.minFee,
				To: keys.FromSeed([32]byte{1, byte(nonce), byte(nonce >> 8)}).Public(), Memo: fmt.Appendf(nil, "order %d", nonce),
			}
			batch = append(batch, chain.SignTx(n.hash, &tx, n.faucet.Sign))
		}
		if _, err := node.SubmitBatch(ctx, batch); err != nil {
			return err
		}

		final, err := node.WaitFinal(ctx, tx.ID())
		if err == nil {
			height = final.Height
		}
		return err
	})
	return height
}

// The exporter, PostgreSQL and the node get SIGKILL ten times each, while the exporter writes entries and checks balances
// without a break. POSNET_KILL_SEED asks for another order and other instants.
func TestProcessExportIsTheSameAfterExporterDatabaseAndNodeWereKilled(t *testing.T) {
	t.Parallel()
	require.Long(t, "kills and restarts servers many times")
	db := pgtest.New(t)
	rng := rand.New(rand.NewPCG(setting(t, "POSNET_KILL_SEED", "1"), 11))
	n := newProcessNet(t, filepath.Join(t.TempDir(), "net"), 1)
	node := n.Nodes[0]

	// The books begin after the genesis, with several pages of openings to compute.
	var height uint64
	for range 10 {
		height = n.payMany(250)
	}
	n.above(node, height+1, patience)
	from := fmt.Sprint("--from=", height+1)
	disturbed := n.export(db, "disturbed", from, "--check-every=1ms")

	victims := slices.Repeat([]string{"exporter", "database", "node"}, 10)
	rng.Shuffle(len(victims), func(i, j int) { victims[i], victims[j] = victims[j], victims[i] })
	for i, victim := range victims {
		height = n.payMany(200)
		pause(t.Context(), time.Duration(rng.IntN(100))*time.Millisecond)

		switch victim {
		case "exporter":
			disturbed.end(syscall.SIGKILL)
			disturbed.start()
		case "database":
			db.Kill()
			db.Start()
		case "node":
			node.Kill()
			n.Start(node)
		}

		// The first kills hit the creation of the schema and the openings. The later ones hit an exporter that has recovered.
		if i >= 5 {
			disturbed.await(patience, fmt.Sprint("height >= ", height))
		}
	}

	calm := n.export(db, "calm", from)
	const rowsOf = `SELECT * FROM %s.entries WHERE height <= %d ORDER BY height, index, line, account`
	var rows [2][]string
	for i, p := range []*exportProcess{disturbed, calm} {
		p.await(patience, fmt.Sprint("complete AND height >= ", height))
		rows[i] = db.Must(t, fmt.Sprintf(rowsOf, p.schema, height))
		if state := p.end(syscall.SIGTERM); !state.Success() {
			t.Errorf("after SIGTERM the exporter of %s ended with %v", p.schema, state)
		}
		if strings.Contains(p.log.String(), "the books differ") {
			t.Errorf("a check of %s has failed", p.schema)
		}
	}

	const least = 2500 + 30*200*3 // openings, and three entries for each transfer
	if !slices.Equal(rows[0], rows[1]) || len(rows[0]) < least {
		t.Errorf("got %d disturbed and %d calm rows, want at least %d equal ones", len(rows[0]), len(rows[1]), least)
	}
}
