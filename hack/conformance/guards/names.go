package guards

const (
	cliNameRules = "internal/pay/payer/name_rules.go"
)

// nameGuards are the guards that make a name one payment on every path.
var nameGuards = []guard{
	{"a name's aliases are read", "a deal is paid by the first deal of its payroll", []removal{
		inCLI("internal/pay/payer/name_alias.go", `name == "" || s.isOnChain()`, `true`),
		inGo("client/aliases.go", `range settlement.Aliases(name)`, `range settlement.Aliases(name)[:0]`),
		inTypeScript("names.ts", `return [...aliases];`, `return [];`),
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
		inTypeScript("approvals.ts", `orderOf(file, file.name)`, `orderOf(file, undefined)`),
		inPython("approvals.py", `held=held, aliases=aliases`, `held=held`),
	}},
	{"a cancellation uses up its aliases", "a nameless file of a cancelled payroll pays nothing", []removal{
		inCLI("internal/pay/payer/cancel_aliases.go", `|| !isName:`, `|| isName:`),
		inGo("client/cancel.go", `settlement.Aliases(o.name)...`, `settlement.Aliases(o.name)[:0]...`),
		inTypeScript("pay.ts", `[order.name, ...order.aliases]`, `[order.name]`),
		inPython("payer.py", `in (order.name, *aliases_of(order.name)):`, `in (order.name,):`),
	}},
	{"several keys cancel the aliases too", "a nameless file of a payroll that several keys have cancelled pays nothing", []removal{
		inCLI("internal/pay/payer/cancel_aliases.go", `t.proposeOthers(ctx, result, names)`, `t.proposeOthers(ctx, result, nil)`),
		inGo("client/approvals.go", `settlement.Aliases(o.name)...`, `settlement.Aliases(o.name)[:0]...`),
		inTypeScript("approvals.ts", `open.map(`, `open.slice(0, 1).map(`),
		inPython("approvals.py", `[name, *aliases_of(name)]`, `[name]`),
	}},
}
