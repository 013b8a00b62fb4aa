// Package view is what a reconcile knows about a network. It reads no cluster, node or clock.
//
// Package observe fills an [Observation], and only package controllers gets all of it. A subject gets the fields and the
// parts that its Input lists. Each part answers the questions of one topic that several subjects ask:
//
//	Cluster      the network, its StatefulSet, pods, volume claims and genesis
//	Validators   the validator set, and which pod runs which validator
//	PodTemplate  which pods have the newest template, and whether a new pod could start
//	Liveness     whether the chain can finalise blocks
//	Peers        where other owners reach the pods
//
// A question that only one subject asks belongs in that subject.
package view
