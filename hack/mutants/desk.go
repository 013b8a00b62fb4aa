package main

const deskTests = "internal/desk ACrashAtAnyStep|ARepeatedCall|Reject|CompleteCancellation|OneVersion|Lost"

// desks is the part of the table for the approval desk.
var desks = judgedBy(deskTests, breaks("Decisions at a desk hold",
	Bug{"desk-acknowledges-before-sync", "internal/desk/store Store.write", `return a.Sync(b)`, `return nil`,
		"An approval or a rejection is acknowledged before its name is durable: a power loss undoes it."},
	Bug{"desk-repeats-without-sync", "internal/desk Desk.keep", `a.Sync(b)`, `error(nil)`,
		"A repeated call relies on a file that an interrupted one has not synced: a power loss undoes both."},
	Bug{"desk-sends-rejected", "internal/desk watcher.advance", `a.Rejected == nil`, yes,
		"A rejected request is sent if its last approval was stored at the same time."},
	Bug{"desk-rejects-too-late", "internal/desk Desk.RejectFor", `a.IsSendable()`, no,
		"A rejection is acknowledged although the last approval came first: the payment is made, and proposed again."},
	Bug{"desk-sends-against-cancellation", "internal/desk watcher.isCancelling", `a.IsSendable()`, no,
		"A request is sent although its cancellation has all approvals."},
	Bug{"desk-repeats-unasked", "internal/desk watcher.advance", `a.isLost()`, no,
		"A lost payment is sent again although no person has asked."},
	Bug{"desk-admits-two-versions", "internal/desk Desk.admit", `a.checkOnlyVersion(b...)`, anyError,
		"Two versions of one name wait together: approvers sign both, and either may be paid."},
))
