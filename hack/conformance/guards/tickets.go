package guards

const (
	goCall      = "client/call.go"
	goVerdict   = "client/verdict.go"
	goOutbox    = "client/outbox.go"
	goJudgement = "node/settlement/ticket.go"
	goApprove   = "node/approval/approve.go"
)

// ticketGuards are the guards of tickets, deals and approvals.
var ticketGuards = []guard{
	{"a nameless record is compared with the order", "a nameless deal is recognised by its payments in any order", []removal{
		inCLI("internal/pay/payer/ticket_report.go", `JudgeUse(used, isFulfilledBy,`, `JudgeUse(used, func(*chain.Tx) bool { return true },`),
		inGo(goJudgement, `case isMadeBy(by):`, `case true:`),
		inTypeScript("name-verdict.ts", `body !== undefined && samePayments(want, body)`, `body !== undefined`),
		inPython("verdicts.py", ` and same_payments(record.tx, order.want)`, ``),
	}},
	{"a pruned ticket is not a refusal", "a nameless payment that is pruned is unknown", []removal{
		inCLI("internal/pay/payer/ticket_report.go", `AsUnknown(fmt.Errorf("transaction %s has used`,
			`AsRefused(fmt.Errorf("transaction %s has used`),
		inGo(goVerdict, "ErrNoHistory):\n\t\treturn nil, unknown(err)", "ErrNoHistory):\n\t\treturn nil, err"),
		inTypeScript("name-verdict.ts", `if (status === "unknown") return notShown(name, record);`, ``),
		inPython("verdicts.py", `if own and own.is_unreadable:`, `if False:`),
	}},
	{"an accepted ticket is not refused", "a ticket that is refused after it was accepted is unknown", []removal{
		inGo(goCall, `case len(open) > 0:`, `case false:`),
		inTypeScript("ticket-call.ts", `if (mayBeFinal) throw this.#unknown(cause);`, ``),
		inPython("ticket_call.py", `if accepted or records.first_deal.pending`, `if records.first_deal.pending`),
	}},
	{"the name is read after a failure of the signer", "a signer that fails does not hide what has become of a name", []removal{
		inGo(goCall, "txUnsignable, err\n\t\treturn c.read, nil", "txUnsignable, err\n\t\treturn nil, err"),
		inTypeScript("ticket-call.ts", `this.#phase = { is: "unsignable", error };`, `throw error;`),
		inPython("ticket_call.py", "UNSIGNED, error\n            return Step.READ",
			"UNSIGNED, error\n            raise Refused(str(error))"),
	}},
	{"the name is read after a refusal", "a refusal does not hide what has become of a name", []removal{
		inGo(goCall, "default:\n\t\tc.state, c.cause = txRefused, err", "default:\n\t\treturn nil, err"),
		inTypeScript("ticket-call.ts", `this.#phase = { is: "refused", tx, error: result.error, lossMark };`, `throw result.error;`),
		inPython("ticket_call.py", `self._attempt, self._error = Attempt.REFUSED, error`, `raise`),
	}},
	{"a lookup counts what was sent", "a name is pending after an unknown outcome", []removal{
		inCLI("internal/pay/payer/name.go", `case liveTransaction(s.record, s.sender) != nil:`, `case false:`),
		inGo("client/lookup.go", `slices.Concat(v.open, v.sending)`, `v.sending`),
		inTypeScript("lookup.ts", `slot.pending ?? sent`, `slot.pending`),
		inPython("lookups.py", ` or (sent[-1] if sent else None)`, ``),
	}},
	{"the other ticket does not end a nameless payment", "a stored nameless payment is unknown after its other ticket is used", []removal{
		inCLI("internal/pay/payer/ticket.go", `|| len(own.Tx.Name) > 0 ||`, `|| true ||`),
		inGo(goVerdict, `(v.open, escapes)`, `(v.open[:0], escapes)`),
		inTypeScript("name-verdict.ts", `open.some((tx) => !tx.name)`, `false`),
		inPython("ticket_call.py", `any(not tx.name for tx in open_ones)`, `False`),
	}},
	{"a lookup counts what is being sent", "a name is pending while its payment is being sent", []removal{
		inGo("client/lookup.go", `slices.Concat(v.open, v.sending)`, `v.open`),
		inTypeScript("in-flight.ts", `this.#entries(tx).map(({ body }) => body)`, `this.accepted(tx)`),
		inPython("lookups.py", `for known in in_flight.known(each) for tx in known`, `for tx in in_flight.known(each).accepted`),
	}},
	{"a pending ticket is awaited", "a ticket that another machine has pending is awaited", []removal{
		inGo(goCall, `if c.isMadeBy(c.pending()) {`, `if false {`),
		inTypeScript("ticket-call.ts", `if (isAwaited) return "wait";`, ``),
		inPython("ticket_call.py", `if is_pending and not can_send:`, `if False:`),
	}},
	{"a stored nonce gets no ticket", "a stored ordinary nonce does not become a ticket", []removal{
		inCLI("internal/pay/payer/name_entry.go", `return result, !p.lostNonce()`, `return result, false`),
		inGo(goOutbox, `return c.followNonce(ctx, entry)`, `return c.decide, nil`),
		inTypeScript("stored-nonce.ts", `return followNonce(found, name);`, `return undefined;`),
		inPython("ticket_call.py", `receipt := self._stored_nonce().follow():`, `receipt := None:`),
	}},
	{"a cancellation does not end a stored nonce", "a cancellation by another machine does not end a stored ordinary nonce", []removal{
		inCLI("internal/pay/payer/name_entry.go", "found.state == NamePaid:\n\t\treturn false, err",
			"found.state == NamePaid:\n\t\treturn true, err"),
		inGo(goOutbox, `return record.Content != "" || `, `return true || `),
		inTypeScript("stored-nonce.ts", `own.usedBy && pays(own.usedBy, want)`, `own.usedBy`),
		inPython("ticket_call.py", `NUMBERED and not is_paid:`, `NUMBERED and not record:`),
	}},
	{"a deal may contain the payment", "an ordinary nonce that a deal with the payment took is unknown", []removal{
		inGo(goSettlement, `o.PayAgain && `, ``),
		inTypeScript("outcome.ts", `inDeal && !hasOtherName`, `false`),
		inPython("nonces.py", ` and not in_deal`, ``),
	}},
	{"a deal's asset names are confirmed", "a deal with a wrong name of an asset is refused", []removal{
		inGo("client/order.go", `range o.assets`, `range o.assets[:0]`),
		inTypeScript("order.ts", `[...assets]`, `[]`),
		inPython("ticket_call.py", `in self.order.assets`, `in ()`),
	}},
	{"void approvals are dropped", "the approval of a replaced key is dropped", []removal{
		inGo(goApprove, `f.DropVoid(agreement)`, ``),
		inTypeScript("approvals.ts", `counts(agreement, approval)`, `true`),
		inPython("approvals.py", ` if counts(agreement, approval.account, approval.key)`, ``),
	}},
	{"a file's approvals are verified", "an altered file is not approved", []removal{
		inGo("node/approval/file.go", `!keys.Verify(`, `false && !keys.Verify(`),
		inTypeScript("approval-file.ts", `checkApproval(genesisHash, this.id, approval);`, ``),
		inPython("approval_file.py", `not approves(approval, self.tx, self.genesis_hash)`, `False`),
	}},
	{"a long exchange is not approved", "an exchange that is valid for days is not approved", []removal{
		inGo("node/approval/expiry.go", `2 * time.Hour`, `200 * time.Hour`),
		inTypeScript("approvals.ts", `2 * hour`, `200 * hour`),
		inPython("approvals.py", `2 * _HOUR`, `200 * _HOUR`),
	}},
}
