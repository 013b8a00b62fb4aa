package main

const (
	goBatches      = goNodes + "batches.go"
	goSharing      = "client/sharing.go"
	goTicketShared = "client/ticket_shared.go"
)

// sharingGuards are the guards of the requests that concurrent calls share.
var sharingGuards = []guard{
	{"a shared read has the aliases", "one payment among many was paid under an alias", []removal{
		inGo(goTicketShared, `range settlement.Aliases(c.name)`, `range settlement.Aliases(c.name)[:0]`),
		inTypeScript("order.ts", `, ...aliases.map((alias) => ticketFor(genesisHash, alias))`, ``),
		inPython("ticket_call.py", `for alias in self.aliases)]`, `for alias in ())]`),
	}},
	{"a shared read must list the tickets", "one payment among many was paid earlier", []removal{
		inGo(goSharing, `return !unused[ticket]`, `return false`),
		inTypeScript("shared-reads.ts", `unused.has(ticket)`, `true`),
		inPython("shared_requests.py", `unused.issuperset(tickets)`, `True`),
	}},
	{"a shared read names its account", "a shared read of another account is ignored", []removal{
		inGo(goBatches, ` || out.Account.Address != account`, ``),
		inTypeScript("shared-reads.ts", `readAccount(account, address)`, `readAccount(account, account.address)`),
		inPython("shared_requests.py", `parse_account(address, `, `parse_account(document["account"]["address"], `),
	}},
	{"a shared read needs version 3", "a shared read from before version 3 is ignored", []removal{
		inGo(goTicketShared, ` || account.Protocol < chain.Version3`, ``),
		inTypeScript("shared-reads.ts", ` || !hasTickets(reply.answer.account)`, ``),
		inPython("shared_requests.py", `has_tickets(account) and `, ``),
	}},
	{"a lost batch may be accepted", "a refusal after the lost answer to a batch is unknown", []removal{
		inGo(goTicketShared, `if shared.MayBeAccepted {`, `if false {`),
		inTypeScript("delivery.ts", `this.mayBeAccepted ||= submitted.mayHaveAccepted;`, ``),
		inPython("delivery.py", `self.may_have_accepted |= report.may_have_accepted`, `pass`),
	}},
	{"a refusal in a batch speaks for one node", "a batch that one node loses and the next refuses is unknown", []removal{
		inGo(goBatches, ` && onlyRequest`, ``),
		inTypeScript("shared-requests.ts", `{ reply, mayHaveAccepted }`, `{ reply, mayHaveAccepted: false }`),
		inPython("shared_requests.py", `may_have_accepted=in_doubt`, `may_have_accepted=False`),
	}},
	{"only a refusal in a batch is a proof", "a refusal after an unknown status in a batch is unknown", []removal{
		inGo(goBatches, `o.Status == api.OutcomeRefused && `, ``),
		inTypeScript("shared-submissions.ts", `undecided : unanswered`, `undecided : undecided`),
		inPython("shared_requests.py", `Report(may_have_accepted=True)`, `Report(may_have_accepted=False)`),
	}},
	{"an outcome of a batch has the ID", "wrong IDs in a batch pay nothing", []removal{
		inGo(goBatches, ` || *o.Id != d.ID`, ``),
		inTypeScript("shared-submissions.ts", `outcome?.id === submissions[i]!.id`, `true`),
		inPython("shared_requests.py", `tx_id != tx.id`, `False`),
	}},
	{"a final outcome of a batch has a height", "final without a height in a batch pays nothing", []removal{
		inGo(goBatches, ` && o.Height > 0`, ``),
		inTypeScript("shared-submissions.ts", `if (height > 0)`, `if (outcome?.status === "final")`),
		inPython("shared_requests.py", ` and height > 0`, ``),
	}},
	{"a node without batches has accepted none", "a refusal after a node has not known batches is a refusal", []removal{
		inGo(goBatches, ` && !lacksRoute(err)`, ``),
		inTypeScript("shared-requests.ts", ` && !isOfReleasedNode(reply)`, ``),
		inPython("shared_requests.py", ` and not failure.is_unknown_request`, ``),
	}},
	{"a blocked batch is not repeated", "a proxy's 413 stops sharing", []removal{
		inGo(goSharing, `time.Since(*since) < sharingPause`, `false`),
		inTypeScript("shared-requests.ts", `Date.now() < this.#pausedUntil`, `false`),
		inPython("shared_requests.py", `if failure.bars_route:`, `if False:`),
	}},
}
