// Package bootstrap gives a network what its chain begins with: secrets, accounts and the genesis.
//
// Two geneses would be two chains with one name. Several mechanisms prevent that, each sufficient where it applies:
// there is no ceremony while status, the ConfigMap or any node knows of a genesis; every pod must attest with the
// ceremony secret that it has none; the ConfigMap is written with Create, which succeeds for only one of two operators;
// it is immutable and outlives the network; and the genesis depends only on the network, its accounts and the pods'
// identities, so a second ceremony with the same pods would create the same one. A network with spec.join holds no
// ceremony, and ignores an invitation to another chain.
package bootstrap
