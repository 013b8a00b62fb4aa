// Package workload keeps the StatefulSet of a network, its pods and the objects around them as declared.
//
// The StatefulSet controller creates pods and never replaces one. This package does, because it knows which validators
// vote: broken pods first, then one voter at a time, by eviction. Each call names the pod by UID, so an operator with a
// stale cache replaces nothing. On a chain that lacks its quorum a restart costs nothing, so a rollout continues, and a
// pod that stays unready is not a failed template.
package workload
