package main

import "slices"

// savedNetworks is the part of the table for kubectl posnet save, restore and open.
var savedNetworks = slices.Concat(
	judgedBy("internal/saved ReplacesOnlyOne", breaks(verifiedBackup,
		Bug{"save-replaces-any-file", "internal/saved File.Write", `a.checkReplaces(b)`, anyError,
			"The file of another chain is replaced: the only copy of its treasury's key is gone."},
	)),
	judgedBy("cmd/posnet/internal/plugin KeepsItsNewerSecrets|OldValidatorKeys|NotFitIsNotOpened", breaks(verifiedBackup,
		Bug{"restore-overwrites-any-secret", "internal/saved restoration.place", `a.isRegenerated(b)`, yes,
			"A Secret that differs from the file is overwritten: a newer token or another treasury's key is gone."},
		Bug{"restore-brings-old-keys", "internal/saved restoration.wantedObjects", `!isOldKeys`, yes,
			"The keys of the lost validators are put back: they may sign a second block of one height."},
		Bug{"open-before-the-chain-is-fit", "internal/saved Cluster.Open", `!a.isFit()`, no,
			"A network is opened before its recovery: clients pay before lost freezes are repeated."},
	)),
)
