package httpapitest

import (
	"github.com/posnet/posnet/node/httpapi"
	"github.com/posnet/posnet/pkg/files/tokenfile"
)

// Tokens returns tokens without names that may read and submit.
func Tokens(secrets ...string) *httpapi.Tokens {
	list := make([]tokenfile.Token, len(secrets))
	for i, secret := range secrets {
		list[i].Secret = secret
	}

	tokens := &httpapi.Tokens{}
	tokens.Set(list...)
	return tokens
}
