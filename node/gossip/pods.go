package gossip

import (
	"sync"

	"github.com/posnet/posnet/node/chain"
)

// These bound the memory for what seeds claim.
const (
	maxPods      = 1024
	maxPodLength = 256 // of an address and a UID together
)

// Pod is where a node claims to run. Nothing proves it, so it serves only as a name in logs.
type Pod struct {
	NetworkUID string
	Ordinal    uint64
}

// pods remembers the pods of the seeds, also after they have gone.
type pods struct {
	mu        sync.Mutex
	byAddress map[string]Pod
}

func (p *pods) add(address string, pod Pod) {
	if pod.NetworkUID == "" || len(address)+len(pod.NetworkUID) > maxPodLength {
		return
	}

	p.mu.Lock()
	defer p.mu.Unlock()
	if p.byAddress == nil || len(p.byAddress) >= maxPods {
		p.byAddress = map[string]Pod{}
	}
	p.byAddress[address] = pod
}

// PodOf returns the pod of a validator whose API has answered as a seed since this node started.
func (n *Network) PodOf(validator chain.Address) (pod Pod, known bool) {
	p := &n.discovery.pods
	p.mu.Lock()
	defer p.mu.Unlock()
	pod, known = p.byAddress[validator.String()]
	return pod, known
}
