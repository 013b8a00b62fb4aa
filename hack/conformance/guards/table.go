package guards

const (
	goStored     = "client/stored_nonce.go"
	goSettlement = "node/settlement/settlement.go"
	goNodes      = "node/httpapi/client/"
)

var table = []guard{
	// Names and the outbox.
	{"a name is not empty", "an empty name is refused", []removal{
		inCLI("cmd/posnet/internal/txcmd/declare.go", `strings.TrimSpace(name) == ""`, `strings.TrimSpace(name) == "-"`),
		inGo("client/order.go", `strings.TrimSpace(name) == ""`, `false`),
		inTypeScript("payment.ts", `name.trim() === ""`, `false`),
		inPython("name_values.py", `not plain_text(name).strip()`, `False`),
	}},
	{"a name belongs to one payment", "a stored ordinary nonce belongs to one payment", []removal{
		inCLI("internal/pay/payer/match.go", ` && old.Amount == tx.Amount`, ``),
		inGo(goStored, `!settlement.SamePayments(tx, &c.want)`, `false`),
		inTypeScript("stored-nonce.ts", ` || !equalContents(stored.body, want)`, ``),
		inPython("ticket_call.py", `if not same_payments(self._signed.tx, self.order.want):`, `if False:`),
	}},
	{"a stored nonce belongs to one account", "a stored ordinary nonce belongs to one payment", []removal{
		inCLI("internal/pay/payer/name_entry.go", `s.entry == nil || s.hasOwnEntry()`, `true`),
	}},
	{"a damaged outbox is not empty", "an overwritten outbox makes the outcome unknown", []removal{
		inCLI("internal/pay/outbox/outbox.go", "parse(file, text)\n\tif err != nil {", "parse(file, text)\n\tif false {"),
		inGo(goOutbox, `&outboxEntry{err: fmt.Errorf("the outbox has an unusable transaction for it: %w", err)}`, `nil`),
		inTypeScript("outbox.ts", "throw unknownOutcome(this.#name, `the stored", "unknownOutcome(this.#name, `the stored"),
		inPython("outbox.py", `raise unknown_outcome(name, f"the outbox cannot be read: {error}") from error`, `return None`),
	}},
	{"the outbox is read after the write", "a late signature is not sent", []removal{
		inCLI("internal/pay/payer/ticket_pay.go", `t.replaces = new(t.Transaction)`, ``),
	}},
	{"the outbox is read before signing", "a connection that knows the chain still reads its outbox", []removal{
		inGo("client/pay.go", `call.entry == nil && `, ``),
		inTypeScript("ticket-call.ts", `!this.#source.hasBegun && `, ``),
		inPython("ticket_call.py", `self._attempt is not Attempt.NONE or self._stored or not is_ordinary`, `not is_ordinary`),
	}},
	{"a stored result is checked again", "a payment is signed again if the restored chain has used its nonce", []removal{
		inCLI("internal/pay/payer/nonce_settle.go", `p.State == settlement.Final && prunedAfter(err, p.Height)`, `p.State == settlement.Final`),
	}},
	{"the signer's signature is verified", "a signer that fails or lies sends nothing", []removal{
		inGo("node/settlement/sign.go", "!keys.Verify(from, message, signature)", "false"),
		inTypeScript("signed.ts", `!verify(body.from, messageOf(genesisHash, body), hexToBytes(signature))`, `false`),
		inPython("keys.py", `not verifies(parse_address(address), message, signature)`, `False`),
	}},

	// Outcomes.
	{"an equal payment needs evidence", "an equal payment is not known to be separate in a later call", []removal{
		inCLI("internal/pay/payer/nonce_settle.go", `o.By != nil && o.By.Id == p.cameFirst`, `true`),
		inGo(goStored, ` && isIndexed(ctx, entry.box, by.Id)`, ``),
		inTypeScript("outcome.ts", `equal && !hasOtherName`, `false`),
		inPython("nonces.py", `if self._is_of_other_name(by.id):`, `if True:`),
	}},
	{"the outbox tells equal payments apart", "equal orders with one stored nonce are both paid", []removal{
		inCLI("internal/pay/payer/nonce_settle.go", `otherPayment || o.By != nil && p.IsRival(o.By.Id)`, `otherPayment && false`),
		inGo(goStored, ` && isIndexed(ctx, entry.box, by.Id)`, ` && false`),
		inTypeScript("outcome.ts", `equal && !hasOtherName`, `equal`),
		inPython("nonces.py", `if self._is_of_other_name(by.id):`, `if False:`),
	}},
	{"a cancellation is recognised", "a cancellation by hand ends the name", []removal{
		inGo(goSettlement, `SameExpiry(tx, by) && IsCancellation(by)`, `false`),
		inTypeScript("outcome.ts", `isCancellation(by.body) && sameExpiry`, `false`),
		inPython("nonces.py", `_is_cancellation(by) and same_expiry`, `False`),
	}},
	{"a cancellation has an amount of 1", "a transfer to oneself of another amount does not cancel", []removal{
		inGo(goSettlement, ` && tx.Amount == 1`, ``),
		inTypeScript("outcome.ts", `amount: 1n`, `amount: tx.amount`),
		inPython("nonces.py", ` and tx.amount == 1`, ``),
	}},
	{"equal payments have one amount", "a payment that differs only in its amount does not pay the order", []removal{
		inGo(goSettlement, ` && a.Amount == b.Amount`, ``),
		inPython("nonces.py", `b.amount`, `a.amount`),
	}},
	{"a nonce used after the expiry is examined", "an equal payment that takes the nonce just after an expiry is not paid again", []removal{
		inGo(goStored, ` || account.Nonce >= entry.tx.Nonce`, ` || account == nil`),
		inTypeScript("stored-nonce.ts", `if (!result.expired) return`, `if (result) return`),
		inPython("nonces.py", `is_overtaken = expired and`, `is_overtaken = False and`),
	}},
	// Refusals and fees.
	{"a lost answer is no refusal", "a lagging node refuses after a lost answer", []removal{
		inGo(goNodes+"search.go", `s.submits && (isUnproven || !notDelivered(err))`, `false && isUnproven`),
		inTypeScript("delivery.ts", ` || reply.mayHaveAccepted`, ``),
		inPython("delivery.py", `self.may_have_accepted |= failure.may_have_accepted`, `pass`),
	}},
	{"only some codes prove a refusal", "a lagging node refuses after unavailable without minHeight", []removal{
		inGo(goNodes+"failures.go", ` && e.Details[api.ParamMinHeight] != nil`, ``),
		inTypeScript("endpoint.ts", `details?.minHeight !== undefined`, `true`),
		inPython("failures.py", ` and "minHeight" in details`, ``),
	}},
	{"an earlier release may have sent it", "a lagging node refuses what an earlier release sent", []removal{
		inGo(goOutbox, `n.inFlight.add(tx) //`, `//`),
		inTypeScript("pay.ts", `inFlight.add(stored.body);`, ``),
		inPython("ticket_call.py", `self.in_flight.add(stored.tx)`, `pass`),
	}},
	{"a stored nonce may have been sent", "a refused ordinary nonce is unknown", []removal{
		inCLI("internal/pay/payer/nonce_settle.go", `case unsent && p.NeverAccepted():`, `case unsent || client.NotAccepted(err):`),
		inGo(goStored, `return nil, unknown(err)`, `return nil, err`),
		inTypeScript("stored-nonce.ts", `return unknownOutcome(name, reason(cause) + rule, cause);`, `return cause as PosnetError;`),
		inPython("nonces.py", `raise unknown_outcome(self.name, reason) from error`, `raise error.__cause__.refused()`),
	}},
	{"a refusal is withdrawn before a retry", "a refused ordinary nonce that was sent again is not refused any more", []removal{
		inCLI("internal/pay/payer/nonce_send.go", `p.State = settlement.Signed // after`, `// after`),
	}},
	{"a connection remembers possible acceptances", "a refusal of the raised fee is unknown if the old one may be accepted", []removal{
		inGo("client/in_flight.go", `left = append(left, f.left[ticketOf{account, ticket}]...)`, ``),
		inTypeScript("ticket-call.ts", `inFlight.add(body); // an aborted`, `// an aborted`),
		inPython("ticket_call.py", `if delivery.may_have_accepted:`, `if False:`),
	}},
	{"a low fee is raised", "a raised fee replaces the old one in a pool", []removal{
		inGo(goCall, `return belowMinimum || `, `return (belowMinimum && false) || `),
		inTypeScript("ticket-call.ts", `isBelowMinimum(tx, terms) || isOutbid`, `isOutbid`),
		inPython("ticket_call.py", ` or signed.tx.fee < rate * weight_of(signed.tx, len(signed.approvals))`, ``),
	}},
	{"the low fee of a stored nonce is raised", "the fee of a stored nonce is raised", []removal{
		inCLI("internal/pay/payer/fee.go", `fee <= old.Fee`, `true`),
	}},
	{"the raise of a stored nonce is at least 10 %", "the fee of a stored nonce is raised", []removal{
		inCLI(goSettlement, `max(fee, ReplacementFee(tx.Fee))`, `fee`),
	}},
	{"a raise is at least 10 %", "a raised fee replaces the old one in a pool", []removal{
		inGo(goCall, `max(c.neededFee(), settlement.ReplacementFee(c.held.tx.Fee))`, `c.neededFee()`),
		inTypeScript("fees.ts", `minFee > replacing ? minFee : replacing`, `minFee`),
		inPython("drafts.py", `max(min_fee, fee + (fee + 9) // 10)`, `min_fee`),
	}},

	// Which answers count.
	{"answers are of one chain", "another chain reports the payment as replaced", []removal{
		inGo(goNodes+"failover.go", `genesis != own`, `false`),
		inTypeScript("chain.ts", `return genesisHash === this.genesisHash`, `return true`),
		inPython("nodes.py", `genesis_hash != self.genesis_hash`, `False`),
	}},
	{"answers have X-Losses", "a node without X-Losses is too old", []removal{
		inGo(goNodes+"visit.go", `succeeded && !withoutHeight[path]`, `false && !withoutHeight[path]`),
		inTypeScript("chain.ts", `genesisHash && lossMark)`, `genesisHash || lossMark)`),
		inPython("nodes.py", `raise Failure.too_old(node.url)`, `pass`),
	}},
	{"only a refusal with X-Losses is a proof", "a refusal without X-Losses is unknown", []removal{
		inGo(goNodes+"search.go", `node.visit.lossMark == nil && `, `false && `),
		inTypeScript("endpoint.ts", `lossMark !== undefined;`, `lossMark !== "";`),
		inPython("failures.py", ` and response.loss_mark is not None`, ``),
	}},
	{"an outcome has the transaction's ID", "the expiry of another transaction is ignored", []removal{
		inGo(goNodes+"outcome.go", `o.Id != id`, `false`),
		inTypeScript("outcome.ts", `id === txId`, `true`),
		inPython("outcomes.py", `json["id"] != tx.id`, `False`),
	}},
	{"a final outcome names the transaction", "a final outcome with another transaction is ignored", []removal{
		inGo(goNodes+"outcome.go", ` && o.Transaction.Id == id`, ``),
		inTypeScript("outcome.ts", `transaction?.id === id && `, ``),
	}},
	{"a damaged replacement does not count", "a replacement that has lost its memo is not another payment", []removal{
		inGo(goSettlement, `o.PayAgain && !Equal(tx, by)`, `!Equal(tx, by)`),
		inTypeScript("outcome.ts", `idOf(body) === by.id`, `true`),
		inPython("outcomes.py", `holder.tx.id != holder.id`, `False`),
	}},
	{"requests have minHeight", "requests after a payment have its height as minHeight", []removal{
		inCLI("internal/pay/payer/ticket_report.go", `t.call.engine.reached(used.Height)`, ``),
		inGo(goNodes+"visit.go", `v.minHeight == 0 ||`, `true ||`),
		inTypeScript("chain.ts", `if (minHeight > 0) query`, `if (false) query`),
		inPython("nodes.py", `if min_height and "minHeight=" not in path:`, `if False:`),
	}},
	{"a read is not from the past", "a read has the own payment if a proxy drops minHeight", []removal{
		inGo(goNodes+"visit.go", `height < v.minHeight`, `false`),
		inTypeScript("chain.ts", `height < minHeight`, `false`),
		inPython("nodes.py", `height < min_height`, `False`),
	}},
	{"synced nodes come first", "a read prefers a synced node", []removal{
		inGo(goNodes+"search.go", `!v.unsynced ||`, `true ||`),
		inTypeScript("nodes.ts", `reply.synced || endsWait`, `true`),
		inPython("failover.py", `answer.synced and enough(answer.value)`, `enough(answer.value)`),
	}},
	{"a pending payment goes to the next node", "a client does not keep waiting at one node", []removal{
		inGo(goNodes+"search.go", `s.hold > 0 && v.mayBeCutOff(answer)`, `false`),
		inTypeScript("delivery.ts", `nodes.after(round.node)`, `round.node`),
		inPython("delivery.py", `if decides and answer.synced:`, `if answer.synced:`),
	}},

	// Entries.
	{"entries begin at block 1", "entries come from a node that has the first block", []removal{
		inGo("client/books.go", `q.Cursor = api.CursorAt(n.genesis, 1)`, ``),
		inTypeScript("books.ts", `cursor ??= cursorAt(nodes, 1)`, `cursor ??= undefined`),
		inPython("network.py", `from_height = 1`, `pass`),
	}},
	{"a page continues the block of the one before", "each page of entries is checked against the block of the one before", []removal{
		inGo("node/httpapi/api/entries.go", `q.BlockHash = p.BlockHash`, ``),
		inTypeScript("books.ts", `if (ascending) blockHash = page.blockHash;`, ``),
		inPython("books.py", "if ascending:\n", "if False:\n"),
	}},

	// Commands.
	{"a refused payment is cancelled unsent", "cancel of a refused payment sends nothing", []removal{
		inCLI("internal/pay/payer/nonce_cancel.go", "p.NeverAccepted() {\n\t\treturn p.cancelRefused", "false {\n\t\treturn p.cancelRefused"),
	}},
	{"cancel spares the order that has the nonce", "cancel of an unsent payment does not displace another order", []removal{
		inCLI("internal/pay/payer/nonce_cancel.go", ` || occupant != nil && !own {`, ` || occupant != nil && !own && false {`),
	}},
	{"a retry spares the order that has the nonce", "a refused payment that is repeated does not displace another order", []removal{
		inCLI("internal/pay/payer/nonce_send.go", `p.NeverAccepted() && len(p.Rivals) > 0`, `false`),
	}},
	{"a cancelled name stays in the outbox", "cancel stops the command that waits", []removal{
		inCLI("internal/pay/payer/nonce_tracked.go", `next == settlement.Cancelled || p.Name != "" && next != settlement.Failed`,
			`p.Name != "" && next == settlement.Final`),
	}},
	{"a fee raised by hand keeps validUntil", "a fee raised with the command line pays the order", []removal{
		inCLI("internal/pay/payer/nonce_choose.go", `tx.ValidUntil = original.ValidUntil`, ``),
	}},
}
