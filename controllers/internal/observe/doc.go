// Package observe reads a network from the cluster and from its nodes into a [view.Observation]. It writes nothing.
//
// Package apitls decides which certificate the pods serve. This package lists the pods that have one in the context of the
// reconcile, so every request to them uses HTTPS, and accepts only the certificates that the operator has supplied.
//
// A node remembers that it is private, so a network stays private until spec.private is false. Its pods are guests of
// each other, which admits a new one before it has stake. The operator lists only a peer id that a pod has attested
// with the ceremony secret: any program may answer at a pod's address.
package observe
