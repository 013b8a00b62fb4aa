package guards

// connectionGuards are the guards of a connection that lasts while its surroundings change.
var connectionGuards = []guard{
	{"a directory names the chain", "a connection directory leads over TLS to its chain, and to no other", []removal{
		inTypeScript("config.ts", `directory?.read("genesis-hash") ?? ""`, `""`),
		inPython("config.py", `directory.read("genesis-hash") or None`, `None`),
	}},
	{"a new token is awaited", "the token and the authority are replaced during a payment and after it", []removal{
		inTypeScript("nodes.ts", `this.#wasAdmitted && mayPass`, `false`),
		inPython("nodes.py", `self._was_admitted and may_pass`, `False`),
	}},
	{"credentials stay with TLS", "a token does not follow a redirect from https to http", []removal{
		inGo(goNodes+"redirects.go", `next.Header.Del("Authorization")`, ``),
	}},
	{"a refused payment skips a silent node", "a payment is declined beside a silent second node", []removal{
		inGo(goNodes+"search.go", `s.skips(ctx, f.nodes[index], &rest)`, `false`),
		inTypeScript("nodes.ts", `(isRefused || unsynced.length > 0)`, `unsynced.length > 0`),
		inPython("delivery.py", `self.nodes.require_sign_of_life(node, self.deadline)`, `pass`),
	}},
	{"a proxy's page is an outage", "a proxy loses its route during a lookup", []removal{
		inTypeScript("chain.ts", `"refusal" && !response.genesisHash`, `"refusal" && response.status === 0`),
	}},
	{"a proxy's page is an outage", "a proxy loses its route while a payment is pending", []removal{
		inPython("nodes.py", `failure.stray and self._has_worked`, `False`),
	}},
}
