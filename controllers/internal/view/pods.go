package view

import "github.com/posnet/posnet/controllers/internal/lists"

// Pods is validator pods, in the order of their ordinals.
type Pods []*Pod

// AllRunning reports whether there are pods and every wanted one runs, so that only the nodes are waited for.
func (pods Pods) AllRunning(wanted int32) bool {
	return len(pods) >= max(1, int(wanted)) && lists.Every(pods, (*Pod).Running)
}

// WithGenesis are the pods whose nodes report a genesis.
func (pods Pods) WithGenesis() []*Pod {
	return lists.Filter(pods, func(v *Pod) bool { return v.Node != nil && v.Node.GenesisHash != "" })
}

// Ordinals are those of the pods that match.
func (pods Pods) Ordinals(matches func(*Pod) bool) (list []int32) {
	for _, v := range lists.Filter(pods, matches) {
		list = append(list, v.Ordinal)
	}
	return list
}

// TokenFor returns the token for the node at an IP address, or "" if it asks for none.
func (pods Pods) TokenFor(host string) string {
	v := lists.Find(pods, func(v *Pod) bool { return v.Running() && v.Pod.Status.PodIP == host })
	if v == nil {
		return ""
	}
	return v.Token.Value
}

// ProtocolOf is the newest version that every pod supports, and which pods support no newer one.
func ProtocolOf(pods []*Pod) (version uint64, last []int32) {
	for _, v := range pods {
		switch known := v.SupportedProtocol(); {
		case version == 0 || known < version:
			version, last = known, []int32{v.Ordinal}
		case known == version:
			last = append(last, v.Ordinal)
		}
	}
	return version, last
}
