package main

import (
	"io/fs"
	"slices"
	"strings"
)

// detectDomain returns the cluster's DNS domain from the search path of a pod in a namespace. root is the file system
// of that pod. The result is empty outside a cluster, and in a pod that does not use the cluster's DNS.
func detectDomain(root fs.FS, namespace string) string {
	text, err := fs.ReadFile(root, "etc/resolv.conf")
	if err != nil || namespace == "" {
		return ""
	}

	var search []string
	for line := range strings.Lines(string(text)) {
		if words := strings.Fields(line); len(words) > 0 && words[0] == "search" {
			search = words[1:] // the last such line counts
		}
	}

	// The kubelet writes NAMESPACE.svc.DOMAIN and svc.DOMAIN. Either alone may be a domain of the machine.
	for _, name := range search {
		domain, isOwn := strings.CutPrefix(name, namespace+".svc.")
		if isOwn && slices.Contains(search, "svc."+domain) {
			return strings.TrimSuffix(domain, ".")
		}
	}
	return ""
}
