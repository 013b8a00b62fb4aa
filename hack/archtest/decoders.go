package archtest

// Decoder is a function that turns bytes from outside into values.
type Decoder struct {
	// Func is package.Function or package.Type.Method, below the module.
	Func string
	// From says who may have written the bytes.
	From string
	// Fuzz is package.Target of the fuzz target that gives it whatever comes.
	Fuzz string
}

// Decoders is every place where bytes from outside become values: what a peer
// sends, a disk gives back, a person types, a pod or a node answers. A test fails
// when an exported Decode, Parse, Unmarshal or Read function of the node or of the
// operator's chain client is missing, or when a target does not reach its decoder.
//
// Each is held to the same three promises (package hack/testing/hostile, which says how
// they are measured): it never panics; it allocates at most four times its input
// before it refuses; and of what is hashed, signed or sent it reads one encoding
// only. Where a bound is higher, the reader in the test says so and why.
var Decoders = []Decoder{
	{"node/chain.Decode", "peer, disk, user", "node/chain.FuzzDecoders"},
	{"node/chain.DecodeTx", "peer, user, disk", "node/chain.FuzzDecoders"},
	{"node/chain.DecodeBlock", "peer, disk", "node/chain.FuzzDecoders"},
	{"node/chain.DecodeVoteState", "peer", "node/chain.FuzzDecoders"},
	{"node/chain.DecodeEvidence", "peer", "node/chain.FuzzDecoders"},
	{"node/chain.DecodeRegistration", "peer, user", "node/chain.FuzzDecoders"},
	{"node/chain.DecodeRecovery", "peer, disk", "node/chain.FuzzDecoders"},
	{"node/chain.Addresses.UnmarshalCBOR", "peer, disk", "node/chain.FuzzDecoders"},
	{"node/chain.Hash.UnmarshalCBOR", "peer, disk", "node/chain.FuzzDecoders"},
	{"node/chain.PublicKey.UnmarshalCBOR", "peer, disk", "node/chain.FuzzDecoders"},
	{"node/chain.Signature.UnmarshalCBOR", "peer, disk", "node/chain.FuzzDecoders"},
	{"node/chain.Address.UnmarshalCBOR", "peer, disk", "node/chain.FuzzDecoders"},
	{"node/chain.Hash.UnmarshalText", "user, pod", "node/chain.FuzzTexts"},
	{"node/chain.PublicKey.UnmarshalText", "user, pod", "node/chain.FuzzTexts"},
	{"node/chain.Signature.UnmarshalText", "user, pod", "node/chain.FuzzTexts"},
	{"node/chain.Address.UnmarshalText", "user, pod", "node/chain.FuzzTexts"},
	{"node/chain.TxKind.UnmarshalText", "user", "node/chain.FuzzTexts"},
	{"node/chain.ParseAddress", "user", "node/chain.FuzzParseAddress"},
	{"node/chain.ParsePOS", "user", "node/chain.FuzzParsePOS"},
	{"node/chain.ParseAmount", "user", "node/chain.FuzzParseAmount"},
	{"node/chain.ParseAssetName", "user, node", "node/chain.FuzzParseAssetName"},
	{"node/chain.AssetName.UnmarshalText", "user, node", "node/chain.FuzzTexts"},
	{"node/chain.Control.UnmarshalText", "user, node", "node/chain.FuzzTexts"},
	{"node/chain.SignedTx.UnmarshalCBOR", "peer, user, disk", "node/chain.FuzzTxByHand"},
	{"node/chain.Tx.Parts", "peer, user, disk", "node/chain.FuzzDealByHand"},
	{"node/chain.ParseGenesis", "disk, pod, node", "node/chain.FuzzParseGenesis"},
	{"node/chain.ReadGenesis", "user, disk", "node/chain.FuzzParseGenesis"},

	{"node/textfile.Clean", "user", "node/textfile.FuzzText"},
	{"node/textfile.JSON", "user, disk, node", "node/textfile.FuzzText"},
	{"node/textfile.ParseUint", "user, disk, node", "node/textfile.FuzzText"},
	{"node/textfile.Read", "user", "cmd/posnet/internal/genesis.FuzzFiles"},

	{"node/keys.ParsePrivatePEM", "user, disk", "node/keys.FuzzParsePrivatePEM"},
	{"node/keys.ParsePublicPEM", "user, disk", "node/keys.FuzzParsePublicPEM"},

	{"node/statement.ParseZone", "user", "node/statement.FuzzParseZone"},
	{"node/tokenfile.Parse", "user", "node/tokenfile.FuzzTokens"},
	{"node/tokenfile.ParseClients", "user", "node/tokenfile.FuzzClients"},
	{"node/tokenfile.Digest.UnmarshalText", "user", "node/tokenfile.FuzzClients"},
	{"node/yamlfile.Documents", "user", "node/invitation.FuzzFiles"},
	{"node/invitation.Parse", "user", "node/invitation.FuzzFiles"},
	{"node/invitation.FromData", "user", "node/invitation.FuzzFiles"},
	{"node/invitation.ParseBlock", "user", "node/invitation.FuzzFiles"},
	{"node/invitation.ParseIdentities", "user", "node/invitation.FuzzFiles"},
	{"node/invitation.ReadGenesis", "user, disk", "cmd/posnet/internal/genesis.FuzzFiles"},

	{"node/stake.DecodeSet", "disk, node", "node/stake.FuzzDecodeSet"},
	{"node/approval.Parse", "user", "node/approval.FuzzParse"},
	{"internal/archive/progress.ParseMark", "user, disk", "internal/archive/progress.FuzzParseMark"},
	{"internal/archive/wire.DecodeBlocks", "node", "internal/archive/wire.FuzzAnswers"},
	{"internal/archive/wire.DecodeState", "node", "internal/archive/wire.FuzzAnswers"},
	{"internal/connection.Load", "user", "internal/connection.FuzzDirectory"},
	{"internal/recovery.Parse", "user, disk, node", "internal/recovery.FuzzParse"},
	{"internal/archive.Keys.open", "bucket", "internal/archive.FuzzOpen"},
	{"internal/archive.parseSegment", "bucket", "internal/archive.FuzzNames"},
	{"internal/archive.parseSnapshot", "bucket", "internal/archive.FuzzNames"},
	{"internal/archive.Archive.decodeSegment", "bucket", "internal/archive.FuzzContents"},
	{"internal/archive.Archive.decodeState", "bucket", "internal/archive.FuzzContents"},
	{"internal/archive.Archive.DecodeBlocks", "bucket, node", "internal/archive.FuzzContents"},
	{"node/notary.Parse", "user, node", "node/notary.FuzzProof"},
	{"node/notary.Proof.Check", "user, node", "node/notary.FuzzProof"},
	{"node/ledger.Load", "disk", "node/ledger.FuzzValues"},
	{"node/ledger.Validator.UnmarshalCBOR", "disk", "node/ledger.FuzzValues"},
	{"node/ledger.Bond.UnmarshalCBOR", "disk", "node/ledger.FuzzValues"},
	{"node/ledger.Account.UnmarshalCBOR", "disk", "node/ledger.FuzzValues"},
	{"node/ledger.System.UnmarshalCBOR", "disk", "node/ledger.FuzzValues"},
	{"node/ledger.Holding.Decode", "disk", "node/ledger.FuzzValues"},
	{"node/ledger.ReadHolding", "disk", "node/ledger.FuzzValues"},
	{"node/ledger.ReadHoldingAt", "disk", "node/ledger.FuzzValues"},
	{"node/chain.Params.UnmarshalCBOR", "disk, user", "node/chain.FuzzDecoders"},
	{"node/ledger/tree.Proof.UnmarshalBinary", "node", "node/ledger/tree.FuzzProof"},
	{"node/ledger/tree.Decode", "disk", "node/ledger/tree.FuzzNode"},
	{"node/ledger/tree.ParseNodeKey", "disk", "node/ledger/tree.FuzzKeys"},
	{"node/ledger/tree.ParseStale", "disk", "node/ledger/tree.FuzzKeys"},
	{"node/store.decodeTip", "disk", "node/store.FuzzIndexes"},
	{"node/store.decodeTxLocation", "disk", "node/store.FuzzIndexes"},
	{"node/store.dictionary.unpack", "disk", "node/store.FuzzIndexes"},
	{"node/store.appendParties", "disk", "node/store.FuzzParties"},
	{"node/history.ParseCursor", "user", "node/history.FuzzCursor"},
	{"node/history.ParsePosition", "user", "node/history.FuzzPosition"},
	{"node/wal.checkHeader", "disk", "node/wal.FuzzScan"},
	{"node/wal.parseFrame", "disk", "node/wal.FuzzScan"},
	{"node/wal.scan", "disk", "node/wal.FuzzScan"},
	{"node/wal.OpenFile", "disk", "node/wal.FuzzRecover"},
	{"node/signer.parseSigned", "disk", "node/signer.FuzzReplay"},
	{"node/signer.replay", "disk", "node/signer.FuzzReplay"},

	{"node/consensus.Record", "disk", "node/consensus.FuzzRecord"},
	{"node/consensus.Rules.VerifyVote", "peer", "node/consensus.FuzzVerify"},
	{"node/consensus.Rules.VerifyProposal", "peer", "node/consensus.FuzzVerify"},
	{"node/replica.Replica.HandleFrame", "peer", "node/replica.FuzzFrame"},
	{"node/replica.Replica.ApplyCertified", "peer", "node/replica.FuzzFrame"},
	{"node/replica.Replica.recover", "disk", "node/replica.FuzzConsensusLog"},
	{"node/mempool.Pool.Add", "peer, user", "node/mempool.FuzzAdd"},

	{"node/gossip.readHead", "peer", "node/gossip.FuzzFrames"},
	{"node/gossip.readUvarint", "peer", "node/gossip.FuzzFrames"},
	{"node/gossip.readBody", "peer", "node/gossip.FuzzFrames"},
	{"node/gossip.decodeBatch", "peer", "node/gossip.FuzzDecodeBatch"},
	{"node/gossip.poolAsk", "peer", "node/gossip.FuzzAnswers"},
	{"node/gossip.blocksAsk", "peer", "node/gossip.FuzzAnswers"},
	{"node/gossip.peersAsk", "peer", "node/gossip.FuzzAnswers"},
	{"node/gossip.partAsk", "peer", "node/gossip.FuzzAnswers"},
	{"node/gossip.headersAsk", "peer", "node/gossip.FuzzAnswers"},
	{"node/gossip.baseAsk", "peer", "node/gossip.FuzzAnswers"},
	{"node/gossip.baseAnswer", "peer", "node/gossip.FuzzAnswers"},
	{"node/gossip.known.info", "peer", "node/gossip.FuzzAnswers"},
	{"node/gossip.claimsAsk.valid", "peer", "node/gossip.FuzzAnswers"},
	{"node/gossip.readKnown", "disk", "node/gossip.FuzzKnownPeers"},
	{"node/gossip.readIdentity", "pod", "node/gossip.FuzzIdentity"},
	{"node/gossip.KeyOf", "peer", "node/gossip.FuzzPeerID"},

	{"node/snapshot.DecodeOffer", "peer", "node/snapshot.FuzzAnswers"},
	{"node/snapshot.DecodeManifest", "peer", "node/snapshot.FuzzAnswers"},
	{"node/snapshot.decodeAnswer", "peer", "node/snapshot.FuzzAnswers"},
	{"node/snapshot.DecodeChunk", "peer", "node/snapshot.FuzzAnswers"},
	{"node/snapshot.Engine.headed", "peer", "node/snapshot.FuzzHeaders"},

	{"node/httpapi.Server.readTransaction", "user", "node/httpapi.FuzzCreateTransaction"},
	{"node/httpapi.Server.Handler", "user", "node/httpapi.FuzzTargets"},
	{"node/httpapi.Server.Attest", "pod", "node/httpapi.FuzzAttest"},
	{"node/explorer.Explorer.Pages", "user", "node/explorer.FuzzViews"},
	{"node/httpapi/api.Units.UnmarshalJSON", "user, node", "node/httpapi/api.FuzzValues"},
	{"node/httpapi/api.SignedUnits.UnmarshalText", "node", "node/httpapi/api.FuzzValues"},
	{"node/httpapi/api.Bytes.UnmarshalText", "user, node", "node/httpapi/api.FuzzValues"},
	{"node/httpapi/api.Timestamp.UnmarshalJSON", "node", "node/httpapi/api.FuzzValues"},
	{"cmd/posnet/internal/export/database.configure", "user", "cmd/posnet/internal/export/database.FuzzHostaddrKeepsTLS"},
	{"node/httpapi/client.Client.exchange", "node", "node/httpapi/client/internal/withnode.FuzzAnswers"},
	{"cmd/posnet/internal/outbox.parse", "disk", "cmd/posnet/internal/outbox.FuzzEntry"},
	{"cmd/posnet/internal/outbox.parseTicket", "disk", "cmd/posnet/internal/outbox.FuzzTicket"},
	{"cmd/posnet/internal/payroll.Parse", "user", "cmd/posnet/internal/payroll.FuzzParse"},
	{"cmd/posnet/internal/recoverycmd.parseReports", "user", "cmd/posnet/internal/recoverycmd.FuzzReports"},
	{"cmd/posnet/internal/signing.parseSignature", "user", "cmd/posnet/internal/signing.FuzzASignatureIsReadInEveryForm"},
	{"node/httpapi/client.refused", "node", "node/httpapi/client/internal/withnode.FuzzAnswers"},
	{"node/telemetry.ParseFormat", "user", "node/telemetry.FuzzWords"},
	{"node/telemetry.ParseLevel", "user", "node/telemetry.FuzzWords"},

	{"cmd/posnet/internal/daemon.readSettings", "user", "cmd/posnet/internal/daemon.FuzzSettings"},
	{"cmd/posnet/internal/keyfile.parseImported", "user", "cmd/posnet/internal/keyfile.FuzzKeys"},
	{"cmd/posnet/cli.LoadPublicKey", "user", "cmd/posnet/internal/keyfile.FuzzKeys"},
	{"cmd/posnet/internal/keyfile.ReadAddress", "user", "cmd/posnet/internal/keyfile.FuzzKeys"},
	{"cmd/posnet/internal/genesis.Read", "user", "cmd/posnet/internal/genesis.FuzzFiles"},
	{"cmd/posnet/internal/genesis.addValidator", "user", "cmd/posnet/internal/genesis.FuzzFiles"},
	{"cmd/posnet/internal/daemon.podOrdinal", "pod", "cmd/posnet/internal/daemon.FuzzPodName"},
}

