// Package fakecluster is a cluster in memory, on which the tests of the operator run whole reconciles. Only tests import it.
//
// [New] takes a spec, [Cluster.Operator] starts an operator, and [Cluster.UntilReady] reconciles. [Cluster.WantCondition]
// and [EventsWith] check the result. The other clusters embed that one, and add a subject such as the backup.
//
// It imports package controllers, so a subject's tests that use it are in an external test package. A helper belongs here
// once the tests of two packages need it.
package fakecluster
