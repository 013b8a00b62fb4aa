// Package controllers is the operator: it runs the chain that each PoSNetwork declares.
//
// This package has the order of a reconcile, and the status. Each subject, such as the volumes or the treasury, is a
// package below internal. Subjects do not import each other, and each gets only the Input that inputs.go gives it.
//
// # One reconcile
//
// [Reconciler.Reconcile] runs the list in steps.go, and then writes the status:
//
//	observe   read pods, volumes, the stored genesis, the invitation and the nodes' answers into a view.Observation
//	decide    compute a decision from it, in pure functions: replicas, disruption budget, genesis, stake, pods to replace
//	act       carry out the decision, one subject after the other
//	diagnose  find what does not recover by itself, and why
//	status    compute the status, write it if it has changed, and emit the events for its changes
//
// Each entry of the list says when it runs, such as during a pause or after a failure. step_calls.go is the only place
// where the result of one step reaches another.
//
// # Problems and errors
//
// A step returns what the owner has to solve as problems, which become the Degraded condition. If it returns an error,
// kube.Classify determines how the reconcile continues:
//
//	blocked   the error is a problem
//	refused   the API server's answer is a problem
//	conflict  the reconcile ends without a status write, and is repeated at once
//	postponed the write waits for the next reconcile, which follows the status write at once
//	failed    the reconcile ends without a status write, and is retried: status must not report what was not observed.
//	          After a maintenance step, it continues, writes the status, and is then retried.
//
// A maintenance step is a write that no later step needs. If any other step is blocked or refused, the remaining ones are
// skipped. Once the chain runs, the steps that start pods skip no others either, so one refused object stops only what needs it.
// A step with independent writes joins their errors, and each is classified by itself.
// After a write has timed out, the further ones of that reconcile fail without a request, see internal/kube/timeouts.go.
// After one that was only slow, they are postponed, see internal/kube/slow_writes.go.
// Conflicts and failures that last for a minute become a problem too, see failing.go.
//
// # Deadlines
//
// Whatever the network waits for has a deadline, unless policy.CurrentWait exempts it. progress.go defines progress, and
// keeps its time in the status. Failed requests to nodes count as a wait, and are part of its message.
//
// # Recovery
//
// The operator passes a recovery record to the pods only if the spec states its fingerprint; package recovering decides
// that. While the record is pending, the operator treats the chain as in doubt, see view.ChainCheck.
//
// # Admission
//
// A platform's admission may adjust what the operator writes, and that counts as declared. Package kube records the API
// server's answer on the object. For the pod template, package observe asks by a dry run whether a difference is an edit.
// A step remembers and announces a write only after it has succeeded.
//
// # At rest
//
// Reconciling a network that is as declared writes nothing. Its height changes all the time, and is written only
// together with another change, after a transaction, or every five minutes.
package controllers
