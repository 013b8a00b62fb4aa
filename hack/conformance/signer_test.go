//go:build unix

package conformance

import (
	"bytes"
	"fmt"
	"io"
	"net/http"
	"os"

	"github.com/posnet/posnet/node/keys"
)

// signerVariable makes the test program a --signer-command, which asks the URL in the variable.
const signerVariable = "CONFORMANCE_SIGNER_URL"

func signAt(url string) error {
	message, err := os.ReadFile(os.Getenv("POSNET_MESSAGE_FILE"))
	if err != nil {
		return err
	}
	response, err := http.Post(url, "application/octet-stream", bytes.NewReader(message))
	if err != nil {
		return err
	}
	defer response.Body.Close()

	if response.StatusCode != http.StatusOK {
		return fmt.Errorf("the signer answered %s", response.Status)
	}
	_, err = io.Copy(os.Stdout, response.Body)
	return err
}

// signing is the behaviour of a key service. A gateway serves it, so that it can have the faults of a node.
func signing(key keys.PrivateKey) behaviour {
	return func(r *request) *answer {
		signature := key.Sign(r.body)
		return &answer{status: http.StatusOK, header: http.Header{}, body: signature[:]}
	}
}

// signedBy replaces the key file by a key service.
func signedBy(signer *gateway) option {
	return func(s *settings) {
		s.KeyFile = ""
		s.SignerURL = signer.url + "/sign"
	}
}
