// Package exporter is the engine of 'posnet export', which keeps the entries of a chain in PostgreSQL. docs/export.md
// describes it for users.
//
// The exporter runs in sessions. A session connects to the database, waits until no other exporter works on the schema,
// and reads from there where to continue. It then repeats four steps:
//
//  1. Confirm that the books are still as it has left them.
//  2. If the node lists a new loss, take the entries of the lost blocks out of the books, and set the cursor back.
//  3. Export the entries up to the node's newest block. The next page is fetched while the previous one is stored.
//     If the node was current before that, record the moment, so that periods before it can be closed.
//  4. If a check is due, compare one page of the chain's balances with the sums of the entries. The first check also
//     writes the opening balances. A check is due every day, and whenever a session finds books that this process did not write last.
//
// A failure ends the session, and the next one starts from what the database has. Recovery after a crash, a fail-over or
// a restore is therefore the normal start. A failure that needs a person ends [Run], unless a restore may be its cause.
package exporter
