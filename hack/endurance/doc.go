// Package endurance tests that a chain of real processes keeps running and counts correctly while all its features are
// used at once.
//
// The chain is private. It has four validators, three of which prune; a follower; an outpost, which only the
// follower lists and which therefore hears no quorum; and a newcomer, which joins by snapshot and becomes a validator. One
// node after the other is killed or paused, and at times all validators are killed together.
//
// Meanwhile actors send every kind of transaction and decision. Some pay with the Go client, some wait and resend at a
// single node, and one sends only once. They conflict on purpose: a bank freezes a customer who is paying, the minimum
// fee rises above that of a waiting payment, and two payments compete for one ticket.
//
// The test checks:
//
//   - Progress. In one round, no node executes more than a few blocks and one batch of fetched ones. The chain grows
//     while a node is down, the node then catches up, and all pools are empty at the end.
//   - Outcomes. Each transaction is final exactly once, at the height that its sender was told. Otherwise the sender
//     was told an expected reason, and the chain does not have it. Another node may still hold a refused transaction,
//     so the sender cancels its ticket, as docs/client-rules.md advises. The chain has no transaction without a sender in the test.
//   - Reference. Package node/ledger/reference replays every block. The state root and all balances of every node, and the
//     entries that a reader has followed through the faults, must agree with it.
//   - Coverage. Each kind of transaction and decision has become final, each kind of conflict has occurred, and the
//     nodes have pruned.
//
// `make endurance` runs the test, and `make test-all` includes it. It is skipped with -short, and without POSNET.
//
//	POSNET                     the absolute path of the posnet program
//	POSNET_ENDURANCE_DURATION  the least time under faults (default 90s); a slow machine continues until all is covered
//	POSNET_ENDURANCE_SEED      selects the faults and the actors' choices, but not their timing (default 1)
package endurance
