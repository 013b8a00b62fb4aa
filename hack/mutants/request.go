package main

const requestTests = "internal/pay/request CanHide|NothingIsSent|NotBegun|ExpiresMidway|ASinglePayment|ExactlyTheDeals|ACopyMust"

// requests is the part of the table for the rules in the package comment of internal/pay/request.
var requests = judgedBy(requestTests, breaks("A run pays each row once",
	Bug{"request-with-any-ticket", "internal/pay/request Request.checkFile", `!settlement.IsTicketOf(a...)`, no,
		"A deal need not have the ticket of the request's name: a run that is paid already is paid again."},
	Bug{"request-hides-other-transactions", "internal/pay/request Request.checkFile", `!payer.OnlySenderPays(a)`, no,
		"A run may hold any transaction: whoever approves its rows also signs a change of keys."},
	Bug{"request-sent-incomplete", "internal/pay/request State.statusOfRun", `len(a.Missing) > 0`, no,
		"A run begins while later deals lack approvals: it stays partly paid."},
	Bug{"request-mixes-versions", "internal/pay/request State.statusOfRun", `a.b(Replaced, c...)`, `a.b(c)`,
		"A run begins although another version has paid a later deal: a row that is in both is paid twice."},
	Bug{"request-ignores-its-name", "internal/pay/request reader.readDeal", `payer.TicketsOf(a)`, `it[:1]`,
		"The record of a run's name is not read: a run whose name is used counts as open."},
	Bug{"request-hides-deals", "internal/pay/request Request.checkRun", `a.Content != content`, no,
		"The content of a run is not checked: its approvers sign deals of a version that they have not seen."},
	Bug{"request-partly-paid-is-refused", "internal/pay/request", `a.PaidRows > 0`, no,
		"A run that stops midway reports that nothing was paid: a script pays all rows under another name."},
))
