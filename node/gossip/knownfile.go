package gossip

import (
	"bytes"
	"encoding/json"
	"fmt"
	"log/slog"
	"maps"
	"net/netip"
	"slices"
	"time"

	"golang.org/x/time/rate"

	"github.com/posnet/posnet/node/chain"
)

const (
	// MaxKnownPeersBytes bounds [Config.KnownPeers].
	MaxKnownPeersBytes = 256 << 10

	knownVersion = 1
	// saveInterval is the time between two writes while peers keep changing; a burst of them is written at once.
	saveInterval, saveBurst = 10 * time.Second, 10
)

// knownFile is the format in which the peers that were connected outlast a restart.
type knownFile struct {
	Version int                            `json:"version"`
	Peers   map[chain.PublicKey]*knownPeer `json:"peers"`
}

// readKnown decodes a knownFile, or returns no peers and what is wrong.
func readKnown(b []byte) (map[chain.PublicKey]*knownPeer, error) {
	var file knownFile
	if err := chain.CheckJSON(b); err != nil {
		return nil, err
	}
	if err := json.Unmarshal(b, &file); err != nil {
		return nil, err
	}

	if file.Version != knownVersion || len(file.Peers) > maxKnownPeers {
		return nil, fmt.Errorf("it has version %d and %d peers, and this node reads version %d with up to %d",
			file.Version, len(file.Peers), knownVersion, maxKnownPeers)
	}
	for key, k := range file.Peers {
		if k == nil || !k.valid() {
			return nil, fmt.Errorf("the entry of peer %s is damaged", key)
		}
	}
	return file.Peers, nil
}

func (k *knownPeer) valid() bool {
	validAddresses := len(k.Addresses) <= maxKnownAddrs && !slices.Contains(k.Addresses, netip.AddrPort{})
	validName := k.Name == "" || isNamed(k.Name)
	return validAddresses && validName && CheckOwner(k.Owner) == nil
}

// loadKnown takes over the peers that an earlier process has saved, unless the file is damaged.
func (d *discovery) loadKnown() {
	if d.savedPeers == nil {
		return
	}
	peers, err := readKnown(d.savedPeers)
	if err != nil {
		d.log.Warn("known peers ignored", slog.Any("error", err))
		return
	}
	maps.Copy(d.known, peers)
	maps.DeleteFunc(d.known, func(key chain.PublicKey, _ *knownPeer) bool { return IDOf(key) == d.self }) // saved under another key
}

// saveKnown writes the known peers whenever they have changed, and a last time when the network closes.
func (d *discovery) saveKnown(save func([]byte) error) {
	writes := rate.NewLimiter(rate.Every(saveInterval), saveBurst)
	saved := d.savedPeers
	failing := false // only the first failure in a row is logged
	for running := true; running; {
		running = pauseAbout(d.ctx, discoveryInterval)

		file, count := d.encodeKnown()
		needsFile := saved != nil || count > 0
		changed := needsFile && !bytes.Equal(file, saved)
		if !changed {
			continue
		}
		mayWrite := !running || writes.Allow()
		if !mayWrite {
			continue
		}

		err := save(file)
		if err == nil {
			saved = file
		} else if !failing {
			d.log.Warn("failed to save known peers", slog.Any("error", err))
		}
		failing = err != nil
	}
}

// encodeKnown returns the file of the known peers, and their number.
func (d *discovery) encodeKnown() (file []byte, count int) {
	d.mu.Lock()
	defer d.mu.Unlock()
	file, _ = json.Marshal(knownFile{knownVersion, d.known}) // cannot fail
	return file, len(d.known)
}
