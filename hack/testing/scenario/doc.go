// Package scenario generates seeded sequences of what people and clusters do to a PoSNetwork. They scale it, change its
// stake or its pod template, delete pods and volume claims, stop or lose machines, and kill the operator. They also
// reset a pod whenever the status says Stable and FaultTolerant. Accidents happen only while the volumes of a quorum
// survive them.
//
// The random test in package controllers runs the operator on a cluster in memory, whose chain is the real ledger. It
// judges by that ledger:
//
//   - The surviving keys have a quorum in the current validator set and in every scheduled one.
//   - The status says Stable only when these sets have exactly the declared stake, and every staked pod votes.
//   - The operator stops no pod whose volume claim is being deleted.
//   - After the last step, the network becomes Stable or Stalled. It becomes Stable once a person has removed the causes.
//
// `make test` runs a sample, and `make test-all` runs 2,000 sequences. It also runs three short ones with real nodes
// (hack/e2e), without failures of machines. A failure prints the seed, the steps and each change of the status. To
// repeat it, or to try other seeds:
//
//	POSNET_OPERATOR_SEED=17 POSNET_OPERATOR_SEQUENCES=1 go test ./controllers -run TestRandomSequences -v
package scenario
