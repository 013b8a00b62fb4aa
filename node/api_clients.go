package node

import "github.com/posnet/posnet/node/tokenfile"

// clientsFile is the live file with the digests of tokens that the API accepts beside those of the token file. It does
// not make the API require a token. A mistake in one line neither keeps a revoked token, nor cuts off the others.
func (l *liveSettings) clientsFile() *liveFile {
	set := func(text string) error {
		clients, err := tokenfile.ParseClients(text)
		l.apiTokens.SetClients(clients...)
		l.clientsHash.Store(new(tokenfile.ClientsHash(clients))) // second, since it tells that they are accepted
		return err
	}
	reset := func() { _ = set("") } // an empty list is valid
	reset()
	return &liveFile{name: "clients", limit: maxLiveBytes, secret: true, set: set, reset: reset, revoke: reset}
}

// clientsInEffect returns the [tokenfile.ClientsHash] of the live file clients, or "" without a live directory.
func (l *liveSettings) clientsInEffect() string {
	if hash := l.clientsHash.Load(); hash != nil {
		return *hash
	}
	return ""
}
