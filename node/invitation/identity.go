package invitation

import (
	"bytes"
	"cmp"
	"encoding/json"
	"errors"
	"fmt"
	"strings"

	"github.com/posnet/posnet/node/chain"
	"github.com/posnet/posnet/node/keys"
	"github.com/posnet/posnet/pkg/files/textfile"
)

// IdentityKey is the name of the identity file, in a data directory and in the ConfigMap of a PoSNetwork.
const IdentityKey = "identity.json"

// Identity is a validator that an owner brings into a genesis. The proofs cover the embedded identity only.
type Identity struct {
	chain.Identity
	// Announce is the HOST:PORT where others reach its port for peers. Empty: it only dials out.
	Announce string `json:"announce,omitzero"`
	// Treasury is the account that holds its stake and its owner's POS. Zero: the validator's own account.
	Treasury chain.Address `json:"treasury,omitzero"`
}

// Staker is the account that holds the validator's stake in the genesis, and can take it back.
func (id *Identity) Staker() chain.Address { return cmp.Or(id.Treasury, id.Address) }

// MarshalIdentities returns an identity file: one identity as an object, several as an array.
func MarshalIdentities(list ...Identity) ([]byte, error) {
	var v any = list
	if len(list) == 1 {
		v = &list[0]
	}
	b, err := json.MarshalIndent(v, "", "  ")
	return append(b, '\n'), err
}

// ParseIdentities reads an identity file and verifies the proofs of possession. It returns at least one identity.
// Errors continue a sentence that begins with the name of the file.
func ParseIdentities(file []byte) (list []Identity, err error) {
	if len(file) > MaxBytes {
		return nil, fmt.Errorf("is not an identity: %w: at most %d bytes are allowed", textfile.ErrTooLarge, MaxBytes)
	}

	entries := make([]struct { // textfile.JSON reads no embedded structure
		NetworkUID     string              `json:"networkUID"`
		Ordinal        uint64              `json:"ordinal"`
		Address        chain.Address       `json:"address"`
		Keys           chain.ValidatorKeys `json:"keys"`
		AccountProof   chain.Signature     `json:"accountProof"`
		ConsensusProof chain.Signature     `json:"consensusProof"`
		VRFProof       chain.Signature     `json:"vrfProof"`
		PeerProof      chain.Signature     `json:"peerProof"`
		Announce       string              `json:"announce,omitzero"`
		Treasury       chain.Address       `json:"treasury,omitzero"`
	}, 1)
	var into any = &entries[0]
	if file = textfile.Clean(file); bytes.HasPrefix(bytes.TrimSpace(file), []byte("[")) {
		into = &entries
	}
	doubts, err := textfile.JSON(file, into)
	if len(entries) == 0 {
		doubts = append(doubts, "the list is empty")
	}
	if err == nil && doubts != nil {
		err = errors.New(strings.Join(doubts, "; "))
	}
	if err != nil {
		return nil, fmt.Errorf("is not an identity of 'posnet init' or of a PoSNetwork: %w", err)
	}
	for _, e := range entries {
		id := chain.Identity{
			NetworkUID: e.NetworkUID, Ordinal: e.Ordinal, Address: e.Address, Keys: e.Keys,
			AccountProof: e.AccountProof, ConsensusProof: e.ConsensusProof, VRFProof: e.VRFProof, PeerProof: e.PeerProof,
		}
		m := chain.IdentityMessage(&id)
		if !keys.Verify(id.Address, m, id.AccountProof) || !keys.Verify(id.Keys.Consensus, m, id.ConsensusProof) ||
			!keys.Verify(id.Keys.VRF, m, id.VRFProof) || !keys.Verify(id.Keys.Peer, m, id.PeerProof) {
			return nil, fmt.Errorf("was altered: a key of %s has no proof of possession", id.Address)
		}
		list = append(list, Identity{id, e.Announce, e.Treasury})
	}
	return list, nil
}
