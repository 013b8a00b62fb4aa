package main

import "slices"

const verifiedBackup = "Verified backup"

// archives is the part of the table for the continuous backup.
var archives = slices.Concat(
	judgedBy("internal/archive EachRecipient|NoChangeOfAnObject", breaks(verifiedBackup,
		Bug{"archive-checksum-ignored", "internal/archive decompress", `!bytes.Equal(a...)`, no,
			"The checksum of an object is not compared: an archive with damaged objects verifies."},
		Bug{"archive-not-encrypted", "internal/archive Keys.seal", `len(a.Recipients) == 0`, yes,
			"Objects are written unencrypted although there are recipients: the bucket's provider reads the books."},
	)),
	judgedBy("internal/archive/bucket AProxysAnswer", breaks(verifiedBackup,
		Bug{"archive-believes-a-proxys-404", "internal/archive/bucket checkAnswer", `!a && !b && !c`, no,
			"A proxy's 404 counts as a missing object: a sound backup looks damaged, and its restore ends."},
		Bug{"archive-believes-a-proxys-page", "internal/archive/bucket checkAnswer", `!isResult(a...)`, no,
			"A proxy's page counts as a stored object: nodes prune blocks that no backup has."},
	)),
	judgedBy("internal/archive/writer ThatMayExpire", breaks(verifiedBackup,
		Bug{"archive-snapshots-expire", "internal/archive/writer snapshotter.checkRecipients", `a.MayExpire()`, no,
			"A writer relies on a snapshot that a lifecycle rule deletes: the archive is left without one."},
	)),
	judgedBy("internal/archive/replay TheOriginalIsReadBeside", breaks(verifiedBackup,
		Bug{"archive-restores-a-rehearsal", "internal/archive Departure.check", `a.isAfter(b)`, no,
			"A rehearsal's record is followed although its original went on: a restore silently drops the real payments."},
	)),
	judgedBy("internal/archive/writer ARehearsalWritesNothing", breaks(verifiedBackup,
		Bug{"archive-written-beside-original", "internal/archive/writer leftBranches.awaitSilence", `a >= busyPause`, yes,
			"A restored network does not wait to see whether its original still writes, and adds a branch to that backup."},
	)),
	judgedBy("internal/archive/writer NotFinalOrDoesNotFollow|PrivateChain|EmptiedBucket", breaks(verifiedBackup,
		Bug{"archive-stores-unproven-blocks", "internal/archive Archive.CheckFinal", `a.VerifyCertificate(b...)`, anyError,
			"The certificate of a block is not checked: one node puts a block into the backup that never became final."},
		Bug{"archive-follows-any-parent", "internal/archive/writer cursor.check", `a.Parent != b`, no,
			"A block need not follow the archive's last one: the backup mixes two chains, and cannot be restored."},
		Bug{"archive-private-in-the-clear", "internal/archive/writer asker.checkPrivacy", `!a.Encrypts()`, no,
			"A private chain is stored without recipients, although nobody has allowed that."},
		Bug{"archive-continues-when-emptied", "internal/archive/writer output.prepare", `a && !b.Genesis`, no,
			"The writer continues in a bucket that was emptied: nodes prune blocks that no backup has."},
	)),
)
