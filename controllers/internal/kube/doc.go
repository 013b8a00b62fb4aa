// Package kube reads and writes the Kubernetes objects of one network, and classifies the errors of doing so.
//
// It changes no object that belongs to something else, and writes only what differs: at rest, the operator writes nothing.
// What admission makes of its own write, such as a raised request or the image of a mirror, is no difference.
package kube
