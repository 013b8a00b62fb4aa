// Package request makes a whole run of payments one approval. It reads no flags and prints nothing.
//
// A [Request] is some approval files under one name. A person decides once, and the key signs each file. A
// [Tracker] opens a request against the chain, and the [Opened] request is described, approved and sent. No status is
// ever stored: it is derived from the tickets.
//
// Without requests, a person who approves 1,000 rows would have to come back for each of ten deals. The cost is that
// later deals are signed before earlier ones are final. A request always begins at NAME#1, so a continued run has its
// paid deals too. Their final transactions stay recognisable after their blocks are pruned.
//
// # Why no row is paid twice
//
// Package payer pays each ticket once. But a row can be in different deals of two versions of a run, so:
//
//  1. All files have one sender, and the tickets of NAME#1, NAME#2 and so on, or of NAME for a single file. Several
//     files are all payments by the sender, so that nothing else hides among the rows (rules.go), or follow rule 6.
//  2. Either no file has the field name, or all have it with the content of exactly this request. The chain then refuses
//     every deal once another version has paid one.
//  3. Nothing is sent until all unpaid files are complete.
//  4. The first deal is final before the others are sent (send.go). With the field, they then go together, so a stop can
//     leave any of them unpaid. Without it, each waits until all earlier ones are final with this request's payments.
//     That needs no lock and no record: any number of processes may send a request, and continue after a crash.
//  5. Signatures are merged only as far as they are needed. A spare one would raise the fee that nodes demand.
//  6. A cancellation is one file with the field. On protocol version 3, and for a nameless run that has begun, it has a
//     nameless file for NAME, NAME#1 and each deal. It skips the tickets that are used, and sends the others at once.
//
// # Format
//
// A request of one file with the request's own name is written as that approval file. Any other is JSON:
//
//	{"version": 2, "name": "may", "files": [FILE, ...]}
//
// Each FILE is an approval file of version 1, which has no name of its own. In version 2, their tickets are those of rule 1.
//
// A nameless cancellation has version 4 and the same fields. Each of its files has another ticket: first those of NAME and
// NAME#1, and then those of a run's later deals. A reader finds each file's name by trying those. Release 0.11.0 also
// cancelled other spellings of the name, whose files may carry their names as approval files of version 3.
//
// Release 0.10.0 wrote a cancellation by name as two separate approval files, and that of a run in version 2. Each of
// those is a request that uses up only its own tickets.
//
// # Limits
//
//   - A run is not atomic. It can expire, be refused or be cancelled after some of its deals.
//   - The chain does not enforce rule 4. A program that holds two fully approved versions of a nameless run can mix them.
package request
