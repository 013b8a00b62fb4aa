// Package desk is the service of 'posnet desk', where a company's requests wait for approvals. It has no key, and no
// payment rule of its own: package request decides what is valid, and sends. docs/desk.md describes it for users.
//
// The JSON routes of package server and the pages of package web call the same methods of [Desk]. Those that change
// something return only when the change is durable in package store. [Desk.Run] sends what is complete, and writes
// the record of what has ended (record.go, and package history).
//
// The status of an [Entry] is always read from the chain. Any number of desks may therefore share a directory, without a
// lock, and ask any node.
//
// # Losses
//
// Each request is stored with the losses that the chain had. When those change, it is unchecked. [Desk.Run] then compares
// it with the chain, and stores whether it is lost (lost.go). A lost request is listed and kept, and is sent only after
// a person has asked (resend.go). Nodes that lack a loss which the desk has seen count as not answering (losses.go).
// Of the retired requests (retire.go), it compares only those that used a ticket in the lost blocks.
//
// # Limits
//
//   - Two desks with one directory can each admit a version of a name at the same instant, or the last request that a
//     token may have. Package request still pays no row twice.
//   - A rejection binds only this desk. A copy of the request can be completed and sent elsewhere.
package desk
