// Package payer is the payment engine. It takes an [Order], makes it happen at most once, and returns a [Result].
// It reads no flags and prints nothing. An [Engine] does not change after [Connect], so it can run many orders at once.
//
// # Terms
//
//   - A name is the idempotency key of a payment: a retry with the same name continues it instead of paying again.
//   - A ticket is a nonce that is derived from a name. An ordinary nonce is the account's next sequence number.
//   - The field is the part of a transaction that tells the chain its name: see [chain.Name]. A transaction with a ticket
//     and without the field is nameless. Releases up to 0.11.0 signed only those.
//   - A deal is one transaction with several payments. A run, or payroll, pays a list of rows as the deals NAME#1, NAME#2, ...
//   - An approval file holds a transaction while it collects signatures (approvals). A [Proposal] is such a file in use.
//   - The outbox is the directory in which signed transactions are stored before they are sent. A journal is one call's
//     access to it.
//   - A loss is a range of final blocks that a recovery of the chain has undone.
//   - A label is a name or the ID of a transaction, as a user refers to a payment.
//   - The outbox stores a payment with an ordinary nonce as an entry, and a payment with a ticket as a record.
//   - A name is taken if one of its transactions is final, or may become final without another approval.
//   - An error carries an outcome if it says whether the payment may have happened: [AsRefused], [AsFailed] and
//     [AsUnknown] attach one. To classify an error is to attach the right one if it has none.
//
// docs/concepts.md#glossary has the other terms of the project.
//
// # Why nothing is paid twice
//
// The chain executes at most one transaction for each nonce of an account. Sending the same bytes again, raising a fee
// and cancelling all keep the nonce, so they cannot pay twice. What remains is to ensure that a name never has two
// nonces that can both pay. There are two kinds of nonce.
//
// A ticket is derived from the name (ticket*.go, proposal*.go). Every transaction of that name and account has the same
// one, on any machine, so signing again is always safe. With the field, the chain also keeps a record of what the name
// has paid. That record excludes a single payment and a run of one name, and two versions of a run. It decides before the
// outbox, and needs no block. The chain also refuses an invoice that another name has paid: see [InvoicePaidError].
//
// An ordinary nonce is the account's next number (nonce*.go). It is for orders without a name, and for notarisations,
// whose names are reusable. Only the outbox ties it to a name:
//
//  1. A transaction is durable in the outbox before it is sent. The name is looked up again under the lock that covers
//     this write, so only one of several calls stores a transaction (newPayment.storeAndSend).
//  2. A call that finds the name continues the stored transaction, and signs no other nonce (newPayment.findExisting).
//  3. The name becomes free only if that transaction cannot become final: [settlement.State.After] finds that it has
//     expired or that another payment has used its nonce, or no node has ever accepted it (tracked.retryRefused).
//     A name that is paid or cancelled stays in the outbox (tracked.advance).
//
// Any other new name gets its ticket, or is refused. An outbox of a release up to 0.10.0 can have such a name with an
// ordinary nonce, which is then followed to its end (name_entry.go). name_rules.go has the checks that keep a name from
// getting a second nonce. Those that read the outbox are repeated under the lock that covers each write, because
// another call may have stored the name meanwhile.
//
// # One call
//
// A call with a ticket goes through the same steps, whether it pays, approves, cancels or resumes:
//
//  1. Its claim says which records decide: that of its own ticket, and at most one other (claim.go).
//  2. call.open reads the outbox and those records into a [NameStatus]. [NameStatus.State] says what has become of the
//     name, and ticket.used returns the record that has ended the call's transaction, which ticket.reportUsed reports.
//  3. Otherwise it continues a stored or pending transaction, or signs one, stores it, and sends it (ticket_send.go).
//     Its phase says whether an error is a refusal (ticket.go).
//
// The later deals of a run follow the first, and a [Batch] sends them together.
//
// # What began without the field
//
// No new name is nameless, but what began so ends so: see beganNameless and [Engine.IsNamelessRun]. The chain does not know
// that a nameless NAME and NAME#1 exclude each other, which is why each is the other's second ticket. A later nameless deal
// is sent only after the one before it is final (packages payroll and request), so checking the first is enough. A
// nameless cancellation uses up both tickets (cancel_nameless.go).
//
// # Outcomes
//
// A caller must not be misled into paying again. An error without a proven outcome is [Unknown] if any
// transaction of the payment may have been accepted, in this call or an earlier one (classify.go, ticket.classify).
//
// # Losses
//
// A recovery can undo final blocks, so no stored outcome is reported without asking the chain: call.checkEntry does
// that for an ordinary nonce, and [NameStatus.State] for a ticket. Each outcome is stored with the list of losses that
// were known at the time. [Engine.FindLost] checks the payments that a loss outside their list may have undone
// (lost*.go). [Engine.RepeatLost] keeps each nonce and ticket, so it cannot pay twice. A name whose cancellation is
// lost is refused until it is cancelled again.
//
// # Limits
//
//   - An order without a name is a new payment each time.
//   - A name with an ordinary nonce is protected only among the calls that share its outbox.
//   - A ticket belongs to one account. Only the outbox keeps a key from paying a name with and without --for.
//   - A nameless NAME and a nameless NAME#1 both pay if neither call sees the other's transaction.
//   - A name is found only by its exact spelling. A new one cannot have white space around it.
//   - [Result.ReleaseName] frees a name on purpose.
package payer
