// Package request makes a whole run of payments one approval. It reads no flags and prints nothing.
//
// A [Request] is some approval files under one name. A person decides once, and the key signs each file. A
// [Tracker] opens a request against the chain, and the [Opened] request is described, approved and sent. No status is
// ever stored: it is derived from the tickets.
//
// # Why no row is paid twice
//
// Package payer pays each ticket once. But a row can be in different deals of two versions of a run, so:
//
//  1. All files have one sender, and the tickets of NAME#1, NAME#2 and so on, or of NAME for a single file. Several
//     files are all payments by the sender, so that nothing else hides among the rows (rules.go), or follow rule 5.
//  2. Nothing is sent until all unpaid files are complete.
//  3. A deal is sent only when all earlier tickets are final with this request's payments (send.go). That needs no
//     lock and no record: any number of processes may send a request, and continue after a crash.
//  4. Signatures are merged only as far as they are needed. A spare one would raise the fee that nodes demand.
//  5. A cancellation has a file for every ticket of its name, and of the request that it stops. It skips the tickets
//     that are used, and sends the others at once. It leaves the name's other tickets alone if one of them has paid.
//
// # Format
//
// A request of one file with the request's own name is written as that approval file. Any other is JSON:
//
//	{"version": 2, "name": "may", "files": [FILE, ...]}
//
// Each FILE is a nameless approval file of version 1. In version 2, their tickets are those of rule 1.
//
// A cancellation has version 4 and the same fields. Its files are transfers of the sender to itself, each with another
// ticket: first those of NAME, NAME#1 and the name's other aliases, and then those of a run's later deals. A reader finds
// each file's name by trying NAME, [settlement.Aliases] and the deals. Only the file of a spelling that an outbox has
// supplied cannot be found so, and carries its name as an approval file of version 3.
//
// Release 0.10.0 wrote a cancellation by name as two separate approval files, and that of a run in version 2. Each of
// those is a request that uses up only its own tickets.
//
// # Limits
//
//   - A run is not atomic. It can expire, be refused or be cancelled after some of its deals.
//   - The chain does not enforce rule 3. A program that holds two fully approved versions of a run can mix them.
package request
