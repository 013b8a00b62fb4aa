package main

const (
	goTicket     = "client/ticket.go"
	goTicketSign = "client/ticket_sign.go"
	goJudgement  = "node/settlement/ticket.go"
	goApprove    = "node/approval/approve.go"
)

// ticketGuards are the guards of tickets, deals and approvals.
var ticketGuards = []guard{
	{"a used ticket is compared with the order", "a corrected deal is refused under the same name", []removal{
		inCLI("payment/ticket_outcome.go", `case isMadeBy(by):`, `case true:`),
		inGo(goJudgement, `case SamePayments(want, by):`, `case true:`),
	}},
	{"a pruned ticket is not a refusal", "a ticket whose transaction is pruned is unknown", []removal{
		inCLI("payment/ticket_outcome.go", `unknown(fmt.Errorf("transaction %s has used`, `certain(fmt.Errorf("transaction %s has used`),
		inGo(goTicket, `case errors.Is(err, settlement.ErrNoHistory):`, `case errors.Is(err, ErrPaid):`),
	}},
	{"an accepted ticket is not refused", "a ticket that is refused after it was accepted is unknown", []removal{
		inGo(goTicket, ` || c.net.inFlight.get(c.ticket()) != 0`, ``),
	}},
	{"a pending ticket is awaited", "a ticket that another machine has pending is awaited", []removal{
		inGo(goTicketSign, `!c.isMadeBy(pending)`, `true`),
	}},
	{"a stored nonce gets no ticket", "a stored ordinary nonce does not become a ticket", []removal{
		inCLI("payment/route.go", ` && !s.hasOrdinaryNonce(r.tx.From)`, ``),
		inGo(goTicketSign, `return errOtherNonce`, `return nil`),
	}},
	{"a deal may contain the payment", "an ordinary nonce that a deal with the payment took is unknown", []removal{
		inGo(goSettlement, `o.PayAgain && `, ``),
	}},
	{"a deal's asset names are confirmed", "a deal with a wrong name of an asset is refused", []removal{
		inGo("client/order.go", `range o.assets`, `range o.assets[:0]`),
	}},
	{"void approvals are dropped", "the approval of a replaced key is dropped", []removal{
		inGo(goApprove, `f.DropVoid(agreement)`, ``),
	}},
	{"a file's approvals are verified", "an altered file is not approved", []removal{
		inGo("node/approval/file.go", `!keys.Verify(`, `false && !keys.Verify(`),
	}},
	{"a long exchange is not approved", "an exchange that is valid for days is not approved", []removal{
		inGo("node/approval/expiry.go", `2 * time.Hour`, `200 * time.Hour`),
	}},
}
