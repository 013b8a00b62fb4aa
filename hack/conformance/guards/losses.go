package guards

// lossGuards keep a client from trusting blocks that a recovery has undone.
var lossGuards = []guard{
	{"a node that has missed a loss is ignored", "a lost payment is repeated although a stale node is first", []removal{
		inGo(goNodes+"losses.go", `v.lossMark.Count < newest.Count`, `false`),
		inTypeScript("chain.ts", `countOf(lossMark) < known`, `false`),
		inPython("nodes.py", `source.loss_mark.count < self.loss_mark.count`, `False`),
	}},
	{"all nodes are asked about an earlier nonce", "a lost payment is repeated although a stale node is first", []removal{
		inCLI("internal/pay/payer/losses.go", `e.config.Nodes.FindNewest(limited)`, `_ = limited`),
		inGo(goStored, `if !c.net.survey.outdates(ctx, seen) {`, `if true || !c.net.survey.outdates(ctx, seen) {`),
		inTypeScript("stored-nonce.ts", `result.state !== "undecided" && (await`, `false && (await`),
		inPython("nonces.py", ` and not outdates(self.nodes, seen, self.deadline)`, ``),
	}},
	{"all nodes are asked about a used ticket", "lost tickets are used again although a stale node is first", []removal{
		inGo(goNameView, `!anyUsed || !n.survey`, `true || !anyUsed || !n.survey`),
		inTypeScript("ticket.ts", `=> usedBy !== undefined`, `=> false`),
		inPython("reads.py", `found.used_by and outdates`, `False and outdates`),
	}},
	{"all nodes are asked before a payment", "an old validator that knows of no recovery gets no new ticket", []removal{
		inCLI("cmd/posnet/internal/txcmd/session.go", `s.engine.AskAllNodes(ctx)`, ``),
		inGo("client/survey.go", `n.paymentSurvey.await(ctx, surveyInterval, timeLeft(ctx)/4)`, ``),
		inTypeScript("ticket-call.ts", `await nodes.findStaleNodes(this.#deadline, signal);`, ``),
		inPython("reads.py", `nodes.payment_survey.get().wait(nodes.ask_all, deadline.remaining() / 4)`, `pass`),
	}},
	{"an unsynced node does not end a wait", "an unsynced stale node does not decide after a wait", []removal{
		inGo(goNodes+"search.go", ` && !settlesPayment(answer)`, ``),
		inTypeScript("nodes.ts", ` && !request.settles?.(reply.answer)`, ``),
		inPython("delivery.py", `if decides and answer.synced:`, `if decides and (answer.synced or waited):`),
	}},
	{"lost heights are forgotten", "a running caller forgets the heights of lost blocks", []removal{
		inGo(goNodes+"losses.go", `f.height.Store(0)`, ``),
		inTypeScript("chain.ts", `this.#height = 0; //`, `//`),
		inPython("nodes.py", `self._height = 0  #`, `#`),
	}},
	{"a failed nonce needs a new survey", "a stored nonce gets no ticket on the word of an earlier survey", []removal{
		inGo(goStored, `c.net.survey.askAll(ctx)`, ``),
		inTypeScript("stored-nonce.ts", `if (result.state === "failed") await`, `if (false) await`),
		inPython("nonces.py", `survey_again(self.nodes, self.deadline)`, `pass`),
	}},
	{"a failed status is repeated", "one failed status hides no recovery", []removal{
		inGo(goNodes+"survey.go", `c.visit.node.failed.Load() && time.Since`, `false && time.Since`),
		inTypeScript("nodes.ts", `if (this.probes.interrupted.has(node) || Date.now() + backoffLeft >= limit) throw error;`,
			`if (limit) throw error;`),
		inPython("nodes.py", `if not again and self._may_hide_loss`, `if False and self._may_hide_loss`),
	}},
}
