package livesettings

import (
	"cmp"
	"errors"
	"fmt"
	"maps"
	"slices"
	"strings"

	"github.com/posnet/posnet/node/httpapi"
	"github.com/posnet/posnet/pkg/files/textfile"
	"github.com/posnet/posnet/pkg/files/tokenfile"
	"github.com/posnet/posnet/pkg/program/terminal"
)

// APITokens returns the tokens that the API accepts. The result follows later changes of their files.
func (s *Settings) APITokens() *httpapi.Tokens { return &s.apiTokens }

// AddTokenFile reads the tokens of the API. Unlike the other files, theirs must exist and have an entry when the process
// starts. An invalid line only grants no access: a running node accepts it too, so it would otherwise stop each validator
// at its next restart.
func (s *Settings) AddTokenFile(path string) (err error) {
	tokens := &settingFile{
		name: "api-token-file", path: path, limit: tokenfile.MaxBytes, secret: true,
		set: s.setAPITokens, revoke: func() { s.apiTokens.Set() },
	}
	if s.memory.pipedTokens != nil || textfile.IsPipe(path) {
		err = s.setPipedTokens(path)
	} else {
		s.files = append(s.files, tokens)
		_, err = tokens.load()
	}

	_, invalidLine := errors.AsType[*tokenfile.LineError](err)
	switch {
	case err == nil:
	case invalidLine, s.memory.Restarted:
		s.warnOfAccess(tokens, err)
	default:
		return fmt.Errorf("--api-token-file: %w", terminal.HideSecret(err))
	}

	s.loggedClients = s.apiTokens.Clients()
	s.log.Info("API tokens loaded", "clients_added", namesOnlyIn(s.loggedClients, nil))
	return nil
}

// logClientChanges names the clients whose tokens have changed. One whose token was replaced is in both lists.
func (s *Settings) logClientChanges() {
	if s.loggedClients == nil {
		return
	}

	before, now := s.loggedClients, s.apiTokens.Clients()
	if !maps.Equal(before, now) {
		s.log.Info("API tokens changed",
			"clients_added", namesOnlyIn(now, before), "clients_revoked", namesOnlyIn(before, now))
	}
	s.loggedClients = now
}

// namesOnlyIn lists the names of the clients that the other set lacks.
func namesOnlyIn(clients, other map[tokenfile.Client]bool) string {
	var names []string
	for client := range clients {
		if !other[client] {
			names = append(names, cmp.Or(client.Name, "(unnamed)"))
		}
	}
	slices.Sort(names)
	return strings.Join(slices.Compact(names), ", ")
}

// setPipedTokens accepts the tokens of a pipe until the process ends. Reading it again would block, or revoke them.
func (s *Settings) setPipedTokens(path string) error {
	if s.memory.pipedTokens == nil {
		text, err := textfile.Read(path, tokenfile.MaxBytes)
		if err != nil {
			return err
		}
		s.memory.pipedTokens = text
	}
	return s.setAPITokens(string(s.memory.pipedTokens))
}

// setAPITokens accepts the tokens in the text of the file and those derived from them, also if it returns an error: a
// mistake in one line must not keep a revoked token valid.
func (s *Settings) setAPITokens(text string) error {
	tokens, err := tokenfile.Parse([]byte(text))
	s.apiTokens.Set(tokenfile.WithDerived(tokens)...)
	return err
}

// clientsFile is the live file with the digests of tokens that the API accepts beside those of the token file. It does
// not make the API require a token. A mistake in one line neither keeps a revoked token, nor cuts off the others.
func (s *Settings) clientsFile() *settingFile {
	set := func(text string) error {
		clients, err := tokenfile.ParseClients(text)
		s.apiTokens.SetClients(clients...)
		s.clientsHash.Store(new(tokenfile.ClientsHash(clients))) // second, since it tells that they are accepted
		return err
	}
	reset := func() { _ = set("") } // an empty list is valid
	reset()
	return &settingFile{name: "clients", limit: maxFileBytes, secret: true, set: set, reset: reset, revoke: reset}
}

// ClientsHash returns the [tokenfile.ClientsHash] of the live file clients, or "" without a live directory.
func (s *Settings) ClientsHash() string {
	if hash := s.clientsHash.Load(); hash != nil {
		return *hash
	}
	return ""
}
