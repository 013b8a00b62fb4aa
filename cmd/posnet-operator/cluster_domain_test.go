package main

import (
	"testing"
	"testing/fstest"
)

func TestTheClusterDomainIsReadOnlyFromTheSearchPathOfAPod(t *testing.T) {
	t.Parallel()
	const ofPod = "nameserver 10.96.0.10\nsearch ops.svc.corp.example svc.corp.example corp.example lan\noptions ndots:5\n"
	for name, c := range map[string]struct{ file, namespace, want string }{
		"a pod":                    {ofPod, "ops", "corp.example"},
		"final dots":               {"search ops.svc.corp.example. svc.corp.example.", "ops", "corp.example"},
		"a namespace named svc":    {"search svc.svc.cluster.local svc.cluster.local", "svc", "cluster.local"},
		"no namespace":             {ofPod, "", ""},
		"a machine":                {"search svc.corp.example corp.example", "ops", ""},
		"half of a pod's path":     {"search ops.svc.corp.example", "ops", ""},
		"a comment":                {"# search ops.svc.corp.example svc.corp.example", "ops", ""},
		"a path that was replaced": {ofPod + "search lan\n", "ops", ""},
	} {
		root := fstest.MapFS{"etc/resolv.conf": {Data: []byte(c.file)}}
		if got := detectDomain(root, c.namespace); got != c.want {
			t.Errorf("%s: got %q, want %q", name, got, c.want)
		}
	}
	if got := detectDomain(fstest.MapFS{}, "ops"); got != "" {
		t.Errorf("without the file: got %q", got)
	}
}
