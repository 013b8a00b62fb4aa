// Package recovery lets a chain continue that has lost its quorum. It computes, and has no state of its own. Section 19
// of docs/protocol.md is the specification.
//
//	what a node knows about the end of its chain     report.go
//	a new record, from the reports of nodes          plan.go, survey.go
//	the records that owners adopt, and their file    list.go, file.go
//	what they change for anyone who verifies blocks  blocks.go
//	whether the newest record is safe to vote under  fit.go
//
// A nil *[List] is that of a chain without recoveries, and all its methods work.
package recovery
