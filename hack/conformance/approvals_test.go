//go:build unix

package conformance

import (
	"bytes"
	"encoding/hex"
	"encoding/json"
	"fmt"
	"slices"
	"strings"

	"github.com/posnet/posnet/node/chain"
	"github.com/posnet/posnet/node/keys"
)

// approved is tx with approvals for the payer's account.
func (s *scene) approved(tx chain.Tx, by ...keys.PrivateKey) *chain.SignedTx {
	signed := &chain.SignedTx{Tx: tx}
	for _, key := range by {
		signer := chain.Signer{Account: addressOf(s.payer), Key: addressOf(key)}
		s.must(signed.AddApproval(chain.Approve(s.genesis, tx.ID(), signer, key.Sign)))
	}
	return signed
}

// file writes an approval file as docs/client-rules.md specifies it, without the code of any client. The name may be empty.
func (s *scene) file(name string, tx chain.Tx, by ...keys.PrivateKey) string {
	fields := object{
		"version":     1,
		"genesisHash": s.genesis,
		"tx":          hex.EncodeToString(chain.Encode(&tx)),
		"approvals":   append([]chain.Approval{}, s.approved(tx, by...).Approvals...),
	}
	if name != "" {
		fields["version"] = 3
		fields["name"] = name
	}

	text, err := json.Marshal(fields)
	s.must(err)
	return string(text)
}

// namedInWhiteSpace gives a file of version 1 a name as earlier releases did: its bits follow the opening brace.
func namedInWhiteSpace(file, name string) string {
	var bits strings.Builder
	for _, b := range []byte(name) {
		fmt.Fprintf(&bits, "%08b", b)
	}
	return "{" + strings.NewReplacer("0", " ", "1", "\t").Replace(bits.String()) + strings.TrimPrefix(file, "{")
}

// reformatted is a file as an editor may save it: with other white space, and its fields in another order.
func (s *scene) reformatted(file string) string {
	var fields object
	s.must(json.Unmarshal([]byte(file), &fields))
	text, err := json.MarshalIndent(fields, "", "\t")
	s.must(err)
	return string(text)
}

func (s *scene) expectNamed(file, name string) {
	s.t.Helper()
	var fields struct {
		Version int
		Name    string
	}
	s.must(json.Unmarshal([]byte(file), &fields))
	if fields.Version != 3 || fields.Name != name {
		s.t.Fatalf("the file has version %d and the name %q, want 3 and %q", fields.Version, fields.Name, name)
	}
}

// keysChange lets any need of these keys speak for the payer's account.
func (s *scene) keysChange(serial, need uint64, holders ...keys.PrivateKey) chain.Tx {
	next := chain.Keys{Pay: need, Admin: need}
	for _, key := range holders {
		next.Keys = append(next.Keys, addressOf(key))
	}
	slices.SortFunc(next.Keys, func(a, b chain.Address) int { return bytes.Compare(a[:], b[:]) })

	tx := chain.Tx{Kind: chain.TxKeys, To: addressOf(s.payer), Payload: chain.KeysPayload(serial, next)}
	return s.ticketed(fmt.Sprint("keys-", serial), tx)
}

// twoOfThree hands the payer's account to three new keys.
func (s *scene) twoOfThree() (alice, bob, carol keys.PrivateKey) {
	alice, bob, carol = newKey(), newKey(), newKey()
	s.must(s.chain.finalise(s.approved(s.keysChange(1, 2, alice, bob, carol), s.payer, alice, bob)))
	return alice, bob, carol
}

// replaceKey hands the payer's account to one new key.
func (s *scene) replaceKey() keys.PrivateKey {
	next := newKey()
	s.must(s.chain.finalise(s.approved(s.keysChange(1, 1, next), s.payer, next)))
	return next
}

func (c *caller) propose(d deal) *call {
	return c.settle(d, operation{Op: "propose", Name: d.name, Memo: d.name, Parts: d.parts, For: addressOf(c.scene.payer).String()})
}

// proposed returns a new file for a deal. Only that of the command line has an approval.
func (s *scene) proposed(c *caller, d deal) string {
	s.t.Helper()
	return s.expect(c.propose(d), succeeded).File
}

func (c *caller) merge(files ...string) *call { return c.read("merge", operation{Files: files}) }

func (c *caller) approve(file string, account keys.PrivateKey) *call {
	op := operation{Op: "approve", File: file, For: addressOf(account).String()}
	return c.start("approve with "+c.client.name, nil, func() report { return c.perform(op) })
}

func (c *caller) send(d deal, file string) *call {
	return c.settle(d, operation{Op: "send", File: file})
}

// expectMissing waits for an approval, checks how many more are needed, and returns the file.
func (s *scene) expectMissing(c *call, want uint64) string {
	s.t.Helper()
	s.expect(c, succeeded)
	if c.Missing != want {
		s.t.Fatalf("%s: %d approvals are missing, want %d", c.what, c.Missing, want)
	}
	return c.File
}

// expectUnsent waits for the sending of a file that must leave its ticket unused.
func (s *scene) expectUnsent(c *call, result string) {
	s.t.Helper()
	s.expect(c, result)
	if s.usedBy(c.deal.name) != nil {
		s.t.Fatalf("%s has used its ticket", c.what)
	}
}

// clientAfter is the client that is n places after the one under test.
func (s *scene) clientAfter(n int) *client {
	return clients[(slices.Index(clients, s.client)+n)%len(clients)]
}
