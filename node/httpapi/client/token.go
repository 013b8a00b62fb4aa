package client

import (
	"errors"
	"fmt"
	"os"
	"strings"

	"github.com/posnet/posnet/node/httpapi/api"
	"github.com/posnet/posnet/node/tokenfile"
)

// tokenFromEnvironment returns POSNET_API_TOKEN, else a token of the file that POSNET_API_TOKEN_FILE names, else "".
func tokenFromEnvironment() (string, error) {
	token := strings.TrimSpace(os.Getenv("POSNET_API_TOKEN"))
	file := strings.TrimSpace(os.Getenv("POSNET_API_TOKEN_FILE"))
	if token != "" || file == "" {
		return token, nil
	}

	token, err := tokenfile.ReadFirst(file)
	if err != nil {
		return "", fmt.Errorf("POSNET_API_TOKEN_FILE: %w", err)
	}
	return token, nil
}

// explainMissingToken makes the refusal of a request without a token say why the client has none. A file that cannot be
// read is no error before that: the variable also configures nodes, and some requests need no token.
func (c *Client) explainMissingToken(err error) error {
	refusal, ok := errors.AsType[*Error](err)
	lacksToken := c.Token == "" && c.tokenErr != nil
	if ok && refusal.Code == api.CodeUnauthorized && lacksToken {
		refusal.Message = "this node requires a token, but none could be read from " + c.tokenErr.Error()
	}
	return err
}
