package guards

const cliNameRules = "internal/pay/payer/name_rules.go"

// nameGuards are the guards that make a name one payment on every path.
var nameGuards = []guard{
	{"a name's aliases are read", "a deal is paid by the first deal of its payroll", []removal{
		inCLI("internal/pay/payer/name_alias.go", `other := range aliases {`, `other := range aliases[:0] {`),
		inGo("client/aliases.go", `return settlement.Aliases(c.name)`, `return nil`),
		inTypeScript("names.ts", `? [name + firstDeal] :`, `? [] :`),
		inPython("payer.py", `aliases=aliases_of(order.name)`, `aliases=()`),
	}},
	{"a proposal carries its name", "a file carries its name from client to client", []removal{
		inCLI("internal/pay/payer/proposal_new.go", `file.Name = t.paymentName`, ``),
		inGo("client/approvals.go", `file.Name = o.name`, ``),
		inTypeScript("approvals.ts", `, [], proposed.name)`, `, [])`),
		inPython("approvals.py", `, tx, name=named.name)`, `, tx)`),
	}},
	{"the aliases of a file's name are read", "the file of a payroll whose name is cancelled pays nothing", []removal{
		inCLI("internal/pay/payer/proposal_name.go", `carried != "" {`, `false {`),
		inGo("client/approvals.go", `name: file.VerifiedName(), want`, `want`),
		inTypeScript("approvals.ts", "order = orderOf(file, name);\n  const check", "order = orderOf(file, undefined);\n  const check"),
		inPython("approvals.py", `held=held, aliases=aliases`, `held=held`),
	}},
	{"a cancellation uses up its aliases", "a nameless file of a cancelled payroll pays nothing", []removal{
		inCLI("internal/pay/payer/cancel_aliases.go", `result.Err != nil || name == ""`, `true`),
		inGo("client/cancel.go", `settlement.Aliases(o.name)...`, `settlement.Aliases(o.name)[:0]...`),
		inTypeScript("pay.ts", `[order.name, ...order.aliases]`, `[order.name]`),
		inPython("payer.py", `in (order.name, *aliases_of(order.name)):`, `in (order.name,):`),
	}},
	{"several keys cancel the aliases too", "a nameless file of a payroll that several keys have cancelled pays nothing", []removal{
		inCLI("internal/pay/request/propose.go", `range t.engine.NamesToCancel(sender, name)`, `range []string{name}`),
		inGo("client/approvals.go", `settlement.Aliases(o.name)...`, `settlement.Aliases(o.name)[:0]...`),
		inTypeScript("approvals.ts", `open.map(`, `open.slice(0, 1).map(`),
		inPython("approvals.py", `[name, *aliases_of(name)]`, `[name]`),
	}},
	{"a new name is checked", "a name that can be mistaken for another is refused", []removal{
		inCLI(cliNameRules, `settlement.CheckNewName(c.order.Name), `, ``),
		inGo(goTicketSign, `err = settlement.CheckNewName(c.name)`, ``),
		inTypeScript("ticket-call.ts", `!this.#replaces) checkNewName(name)`, `false) checkNewName(name)`),
		inPython("ticket_call.py", `check_new_name(self.order.name)`, `pass`),
	}},
	{"the name of a new run is checked", "a payroll with a line end is refused", []removal{
		inCLI("internal/pay/payer/name_payroll.go", `err != nil && t.status.State() == NameUnused`, `err != nil && false`),
	}},
	{"a name is refused after its lookup", "a name is looked up before it is refused", []removal{
		inCLI(cliNameRules, ` || t.initialState != NameUnused`, ` || t == nil`),
	}},
	{"a name has no nonce of the caller", "a name with a nonce or without an expiry is refused, unless it is paid", []removal{
		inCLI(cliNameRules, `fault = ErrNonceWithName`, ``),
	}},
	{"a payment is no cancellation", "a transfer to oneself is refused", []removal{
		inGo(goTicketSign, `err = errToItself`, ``),
		inTypeScript("ticket-call.ts", `checkRecipient(this.#order);`, `{}`),
		inPython("ticket_call.py", `if cancels_ticket(self.order.want):`, `if False:`),
	}},
	{"a payment waits for the first block", "a payment waits for block 1", []removal{
		inGo(goTicketSign, `case awaitsFirstBlock(state.account):`, `case false:`),
	}},
	{"a lookup reads the later deals", "a half-paid run is partly paid", []removal{
		inCLI("internal/pay/payer/name_lookup.go", `last := first; last.isFullDeal();`, `last := first; false;`),
		inGo("client/lookup.go", `isFull && beginsRun`, `isFull && beginsRun && false`),
		inTypeScript("name-state.ts", `run === undefined || result.status !== "paid"`, `run === undefined || result.status !== "unused"`),
		inPython("lookups.py", `if is_full and each in`, `if False and each in`),
	}},
	{"a nameless file is not approved", "a file without a name is not approved for its sender", []removal{
		inCLI("internal/pay/payer/proposal_sign.go", `as.Account == p.File.Tx.From && p.File.LacksName()`, `false`),
		inGo("client/file_aliases.go", `account == file.Tx.From && file.LacksName()`, `false`),
		inTypeScript("approvals.ts", `if (account === tx.from) await`, `if (false) await`),
		inPython("approvals.py", `account == file.tx.sender and lacks_name(file)`, `False`),
	}},
	{"a nameless file is not sent", "a file without a name is not sent, unless its ticket is used", []removal{
		inCLI("internal/pay/payer/proposal.go", `case p.File.LacksName() && OnlySenderPays(tx):`, `case false:`),
		inGo(goTicketSign, `err = errNameless`, ``),
		inTypeScript("ticket-call.ts", `await this.#checkFile?.();`, ``),
		inPython("approvals.py", `call.check_unused = _refuse_nameless`, `pass`),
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