// Properties are fuzz targets that are about more than reading.
var Properties = map[string]string{
	"controllers/chainclient.FuzzAnswers": "what the operator believes of a pod's answers",
	"node/consensus.FuzzStep":             "what a core does with any history of events",
	"node/keys.FuzzVerifyAgreesWithBatch": "single and batch verification",
	"node/keys.FuzzVRFVerify":             "what the VRF accepts",
	"node/httpapi.FuzzBatch":              "whole batches through the API, in both forms",
	"node/httpapi.FuzzApprovals":          "the approvals of a transaction in JSON",
	"node/chain.FuzzCutBytes":             "the items of a batch of transactions, held to what the strict decoder says",
	"node/chain.FuzzBlockByHand":          "the reader of blocks that is written by hand, held to what the library's says",
	"node/chain.FuzzTxByHand":             "the reader of transactions that is written by hand, held to what the library's says",
	"node/snapshot.FuzzChunk":             "chunks of a state have one encoding",
	"node/chain.FuzzCutHeader":            "the header of a block without its body, held to what the strict decoder says",
	"node/keys.FuzzKeyFiles":              "the memory both readers of key files take",
}

// NoDecoders are functions that are named like decoders and read nothing from
// outside, or nothing that a decoder of the list has not read.
var NoDecoders = map[string]string{
	"cmd/posnet/internal/cosign.ReadWithCopies": "passes files to approval.Parse",

	"cmd/posnet/internal/recoverycmd.ParseReports": "passes its text to parseReports",

	"api/v1alpha1.POS.UnmarshalJSON": "keeps the text, which chain.ParsePOS reads",
	"node/stake.SetCache.Decode":     "it is DecodeSet with a memory, which a property test holds to what DecodeSet says",
	"node/ledger.Account.Decode":     "reads two integers that the ledger itself wrote",
	"node/ledger.ReadAccount":        "reads two integers that the ledger itself wrote",
	"node/ledger.ReadAccountAt":      "reads two integers that the ledger itself wrote",
	"node/textfile.ReadBytes":        "returns the bytes of a file as they are",
	"internal/recovery.ReadFile":     "passes a file to Parse",
	"node/tokenfile.ReadFirst":       "passes a file to Parse",
	"node/explorer.ParseNames":       "reads a setting that the owner of the node wrote",
	"node/gossip.ParseAnnounced":     "reads a setting that the owner of the node wrote",
	"node/gossip.ParseGuest":         "reads a setting that the owner of the node wrote",
	"node/chain.UnmarshalShort":      "is reached through the types that use it",
	"node.Config.ReadGenesis":        "keeps the result of invitation.ReadGenesis",
	"node.ParseUpgrade":              "reads a setting that the owner of the node wrote",
	"node.ParseSize":                 "reads a setting that the owner of the node wrote",
	"node/mempool.Pool.Decoded":      "looks up what Add has decoded",
	"node/replica.ReadDraw":          "reads from the store through Load and DecodeSet",
	"node/replica.ReadProposal":      "cuts in two what this node wrote",
	"node/chain.ParseDuration":       "reads a few typed letters",
	"node/statement.ParseMonth":      "passes its text to time.Parse",
	"node/statement.Reader.Read":     "adds up entries that are decoded already",

	"internal/archive.Archive.ReadRoot":    "compares names with a fixed list",
	"internal/archive.Archive.ReadGenesis": "passes an opened object to chain.ParseGenesis",
	"internal/archive.Archive.ReadSegment": "passes an opened object to decodeSegment",
	"internal/archive.Archive.ReadState":   "passes an opened object to decodeState",
	"internal/archive.Archive.ReadChunk":   "only hashes an opened object",

	"node/ledger.ReadAgreement":               "reads from the store through Load",
	"node/ledger.ReadAsset":                   "reads from the store through Load",
	"node/ledger.ReadKeys":                    "reads from the store through Load",
	"node/ledger.ReadTicket":                  "reads from the store through Load",
	"node/ledger.ReadVersion":                 "reads from the store through Load",
	"node/approval.ReadAgreement":             "combines answers that the API client has decoded",
	"cmd/posnet/internal/amounts.Asset.Parse": "passes its text to package chain",
}
