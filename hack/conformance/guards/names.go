package guards

const (
	cliNameRules = "internal/pay/payer/name_rules.go"
	goAdmit      = "client/admit.go"
	goField      = "node/settlement/name_field.go"
	goRecord     = "node/settlement/name_record.go"
)

// nameGuards are the guards that make a name one payment on every path.
var nameGuards = []guard{
	{"the content of a record is compared", "a name whose transaction is pruned needs no outbox", []removal{
		inCLI("internal/pay/payer/ticket_report.go", `.String() == content {`, `.String() != "" {`),
		inGo(goRecord, `record.Content == content.String()`, `!content.IsZero()`),
		inTypeScript("name-verdict.ts", `content === bytesToHex(wanted) && `, `content !== undefined && `),
		inPython("verdicts.py", `record.content == (field_of(order.want).content or single_content(order.want))`,
			`bool(record.content)`),
	}},
	{"a name is the invoice of a payment without a memo", "a payment without a memo pays the invoice of its name", []removal{
		inGo(goField, `field.Reference = chain.Reference([]byte(n.Text))`, ``),
		inTypeScript("name-field.ts", `lacksInvoice ? referenceOf(utf8ToBytes(name)) : none`, `none`),
		inPython("name_field.py", `if lacks_invoice else b""`, `if False else b""`),
	}},
	{"a file's field is checked", "a file whose field does not follow from its name is damaged", []removal{
		inGo(goField, `implied.Nonce != tx.Nonce || !bytes.Equal(implied.Name, tx.Name)`, `false`),
		inTypeScript("approval-file.ts", `checkField(genesisHash, this.#name, tx);`, ``),
		inPython("name_field.py", `if implied != tx.name:`, `if False:`),
	}},
	{"a nameless first deal excludes its name", "the file of a nameless deal is stopped by a nameless run of its name", []removal{
		inGo(goVerdict, `!o.isDealOfRun() && settlement.IsTakenWithoutName(v.FirstDeal)`, `false`),
		inTypeScript("name-verdict.ts", `isTaken(other) : isTakenNamelessly(other)`, `isTaken(other) : false`),
		inPython("name_reads.py", `, "first_deal": (name.first_deal().ticket, name.tag)`, ``),
	}},
	{"a nameless first deal ends a payment", "the name of a nameless run is refused", []removal{
		inCLI("internal/pay/payer/name.go", `if other == nil || other.onChain.UsedBy == nil || `,
			`if true || other.onChain.UsedBy == nil || `),
	}},
	{"a proposal carries its name", "a file carries its name from client to client", []removal{
		inCLI("internal/pay/payer/proposal_new.go", `t.newFile(tx, t.claim.name)`, `t.newFile(tx, "")`),
		inGo("client/propose.go", `file.Name = o.name.Text`, ``),
		inTypeScript("approval-file.ts", `{ version: namedVersion, name }`, `{ version: namelessVersion }`),
		inPython("approvals.py", `, tx, name=name.text)`, `, tx)`),
	}},
	{"a name excludes its nameless first deal", "the file of a nameless first deal whose name is cancelled pays nothing", []removal{
		inCLI("internal/pay/payer/proposal_name.go", `carried != "" {`, `false {`),
		inGo("client/order.go", `(isNameless(tx) && namesDeal && `, `(false && namesDeal && `),
		inTypeScript("approvals.ts", "order = orderOf(file, name);\n  const check", "order = orderOf(file, undefined);\n  const check"),
		inPython("name_reads.py", `deal and deal[1] == 1 and not order.want.name:`, `False:`),
	}},
	{"a nameless cancellation uses both tickets", "a cancellation uses both tickets on a chain of version 3", []removal{
		inCLI("internal/pay/payer/cancel_nameless.go", `if !t.leavesOtherOpen() {`, `if true {`),
		inGo("client/cancel.go", "{v.Own, v.FirstDeal} {\n\t\ttx :=", "{v.Own} {\n\t\ttx :="),
		inTypeScript("name-verdict.ts", `if (!isFree(other)) return ofOwn;`, `if (ofOwn) return ofOwn;`),
		inPython("verdicts.py", `, (order.chain_name.first_deal(), records.first_deal)]`, `]`),
	}},
	{"several keys cancel both tickets too", "several keys cancel both tickets on a chain of version 3", []removal{
		inCLI("internal/pay/payer/cancel_files.go", `len(t.want.Name) == 0 && of.other != 0`, `false`),
	}},
	{"a new name is checked", "a name that can be mistaken for another is refused", []removal{
		inCLI(cliNameRules, `settlement.CheckNewName(c.order.Name)`, `settlement.CheckNewName("plain")`),
		inGo(goAdmit, `return settlement.CheckNewName(o.name.Text)`, `return nil`),
		inTypeScript("ticket-call.ts", `isKnown ? undefined : faultOfName(name)`, `undefined`),
		inPython("ticket_call.py", `check_new_name(self.order.name)`, `pass`),
	}},
	{"the name of a new run is checked", "a payroll with a line end is refused", []removal{
		inCLI("internal/pay/payer/run.go", `settlement.CheckNewName(name), `, ``),
	}},
	{"a name is refused after its lookup", "a name is looked up before it is refused", []removal{
		inCLI(cliNameRules, ` || t.initialState != NameUnused`, ` || t == nil`),
	}},
	{"a name has no nonce of the caller", "a name with a nonce or without an expiry is refused, unless it is paid", []removal{
		inCLI(cliNameRules, `fault = ErrNonceWithName`, ``),
	}},
	{"a payment is no cancellation", "a transfer to oneself is refused", []removal{
		inGo(goAdmit, `return errToItself`, `return nil`),
		inTypeScript("ticket-call.ts", `faultOfRecipient(this.#order) ?? `, ``),
		inPython("ticket_call.py", `if cancels_ticket(want):`, `if False:`),
	}},
	{"a payment waits for the first block", "a payment waits for block 1", []removal{
		inGo(goCall, `if awaitsFirstBlock(c.view.account) {`, `if false {`),
	}},
	{"a lookup counts the unpaid deals", "a stopped run is not reported as cancelled", []removal{
		inCLI("internal/pay/payer/name.go", `case used.Unpaid > 0:`, `case false:`),
		inGo(goRecord, `case record.Unpaid > 0:`, `case false:`),
		inTypeScript("name-state.ts", `if (unpaid > 0) return "partly paid";`, ``),
		inPython("lookups.py", `if record.unpaid:`, `if False:`),
	}},
	{"a payment is not told that a stopped run is cancelled", "a stopped run is not reported as cancelled", []removal{
		inCLI("internal/pay/payer/ticket_report.go", `if !cancellation.PartlyPaid {`, `if true {`),
		inGo(goRecord, ` && (record.Unpaid == 0 || IsDealOfRun(want))`, ``),
		inTypeScript("name-verdict.ts", `if (status === "cancelled") return cancelled(`, `if (status !== "paid") return cancelled(`),
		inPython("verdicts.py", `(own.unpaid or not own.cancels)`, `not own.cancels`),
	}},
	{"a cancellation says that some deals are paid", "one transaction stops a run that has begun", []removal{
		inCLI("internal/pay/payer/ticket_report.go", `cancellation.PartlyPaid = t.isStoppedRun()`, ``),
		inGo("client/cancel.go", `case record.Unpaid > 0:`, `case false:`),
		inTypeScript("name-verdict.ts", `["cancelled", "unknown"].includes(`, `["cancelled", "unknown", "partly paid"].includes(`),
		inPython("verdicts.py", `if record.cancels and record.unpaid:`, `if False:`),
	}},
	{"a file without a name is not approved", "a file without a name is not approved for its sender", []removal{
		inCLI("internal/pay/payer/proposal_sign.go", `as.Account == p.File.Tx.From && p.File.LacksName()`, `false`),
		inGo("client/approvals.go", `account == file.Tx.From && file.LacksName()`, `false`),
		inTypeScript("approvals.ts", `if (account === tx.from) await`, `if (false) await`),
		inPython("approvals.py", `account == file.tx.sender and lacks_name(file)`, `False`),
	}},
	{"a file without a name is not sent", "a file without a name is not sent, unless its ticket is used", []removal{
		inCLI("internal/pay/payer/proposal.go", `case p.File.LacksName() && OnlySenderPays(tx):`, `case false:`),
		inGo(goAdmit, `o.origin == originFile && o.lacksName()`, `false`),
		inTypeScript("approvals.ts", `if (paymentsOf(body).every(({ from }) => from === body.from)) await`, `if (false) await`),
		inPython("approvals.py", `call.objection = _no_name()`, `pass`),
	}},
	{"a payment names its asset", "a payment without an asset is refused", []removal{
		inCLI("cmd/posnet/internal/txcmd/default_asset.go", `if len(others) > 0 {`, `if false {`),
		inGo("client/order.go", `return nil, fmt.Errorf("payment %s: %w", name, errNoAsset)`, `p.Asset = "POS"`),
	}},
	{"a follower names its assets", "following entries needs the asset", []removal{
		inGo("client/books.go", `if len(q.Assets) == 0 {`, `if false {`),
		inTypeScript("books.ts", `!assets || String(assets) === ""`, `false`),
		inPython("books.py", `not names or not all(names)`, `False`),
	}},
}
