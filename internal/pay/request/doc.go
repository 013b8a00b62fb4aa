// Package request makes a whole run of payments one approval. It reads no flags and prints nothing.
//
// A [Request] is 1 to 100 approval files under one name. A person decides once, and the key signs each file. A
// [Tracker] opens a request against the chain, and the [Opened] request is described, approved and sent. No status is
// ever stored: it is derived from the tickets.
//
// # Why no row is paid twice
//
// Package payer pays each ticket once. But a row can be in different deals of two versions of a run, so:
//
//  1. All files have one sender, and the tickets of NAME#1, NAME#2 and so on, or of NAME for a single file. Several
//     files are all payments by the sender, or all cancellations, so that nothing else hides among the rows (rules.go).
//  2. Nothing is sent until all unpaid files are complete.
//  3. A deal is sent only when all earlier tickets are final with this request's payments (send.go). That needs no
//     lock and no record: any number of processes may send a request, and continue after a crash.
//  4. Signatures are merged only as far as they are needed. A spare one would raise the fee that nodes demand.
//  5. A cancellation has a file for every ticket of its request, so that rule 1 holds. It skips the tickets that are
//     used, and sends the others at once.
//
// # Limits
//
//   - A run is not atomic. It can expire, be refused or be cancelled after some of its deals.
//   - The chain does not enforce rule 3. A program that holds two fully approved versions of a run can mix them.
package request
