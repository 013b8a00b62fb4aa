package main

const lostTests = "internal/pay/payer Lost|Loss|Expir|Archive"

// lostPayments is the part of the table for what 'posnet tx lost' lists and pays again.
var lostPayments = judgedBy(lostTests, breaks("Losses are named",
	Bug{"lost-repeats-what-had-expired", "internal/pay/payer Engine.FindLost", `a.expiredBeforeLosses(b...)`, no,
		"A payment that had expired before the loss is signed again: an invoice that was settled since is paid twice."},
	Bug{"lost-expiry-hides-all", "internal/pay/payer Engine.ExpiredBefore", `!a.After(b)`, yes,
		"Every payment whose block was not seen counts as expired before the loss: the payee is never paid."},
	Bug{"lost-last-height-is-expired", "internal/pay/payer Engine.ExpiredBefore", `a < b.FirstHeight`, `a <= b.FirstHeight`,
		"A payment that was valid until the first lost height is not listed, although that block may have had it."},
	Bug{"lost-repeats-unproven", "internal/pay/payer call.checkLost", `client.Expired(a...)`, no,
		"An expired payment is signed again although nothing shows that it was valid during a loss."},
	Bug{"lost-old-loss-is-new", "internal/pay/payer call.whyUnproven", `a.RecoveredBefore(b...)`, no,
		"A payment that an old release has sent after a loss counts as lost in it, and is signed again."},
	Bug{"lost-repeats-renamed", "internal/pay/payer movedSearch.paidWithoutNote", `a.storedWithoutNote(b...)`, `it[:0]`,
		"A lost payment that an old release has made again under another name is paid twice."},
	Bug{"lost-repeats-moved", "internal/pay/payer movedSearch.check", `a.Status == LostUnsigned`, no,
		"An archived payment that was made again with another nonce is signed again, and paid twice."},
	Bug{"lost-equal-payments-are-one", "internal/pay/payer movedSearch.check", `!a.wasLostToo(b...)`, yes,
		"Of two equal lost payments, only one is repeated after an interruption."},
	Bug{"lost-repeats-cancelled", "internal/pay/payer mergeSlot", `!slices.ContainsFunc(a...)`, yes,
		"The archived version of a cancelled payment is sent in place of its cancellation."},
	Bug{"lost-repeats-any-status", "internal/pay/payer call.prepareLost", `!a.IsRepeatable()`, no,
		"A payment that the list holds back is sent all the same."},
	Bug{"lost-signs-foreign", "internal/pay/payer Lost.checkSigner", `!slices.Contains(a...)`, no,
		"The key signs what it has never signed: anyone who can write to the archive can pay themselves."},
	Bug{"lost-ignores-lost-asset", "internal/pay/payer call.statusOfUnused", `assetsOf(a)`, `it[:0]`,
		"A payment in a lost asset is repeated, and may move another asset that has its number now."},
	Bug{"lost-cancellation-comes-last", "internal/pay/payer sortLost", `cmp.Compare(rank(a), rank(b))`, `0 * it`,
		"Payments are repeated before cancellations and freezes, which leaves time to send what those had stopped."},
))
