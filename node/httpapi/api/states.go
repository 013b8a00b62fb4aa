package api

import "github.com/posnet/posnet/node/stopreason"

// The values of [Outcome].Status.
const (
	OutcomePending  = "pending"  // the transaction may still become final
	OutcomeFinal    = "final"    // it is in a final block
	OutcomeExpired  = "expired"  // its validity has ended, and it is in no block
	OutcomeReplaced = "replaced" // another transaction has used its nonce
)

// OutcomeRefused is a value of [BatchOutcome].Status, besides [OutcomePending] and [OutcomeFinal]: the request did not put
// the transaction into the pool. It may still be or become final, so this is no reason to pay again.
const OutcomeRefused = "refused"

// The values of [Peer].Admission, which is empty unless the node is private.
const (
	AdmissionMember   = "member"   // the chain's state admits the peer
	AdmissionGuest    = "guest"    // this node or a member lists it
	AdmissionStranger = "stranger" // it receives nothing
)

// The values of [Validator].NoteCode. Later releases may add more.
const (
	NoteLeaves   = "leaves"    // it is in the set of the next block, and not in the last scheduled set
	NoteJoins    = "joins"     // it is in the last scheduled set, and not in that of the next block
	NoteMayEnter = "may_enter" // it is in neither, and the chain would let it enter
	NoteSetFull  = "set_full"  // it could enter, but the set is full, and no member has less stake
	NoteExcluded = "excluded"  // something else keeps it out, such as a decision or too little stake
)

// The values of [Node].State.
const (
	StateAwaitingGenesis = "AwaitingGenesis" // the node has keys and waits for its genesis
	StateStarting        = "Starting"        // it has a genesis, and opens its files or downloads a snapshot
	StateCatchingUp      = "CatchingUp"      // it fetches and verifies blocks that it missed
	StateRunning         = "Running"         // it follows the chain
	StateStopped         = "Stopped"         // it must not continue, and its reason says why
)

// The values of [Node].Reason. Later releases may add more.
const (
	// ReasonListening means that, since its start, the node has not heard validators with more than two thirds of
	// the stake. It is also the reason of a [Warning].
	ReasonListening = "Listening"
	// ReasonAwaitingChain means that the chain has begun, and the node signs nothing until a peer has sent it block 1.
	ReasonAwaitingChain = "AwaitingChain"
	// ReasonRecovering means that the node has adopted a recovery, and does not have its block yet. It is also the
	// reason of a [Warning].
	ReasonRecovering = "Recovering"
	// ReasonDiskFull means that the node signs and commits nothing until its disk has room.
	ReasonDiskFull = "DiskFull"
	// ReasonCannotSign means that the node follows the chain, but its validator signs nothing at the next height. Its peers
	// count it as offline. It is also the reason of a [Warning].
	ReasonCannotSign = WarningCannotSign
	// ReasonLoopStuck means that the node's event loop hangs, usually on its disk or its log. It is also the reason of a
	// [Warning].
	ReasonLoopStuck = "LoopStuck"
	// ReasonWrongAccountKey means that the node signs nothing, because its consensus key is registered to another account
	// than that of its account key. [Node].Address is then the registered one. It is also the reason of a [Warning].
	ReasonWrongAccountKey = "WrongAccountKey"
	// ReasonHistoryMissing means that no peer has the next block that the node needs.
	ReasonHistoryMissing = "HistoryMissing"
	// ReasonJoiningBySnapshot means that the node downloads a snapshot of the state.
	ReasonJoiningBySnapshot = "JoiningBySnapshot"
	// ReasonTrustedBlockTooOld means that the node cannot join: no peer has the trusted block of its invitation.
	ReasonTrustedBlockTooOld = "TrustedBlockTooOld"
	// ReasonDataDamaged means that the node cannot open its database, and waits for a repair.
	ReasonDataDamaged = "DataDamaged"
	// ReasonDoubleIdentity means that the node has stopped because another process signs with its key.
	ReasonDoubleIdentity = stopreason.DoubleIdentity
	// ReasonStateDiverged means that the node has stopped because a quorum accepted a block that it finds invalid.
	ReasonStateDiverged = stopreason.StateDiverged
	// ReasonUpgradeNeeded means that the node has stopped because its release is too old for the chain.
	ReasonUpgradeNeeded = stopreason.UpgradeNeeded
)

// ReasonEntering is a reason of the readiness probe: the node's validator has left the set, and is about to count again.
const ReasonEntering = "Entering"

// The values of [Warning].Reason, besides [ReasonListening], [ReasonAwaitingChain] and [ReasonRecovering]. Later
// releases may add more.
const (
	// WarningChainHalted means that a block is long overdue.
	WarningChainHalted = "ChainHalted"
	// WarningCannotSign means that the node is a validator that has caught up, but may not or cannot sign.
	WarningCannotSign = "CannotSign"
	// WarningClocksDiffer means that the node's clock differs from those of its peers.
	WarningClocksDiffer = "ClocksDiffer"
	// WarningJailed means that the node's validator has signed conflicting messages, and is slashed and jailed.
	WarningJailed = "Jailed"
	// WarningNotAdmitted means that the node is no member of its private chain, and no validator admits it as a guest.
	WarningNotAdmitted = "NotAdmitted"
	// WarningStopped means that the node has the state [StateStopped]. The message begins with the reason.
	WarningStopped = "Stopped"
	// WarningTwoCopies means that two running processes have the keys of another validator.
	WarningTwoCopies = "TwoCopies"
	// WarningNoPeers means that the node cannot connect to its seeds.
	WarningNoPeers = "NoPeers"
	// WarningPeerNotPrivate means that a private node admits a peer that serves the chain to any peer.
	WarningPeerNotPrivate = "PeerNotPrivate"
	// WarningPeersArePrivate means that the node has no blocks, was told neither to be private nor to be open, and takes
	// nothing from its private peers.
	WarningPeersArePrivate = "PeersArePrivate"
	// WarningRecoveryDiffers means that a seed or a validator has not adopted the same recovery as the node.
	WarningRecoveryDiffers = "RecoveryDiffers"
	// WarningRestored means that the node was restored from an archive, and has not found the chain's validators since.
	WarningRestored = "Restored"
	// WarningSkippingBlocks means that a recovery makes its empty blocks, and no transaction becomes final before the last.
	WarningSkippingBlocks = "SkippingBlocks"
	// WarningTrustTooOld means that the node joined from a block that is older than the unbonding time.
	WarningTrustTooOld = "TrustTooOld"
)
