package main

import "slices"

const soundProofs = "Sound proofs"

// balances is the part of the table for proofs of balances, inherited proofs, and the closing list.
var balances = slices.Concat(
	judgedBy("node/httpapi AHoldingIsWhatItsProofsShow", breaks(soundProofs,
		Bug{"holding-unproven", "node/httpapi/client Verifier.VerifyHolding", `a.verifyValue(b...)`, anyError,
			"The proof of a holding is not checked: a node invents a balance."},
		Bug{"holding-absent-unproven", "node/httpapi/client Verifier.verifyValue", `tree.VerifyAbsence(a...)`, anyError,
			"A proof without a value is not checked: a node hides a balance."},
		Bug{"holding-of-an-older-block", "node/httpapi/client Verifier.VerifyHolding", `a.Height != b.Height`, no,
			"A holding may be of another block than the account: a spent balance is shown with today's time."},
		Bug{"holding-under-any-name", "node/httpapi/client Verifier.VerifyHolding", `string(a.Name) != b.Name`, no,
			"The name of the asset is not compared with its record: a worthless asset is proven as euros."},
	)),
	judgedBy("node/httpapi/client/internal/withnode SetsAreFollowed", breaks(soundProofs,
		Bug{"set-of-another-block", "node/httpapi/client blockProver.prove", `a.Height != b`, no,
			"The proof of any block shows the validators of a height: those that have left prove a balance of today."},
	)),
	judgedBy("node/notary OnlyAValidPath", breaks(soundProofs,
		Bug{"inherited-path-unverified", "node/notary History.Inherit", `a.Proven(b...)`,
			`func() (*chain.Header, *stake.Set, error) { if len(a.Blocks) == 0 { return it }; ` +
				`last, err := read(&a.Blocks[len(a.Blocks)-1], 0); return &last.header, last.set, err }()`,
			"A peer's path is stored without a check: the node makes proofs that every reader refuses."},
		Bug{"inherited-path-of-a-fork", "node/notary History.Inherit", `!bytes.Equal(a...)`, no,
			"A peer's path may end at a block that the node does not have: former validators replace its proof."},
	)),
	judgedBy("internal/archive/closing EachClosingBalance|AllUnbondingStake", breaks(verifiedBackup,
		Bug{"closing-issuer-as-holder", "internal/archive/closing list.visitHolding", `a == b.Issuer`, no,
			"The closing list shows what an issuer owes as what it has."},
		Bug{"closing-unbonding-cut", "internal/archive/closing list.stakeOf", `len(a) < staking.MaxLeaving`, yes,
			"The closing list has only the first page of an account's unbonding stake."},
	)),
	judgedBy("internal/archive/replay OnlyTheLiveChainIsInspected", breaks(verifiedBackup,
		Bug{"closing-of-undone-blocks", "internal/archive/replay run.mayLeaveChain", `a.read == nil`, yes,
			"The closing list counts payments that a recovery has undone."},
	)),
	judgedBy("cmd/posnet/internal/archivecmd ADayOfBalances", breaks(verifiedBackup,
		Bug{"closing-day-in-utc", "cmd/posnet/internal/archivecmd readOptions.parsePoint", `cmp.Or(a...)`, `cmp.Or(time.UTC, it)`,
			"The closing list ignores --time-zone: payments of the new year count for the old one."},
	)),
)
