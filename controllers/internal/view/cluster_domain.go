package view

import (
	"slices"

	"github.com/posnet/posnet/controllers/desired"
)

// Domains is what the operator knows of the cluster's DNS domain. A cluster's DNS may answer for several, so a
// difference between them proves nothing by itself.
type Domains struct {
	// Configured is the value of --cluster-domain.
	Configured string
	// Detected is the domain of the operator's own pod; empty if it is unknown.
	Detected string
}

// Doubts reports whether a domain, which may be empty, differs from the configured or the detected one.
func (d Domains) Doubts(domain string) bool {
	return domain != "" && (domain != d.Configured || d.Contradicts(domain))
}

// Contradicts reports whether the operator's own pod is known to have another domain.
func (d Domains) Contradicts(domain string) bool { return d.Detected != "" && domain != d.Detected }

// For returns the domain of all that is rendered for a network now. That is the configured one, unless the operator's
// pod contradicts it: a mistyped value must not reach a network that has a better one.
func (d Domains) For(cl *Cluster) string {
	live := cl.TemplateDomain()
	liveMayWork := live != "" && (live == d.Detected || !cl.TemplateIsolates())
	if d.Contradicts(d.Configured) && liveMayWork {
		return live
	}
	return d.Configured
}

// TemplateDomain is the cluster domain in the template of the StatefulSet; empty without one.
func (cl *Cluster) TemplateDomain() string {
	if cl.StatefulSet == nil {
		return ""
	}
	return desired.ClusterDomainOf(&cl.StatefulSet.Spec.Template.Spec)
}

// TemplateIsolates reports whether a pod with the cluster domain of the StatefulSet's template finds no peer.
func (cl *Cluster) TemplateIsolates() bool {
	return slices.ContainsFunc(cl.Pods, func(v *Pod) bool { return v.Isolated && v.Domain() == cl.TemplateDomain() })
}

// Domain is the cluster domain in which the node seeks its peers.
func (v *Pod) Domain() string { return desired.ClusterDomainOf(&v.Pod.Spec) }
