// Package database keeps the books of one chain in one schema of PostgreSQL. The files in layouts define the schema, and
// docs/export.md describes it for its readers.
//
// [Connect] opens a connection, and [Books.Load] or [Books.Create] prepares the schema. [Books.Append] then adds entries,
// and [Books.Record] the result of comparing a page of balances. [Books.Describe] adds the issuer and the decimals of an asset.
// After a recovery that has accepted a loss, [Books.Undo] takes the lost blocks out of the books.
//
// A pooler may give each transaction another connection to the server, so a transaction depends on no earlier one. It
// makes its own settings, takes the lock of the schema, and fails unless the books still have the [Version] that this
// connection has last seen. That stops a second exporter, and one whose books were restored or have lost commits.
// Behind a pooler, an exporter writes export_state as a heartbeat, and another one takes over when that stops. A table
// of leases would need a new layout, and a second connection with an open transaction would occupy the pool.
//
// Each write of rows is one transaction that also advances a cursor. A crash leaves either all of a write or nothing.
// After any error, close the connection and begin again: a commit whose answer was lost may have succeeded.
package database
