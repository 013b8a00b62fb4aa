package guards

const (
	goBatches  = goNodes + "batches.go"
	goSharing  = "client/sharing.go"
	goNameView = "client/name_view.go"
)

// sharingGuards are the guards of the requests that concurrent calls share.
var sharingGuards = []guard{
	{"a shared read asks for records", "repeating paid names costs one submission and one read each", []removal{
		inGo(goSharing, `.TicketRecords(`, `.Tickets(`),
		inTypeScript("shared-reads.ts", `, records: "true"`, ``),
		inPython("shared_requests.py", `&records=true`, ``),
	}},
	{"a shared read must list the tickets", "paid names are found at a node that sends no records", []removal{
		inGo(goNameView, `ticket, err = node.LookUpTicket(ctx, o.want.From, number)`, `ticket = &api.Ticket{Ticket: number}`),
		inTypeScript("name-state.ts", `shown?.tickets.get(nonce) ?? `, `shown?.tickets.get(nonce) ?? (shown && { height: 0 }) ?? `),
		inPython("tickets.py", `if ticket in self.unused:`, `if True:`),
	}},
	{"all nodes are asked about shared records", "many lost payments are repeated although a stale node is first", []removal{
		inTypeScript("shared-reads.ts", `if (showsEarlier && `, `if (false && `),
		inPython("shared_requests.py", `shown.any_used() and `, `False and `),
	}},
	{"a busy group stays together", "a proxy's 429 slows a batch down", []removal{
		inGo(goSharing, `if !busy || `, `if !busy || true || `),
		inTypeScript("shared-requests.ts", `({ busy }) => busy`, `() => false`),
		inPython("shared_requests.py", `if repetition.passed() or `, `if True or `),
	}},
	{"a shared read names its account", "a shared read of another account is ignored", []removal{
		inGo(goBatches, ` || out.Account.Address != account`, ``),
		inTypeScript("shared-reads.ts", `readAccount(account, from)`, `readAccount(account, account.address)`),
		inPython("shared_requests.py", `parse_account(address, `, `parse_account(document["account"]["address"], `),
	}},
	{"a shared read needs version 3", "a shared read from before version 3 is ignored", []removal{
		inGo(goSharing, ` || batch.Account.Protocol < chain.Version3`, ``),
		inTypeScript("shared-reads.ts", ` || !hasTickets(reply.answer.account)`, ``),
		inPython("shared_requests.py", `protocol_of(shown.account) >= TICKETS_VERSION`, `True`),
	}},
	{"a lost batch may be accepted", "a refusal after the lost answer to a batch is unknown", []removal{
		inGo("client/poll.go", `if shared.MayBeAccepted {`, `if false {`),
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
		inTypeScript("shared-submissions.ts", `"bad_nonce" } : unanswered`, `"bad_nonce" } : undecided`),
		inPython("shared_requests.py", `Report(may_have_accepted=True)`, `Report(may_have_accepted=False)`),
	}},
	{"an outcome of a batch has the ID", "wrong IDs in a batch pay nothing", []removal{
		inGo(goBatches, ` || *o.Id != d.ID`, ``),
		inTypeScript("shared-submissions.ts", `outcome?.id === submissions[i]!.tx.id`, `true`),
		inPython("shared_requests.py", `tx_id != tx.id`, `False`),
	}},
	{"a final outcome of a batch has a height", "final without a height in a batch pays nothing", []removal{
		inGo(goBatches, ` && o.Height > 0`, ``),
		inTypeScript("shared-submissions.ts", `if (height > 0)`, `if (outcome?.status === "final")`),
		inPython("shared_requests.py", ` and height > 0`, ``),
	}},
	{"a node without batches has accepted none", "a refusal after a node has not known batches is a refusal", []removal{
		inGo(goBatches, ` && !lacksRoute(err)`, ``),
		inTypeScript("shared-requests.ts", ` && !isUnknownRequest(reply)`, ``),
		inPython("shared_requests.py", ` and not failure.is_unknown_request`, ``),
	}},
	{"a blocked batch is not repeated", "a proxy's 413 stops sharing", []removal{
		inGo(goSharing, `time.Since(*since) < sharingPause`, `false`),
		inTypeScript("shared-requests.ts", `Date.now() < this.#pausedUntil`, `false`),
		inPython("shared_requests.py", `if failure.bars_route:`, `if False:`),
	}},
}
