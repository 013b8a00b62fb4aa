// Package database keeps the books of one chain in one schema of PostgreSQL. The files in layouts define the schema, and
// docs/books.md describes it for its readers.
//
// [Connect] opens a connection, [Books.TryLock] makes it the schema's only writer, and [Books.Load] or [Books.Create]
// prepares the schema. [Books.Append] then adds entries, and [Books.Record] the result of comparing a page of balances.
// [Books.Describe] adds the issuer and the decimals of an asset.
//
// Each write of rows is one transaction that also advances a cursor, on the condition that the cursor is still the one that was
// read. A crash leaves either all of a write or nothing. After any error, close the connection and begin again: a
// commit whose answer was lost may have succeeded.
package database
