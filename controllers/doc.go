// Package controllers is the operator: it runs the chain that each PoSNetwork declares.
//
// One reconcile of a network ([Reconciler.Reconcile]) reads the current state, takes ordered steps, and ends with at most one
// write of status. The steps are methods of pass, which holds what they have observed and decided:
//
//	observe    pods, volumes, the stored genesis, the invitation, and the answers of the nodes
//	decide     package policy: number of pods, disruption budget, genesis, pods to replace
//	secrets    the ceremony secret, with which pods attest that they belong to this network
//	claims     delete volume claims without a volume that were created for another spec
//	trust      the block from which nodes join by snapshot, when one needs to
//	workload   server-side apply of the objects of package desired, and only of those that differ; volume claims before their pods
//	genesis    use it, recover it from a node, take it from the invitation, or hold the ceremony
//	accounts   check the keys of the treasury and the faucet
//	stake      bring the stake on the chain to what is declared
//	retention  owner references of the durable objects
//	volumes    enlarge volumes
//	touch      metadata of pods, which also makes the kubelet refresh their volumes
//	replace    outdated pods, as decided
//	nudge      make the StatefulSet controller retry missing pods
//	peering    the Services through which other owners reach pods
//	diagnose   find what does not recover by itself, and why
//
// A step that finds something for the owner to do records a problem, which becomes the Degraded condition, and so does a request that the
// API server refuses. Any other failure of a step that later ones need ends the reconcile without a status write, and it is retried: status
// must not report what was not observed.
//
// # Quorum
//
// The StatefulSet controller creates pods and never replaces one. This package does, because it knows which validators vote:
// broken pods first, then one voter at a time, by eviction. Each call names the pod by UID, so an operator with a stale cache
// replaces nothing.
//
// # One genesis
//
// Two geneses would be two chains with one name. Several mechanisms prevent that, each sufficient where it applies: there is no
// ceremony while status, the ConfigMap or any node knows of a genesis; every pod must attest with the ceremony secret that it has
// none; the ConfigMap is written with Create, which succeeds for only one of two operators; it is immutable and outlives the network;
// and the genesis depends only on the network, its accounts and the pods' identities, so a second ceremony with the same pods
// would create the same one. A network with spec.join holds no ceremony, and ignores an invitation to another chain.
//
// # At rest
//
// Reconciling a network that is as declared writes nothing. Its height changes all the time, and is written only together with
// another change, or every five minutes.
package controllers
