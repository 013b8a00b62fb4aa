// Package controllers is the operator: it runs the chain that each PoSNetwork declares.
//
// # One reconcile
//
// [Reconciler.Reconcile] has five phases. Each gets the results of the earlier ones as arguments:
//
//	observe   read pods, volumes, the stored genesis, the invitation and the nodes' answers into an observation
//	decide    compute a decision from it, in pure functions: replicas, disruption budget, genesis, stake, pods to replace
//	act       run the steps below, and collect their results in an outcome
//	diagnose  find what does not recover by itself, and why
//	status    compute the status, and write it if it has changed
//
// steps.go calls the steps, and is the only place where the result of one reaches another. Each required step needs
// the earlier ones to have succeeded:
//
//	recordBegun           record that the chain has had a block; if this fails, the other steps still run
//	syncCertificate       publish the API's authorities, and copy its certificate; if this fails, the other steps still run
//	ensureCeremonySecret  create the secret with which pods attest that they belong to this network
//	ensureTokenSecret     create the API token of a private network, or for spec.api.requireToken
//	deleteEmptyClaims     delete volume claims without a volume that were created for another spec
//	chooseTrustedBlock    find the block from which nodes join by snapshot, when one needs to
//	applyWorkload         apply the objects of package desired that differ; volume claims before their pods
//	ensureGenesis         use it, recover it from a node, take it from the invitation, or hold the ceremony
//	checkAccounts         check the keys of the treasury and the faucet
//	planPayments          choose the treasury's transactions: changes of stake, and refills of the pods' fees
//	recordHistory         store the pods' validators, lost ones and refills; if this fails, only the refills are skipped
//	syncStake             bring the stake on the chain to what is declared
//
// The maintenance steps follow. They do not depend on each other:
//
//	ensureRetention       set the owner references of the durable objects
//	keepRecoveries        store the recovery records that the pods have adopted
//	growVolumes           enlarge volumes
//	syncPodMetadata       update the metadata of pods, which also makes the kubelet refresh their volumes
//	replacePods           delete or evict outdated pods, as decided
//	retryMissingPods      make the StatefulSet controller retry missing pods
//	syncPeeringServices   apply the Services through which other owners reach pods, and record their addresses
//	replaceLost           delete the claim and the pod of a validator whose machine is gone, as decided
//	storeSignerRecords    record where brought keys sign, and which stopped validators may resume
//	removeServiceAccount  delete the operator's own ServiceAccount once another has replaced it
//	syncArchiveService    apply the Service of the archive pods, and label the pods to which it leads
//
// syncClients runs after any failure too, so that nothing delays a revocation. It keeps the tokens and the Secrets of
// spec.api.clients, with package clients. It only reads during a pause.
//
// syncCompanions runs last, also after a blocked step. It applies the pods beside the nodes, which run the backup, the
// exports, the webhooks and the desks, with package companion. It only reads during a pause.
//
// While spec.paused is set, only recordBegun, checkAccounts and storeSignerRecords run. report.go maps each step to its
// label in the metric of failed steps.
//
// # Problems and errors
//
// A step returns what the owner has to solve as problems, which become the Degraded condition. If it returns an error,
// classify determines how the reconcile continues:
//
//	blocked   the error is a problem; the remaining steps are skipped
//	refused   the API server's answer is a problem; the remaining steps are skipped, unless it was a maintenance step
//	conflict  the reconcile ends without a status write, and is repeated at once
//	failed    the reconcile ends without a status write, and is retried: status must not report what was not observed.
//	          After a maintenance step, it continues, writes the status, and is then retried.
//
// Conflicts and failures that last for a minute become a problem too, see failing.go.
//
// # Deadlines
//
// Whatever the network waits for has a deadline, unless policy.CurrentWait exempts it. progress.go defines progress, and
// keeps its time in the status. Failed requests to nodes count as a wait, and are part of its message.
//
// # Quorum
//
// The StatefulSet controller creates pods and never replaces one. This package does, because it knows which validators
// vote: broken pods first, then one voter at a time, by eviction. Each call names the pod by UID, so an operator with a
// stale cache replaces nothing.
//
// # One genesis
//
// Two geneses would be two chains with one name. Several mechanisms prevent that, each sufficient where it applies:
// there is no ceremony while status, the ConfigMap or any node knows of a genesis; every pod must attest with the
// ceremony secret that it has none; the ConfigMap is written with Create, which succeeds for only one of two operators;
// it is immutable and outlives the network; and the genesis depends only on the network, its accounts and the pods'
// identities, so a second ceremony with the same pods would create the same one. A network with spec.join holds no
// ceremony, and ignores an invitation to another chain.
//
// # One chain
//
// Validators with brought keys and empty volumes could finalise a second chain on the same genesis. begun.go tells the
// nodes that the chain has begun, so that they wait. observe_continuity.go finds a lost or forked chain.
//
// # Recovery
//
// The operator passes a recovery record to the pods only if the spec states its fingerprint; package recovering decides
// that. While the record is pending, the operator treats the chain as in doubt. halt.go finds a chain that lacks its
// quorum: a restart costs it nothing, so a rollout continues, and a pod that stays unready is not a failed template.
//
// # Private networks
//
// A node remembers that it is private, so a network stays private until spec.private is false. Its pods are guests of
// each other, which admits a new one before it has stake. The operator lists only a peer id that a pod has attested
// with the ceremony secret: any program may answer at a pod's address.
//
// # TLS
//
// Package apitls decides which certificate the pods serve. observeTLS lists the pods that have one in the context of
// the reconcile, so every request to them uses HTTPS, and accepts only the certificates that the operator has supplied.
//
// # At rest
//
// Reconciling a network that is as declared writes nothing. Its height changes all the time, and is written only
// together with another change, after a transaction, or every five minutes.
package controllers
