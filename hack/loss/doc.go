// Package loss tests with real processes that everyone learns exactly what an accepted loss has undone.
//
// The command line, the three libraries and a desk make payments and cancellations, which an export and two webhooks
// read. The oracle records every "final" that one of them reports. Then the only validator is lost, and a new one
// continues from an earlier block, as docs/recovery.md describes. A follower returns with the lost blocks, and every
// program has it as its first node. One webhook has lost its cursor too.
//
// The oracle reads the encoded blocks of the validator, and shares no code with the programs that store answers. It requires:
//
//   - Nothing is called paid or cancelled while the chain lacks it.
//   - Each program names what it has reported and the chain has lost, and nothing else.
//   - After the payers have repeated what is lost, each payment is on the chain once, and no cancelled one is.
//   - The books and the receivers then equal the chain, and no receiver has ever held a payment twice.
//   - A payment that had expired before the loss is neither called lost nor repeated.
//   - 'posnet tx resume' finishes a cancellation that was killed.
//   - When the old validator returns, a new payment becomes final on the recovered chain.
//
// `make loss-test` runs the test, and `make test-all` includes it. It is skipped with -short, without POSNET, and without
// PostgreSQL.
//
//	POSNET            the absolute path of the program under test
//	POSNET_LOSS_SEED  selects the order of the payments, the last kept block and the number of empty ones (default 1)
//
// The libraries are called through the drivers of hack/conformance, which POSNET_CONFORMANCE_GO, _TYPESCRIPT and _PYTHON
// name. One whose variable is empty is left out.
package loss
