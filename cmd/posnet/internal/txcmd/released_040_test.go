package txcmd_test

import (
	"os"
	"path/filepath"
	"testing"
)

// The commands of release 0.4.0 wrote this outbox and these approval files in an [office], whose later blocks are in
// blocks.txt. Never change them. The worker had 70 euros before, and has 1 POS and 175 euros after these payments:
//
//	paid        1 POS, with an ordinary nonce
//	pending     4 POS, with the next nonce; no node has received it
//	april       a run of 2 rows of 1 euro, which is paid
//	may         a run of 101 such rows; the command was killed when it had sent the first deal, which then became final
//	invoice-16  3 euros of Acme in sent.json, which Bob has completed and sent
//	invoice-17  5 euros of Acme in waiting.json, which only Alice has approved
//	june        a run of 2 rows of Acme in run.json, which only Alice has approved
const released040 = "testdata/0.4.0"

func newOfficeOf040(t *testing.T) *office {
	t.Helper()
	o := newOfficeOfVersion3(t)
	o.must(os.CopyFS(o.dir, os.DirFS(released040)))
	blocks, err := os.ReadFile(filepath.Join(released040, "blocks.txt"))
	o.must(err)
	o.solo.ForgeStored(blocks)
	o.solo.UpgradeToVersion4()
	o.hasEuros(o.Worker.Address, "175.00")
	return o
}

func TestTheOutboxOfRelease040KeepsItsTransactionsAndOrdinaryNonces(t *testing.T) {
	t.Parallel()
	o := newOfficeOf040(t)
	const flags = " --asset POS --outbox @outbox --key-file @bank --wait"

	o.tx(0, "transfer @worker 1 --memo invoice-1 --once paid"+flags,
		"already paid", "8e6cdd32ec26220de5b0c70b6a669ba56c5db6f51df62e2e223ef330557c4576")
	o.workerHasPOS(1)
	o.tx(0, "transfer @worker 4 --memo invoice-2 --once pending"+flags,
		"final", "83a586913503ac104f79c2eb7d24d42c0ce0c1f225e12be3ee5f936deabc9ad1")
	o.workerHasPOS(5)

	o.tx(0, "transfer @worker 8 --once new"+flags)
	o.nameIs("bank", "new", "elsewhere", `"status": "paid"`)
	o.workerHasPOS(13)
}

func TestARunThatRelease040BeganIsFinishedOnce(t *testing.T) {
	t.Parallel()
	for _, outboxes := range [][]string{{"@outbox", "@new"}, {"@new", "@outbox"}} {
		o := newOfficeOf040(t)
		o.wages(101, "")
		for _, outbox := range outboxes {
			o.tx(0, payWages+" -o json --outbox "+outbox,
				`"paidRows": 101`, "3c26420cef32d6672071453d79ee97bc3a2ad840e93540c941fb318fd0e5e9ca")
			o.hasEuros(o.Worker.Address, "176.00")
		}
	}
}

func TestARunThatRelease040PaidIsNotPaidAsADeal(t *testing.T) {
	t.Parallel()
	o := newOfficeOf040(t)
	for _, outbox := range []string{"@outbox", "@new"} {
		o.tx(1, twoRows+" --once april --outbox "+outbox, "was used for a payroll")
	}
	o.hasEuros(o.Worker.Address, "175.00")
}

func TestTheApprovalFilesOfRelease040ArePaidOnce(t *testing.T) {
	t.Parallel()
	for file, c := range map[string]struct{ name, id, euros, status string }{
		"sent.json":    {"invoice-16", "13f0fe123f9125e5b9092da1816ba5938ecb27f15d010eff1f3ce1b9945c74e5", "175.00", "paid"},
		"waiting.json": {"invoice-17", "310c2c7d9e80e96c4e7a2b21d5fc4a35a875fd87f94f2c1bdd97f1bcf52e1e55", "180.00", "paid"},
		"run.json":     {"june", "eca2002b63490d5184a626e8196fcb9dd285eacef04b083a182dbf59ee11c7c3", "177.00", "unknown"},
	} {
		t.Run(file, func(t *testing.T) {
			t.Parallel()
			o := newOfficeOf040(t)
			o.tx(0, "approve @"+file+" --for @acme --key-file @bob --wait --outbox @new --once "+c.name, "final", c.id)
			o.tx(0, "approve @"+file+" --wait --outbox @outbox", "final", c.id)
			o.nameIs("acme", c.name, "outbox", `"status": "`+c.status+`"`, c.id)
			o.hasEuros(o.Worker.Address, c.euros)
		})
	}
}
