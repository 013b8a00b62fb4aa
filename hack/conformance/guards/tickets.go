package guards

const (
	goTicket     = "client/ticket.go"
	goTicketSign = "client/ticket_sign.go"
	goJudgement  = "node/settlement/ticket.go"
	goApprove    = "node/approval/approve.go"
)

// ticketGuards are the guards of tickets, deals and approvals.
var ticketGuards = []guard{
	{"a used ticket is compared with the order", "a corrected deal is refused under the same name", []removal{
		inCLI("internal/pay/payer/ticket_report.go", `JudgeUse(used, isFulfilledBy,`, `JudgeUse(used, func(*chain.Tx) bool { return true },`),
		inGo(goJudgement, `case isMadeBy(by):`, `case true:`),
		inTypeScript("ticket-call.ts", `samePayments(want, body)`, `true`),
		inPython("ticket_call.py", `same_payments(self.order.want, by)`, `True`),
	}},
	{"a pruned ticket is not a refusal", "a ticket whose transaction is pruned is unknown", []removal{
		inCLI("internal/pay/payer/ticket_report.go", `AsUnknown(fmt.Errorf("transaction %s has used`, `AsRefused(fmt.Errorf("transaction %s has used`),
		inGo(goTicket, "ErrNoHistory):\n\t\treturn nil, unknown(err)", "ErrNoHistory):\n\t\treturn nil, err"),
		inTypeScript("ticket-call.ts", `if (!body) throw this.#unknown(`, `if (!body) throw new Error(`),
		inPython("ticket_call.py", `raise self._unknown(f"{fact}`, `raise Refused(f"{fact}`),
	}},
	{"an accepted ticket is not refused", "a ticket that is refused after it was accepted is unknown", []removal{
		inGo(goTicket, ` || c.net.inFlight.get(c.ticket()) != 0`, ``),
		inTypeScript("ticket-call.ts", `mayHappen ? this.#unknown(cause) : cause`, `cause`),
		inPython("ticket_call.py", `self._held_may_happen() or self.in_flight.has(self.order.want)`, `False`),
	}},
	{"a lookup counts what was sent", "a name is pending after an unknown outcome", []removal{
		inCLI("internal/pay/payer/name.go", `case liveTransaction(s.record, s.sender) != nil:`, `case false:`),
		inGo("client/in_flight.go", `all = append(all, tx)`, `_ = tx`),
		inTypeScript("in-flight.ts", `[this.#sending, this.#left].flatMap(`, `[this.#sending].flatMap(`),
		inPython("lookups.py", `"pending" if open_id else "unused"`, `"unused"`),
	}},
	{"a cancelled alias hides nothing", "a name is pending after an unknown outcome although its alias is cancelled", []removal{
		inCLI("internal/pay/payer/name_lookup.go", `s.ticketState() == NamePending`, `false`),
	}},
	{"a lookup counts what is being sent", "a name is pending while its payment is being sent", []removal{
		inGo("client/in_flight.go", `slices.Clone(f.sending[t])`, `[]*chain.Tx{}`),
		inTypeScript("in-flight.ts", `[this.#sending, this.#left].flatMap(`, `[this.#left].flatMap(`),
		inPython("in_flight.py", `self._sending[call] = tx`, `pass`),
	}},
	{"a pending ticket is awaited", "a ticket that another machine has pending is awaited", []removal{
		inGo(goTicketSign, `!c.isMadeBy(pending)`, `true`),
		inTypeScript("ticket-call.ts", ` && !isPending`, ``),
		inPython("ticket_call.py", `refusal and not is_pending`, `refusal`),
	}},
	{"a stored nonce gets no ticket", "a stored ordinary nonce does not become a ticket", []removal{
		inCLI("internal/pay/payer/name_entry.go", `return result, !p.lostNonce()`, `return result, false`),
		inGo(goTicketSign, "c.withNonce = &stored{raw: raw, tx: tx}\n\t\treturn errOtherNonce", "c.failed = raw\n\t\treturn nil"),
		inTypeScript("stored-nonce.ts", `const deadline = Date.now() + timeout;`, `if (timeout) return undefined;
const deadline = Date.now() + timeout;`),
		inPython("payer.py", `if receipt := StoredNonce(`, `if receipt := None and StoredNonce(`),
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
