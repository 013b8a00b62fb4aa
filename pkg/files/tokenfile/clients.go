package tokenfile

import (
	"cmp"
	"crypto/sha256"
	"encoding/hex"
	"errors"
	"fmt"
	"strings"
)

var errNotClient = errors.New("is not SHA256 NAME [read-only]: write the token's digest in 64 hexadecimal digits, " +
	"a name of up to 30 letters, digits and . _ - @, and read-only exactly so")

// Digest is the SHA-256 of a token. It can be published only if the token is too random to guess.
type Digest [sha256.Size]byte

// DigestOf returns the digest of what a client sends.
func DigestOf(secret string) Digest { return sha256.Sum256([]byte(secret)) }

// String returns the digest in hexadecimal.
func (d Digest) String() string { return hex.EncodeToString(d[:]) }

// MarshalText implements [encoding.TextMarshaler].
func (d Digest) MarshalText() ([]byte, error) { return []byte(d.String()), nil }

// UnmarshalText implements [encoding.TextUnmarshaler].
func (d *Digest) UnmarshalText(text []byte) error {
	if len(text) != hex.EncodedLen(len(d)) {
		return errors.New("a digest has 64 hexadecimal digits")
	}
	_, err := hex.Decode(d[:], text)
	return err
}

// Client is a token of which a node knows only the digest.
type Client struct {
	Digest   Digest
	Name     string // what logs show
	ReadOnly bool   // it may not submit transactions
}

// ParseClients returns the entries of a list with lines of SHA256 NAME [read-only], and comments as in a list of tokens.
// The list may be empty.
//
// The error is the first [*LineError]; the entries of the other lines are returned with it. It never quotes the text.
func ParseClients(text string) (clients []Client, err error) {
	number := 0
	for line := range strings.Lines(text) {
		number++
		words := wordsOf(line)
		if len(words) == 0 {
			continue
		}

		client, valid := parseClient(words)
		if !valid {
			err = cmp.Or(err, error(&LineError{Number: number, Err: errNotClient}))
			continue
		}
		clients = append(clients, client)
	}
	return clients, err
}

// parseClient requires the name, so that an application may be called read-only.
func parseClient(words []string) (client Client, valid bool) {
	client.ReadOnly = len(words) == 3 && words[2] == readOnly
	if len(words) != 2 && !client.ReadOnly {
		return Client{}, false
	}

	client.Name = words[1]
	err := client.Digest.UnmarshalText([]byte(words[0]))
	return client, err == nil && validName.MatchString(client.Name)
}

// FormatClients returns the text that [ParseClients] reads.
func FormatClients(clients []Client) string {
	var text strings.Builder
	for _, c := range clients {
		fmt.Fprintf(&text, "%s %s", c.Digest, c.Name)
		if c.ReadOnly {
			text.WriteString(" " + readOnly)
		}
		text.WriteString("\n")
	}
	return text.String()
}

// ClientsHash identifies a list in 16 hexadecimal digits. A node reports it, so that the list's author can tell when the
// list is in effect.
func ClientsHash(clients []Client) string {
	sum := sha256.Sum256([]byte(FormatClients(clients)))
	return hex.EncodeToString(sum[:8])
}
