// Package export is posnet export, which keeps the entries of a chain in PostgreSQL. docs/books.md describes it for users.
//
// The exporter runs in sessions. A session connects to the database, takes the lock of the schema, and reads from there
// where to continue. It then repeats two steps:
//
//  1. Export the entries up to the node's newest block. The next page is fetched while the previous one is stored.
//  2. If a check is due, compare one page of the chain's balances with the sums of the entries. The first check also
//     writes the opening balances.
//
// A failure ends the session, and the next one starts from what the database has. Recovery after a crash is therefore the
// normal start. A failure that needs a person ends the command.
package export
