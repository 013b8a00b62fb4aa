package bucket

import (
	"errors"
	"fmt"
	"net/http"
	"os"
	"strings"
	"sync"
	"time"

	"github.com/minio/minio-go/v7/pkg/credentials"

	"github.com/posnet/posnet/node/httpapi/connection"
	"github.com/posnet/posnet/pkg/program/terminal"
)

const (
	// tokenTimeout limits a request for temporary credentials.
	tokenTimeout = 10 * time.Second
	// profileTimeout limits the program that a profile names, which may ask a person.
	profileTimeout = 5 * time.Minute
	// metadataTimeout is short, because outside Amazon EC2 the instance metadata never answers.
	metadataTimeout = 2 * time.Second
	// searchInterval is how long requests stay anonymous before the sources are asked again.
	searchInterval = time.Minute

	// filesSource is the name of the source that reads a profile.
	filesSource = "the AWS files"
)

var (
	errNoCredentials  = errors.New("get credentials")
	errKeylessProfile = errors.New("the profile has no access key, and a role_arn in it is not assumed: " +
		`run eval "$(aws configure export-credentials --profile NAME --format env)", or use a second profile with ` +
		"credential_process = aws configure export-credentials --profile NAME --format process")
)

// source is a place that may have credentials.
type source struct {
	name     string
	provider credentials.Provider
	optional bool // it was not asked for, so its failure only means that it has none
}

// credentialSources returns the sources to ask, in order. It asks none of them. The transport is for a token service.
func (e environment) credentialSources(transport http.RoundTripper) ([]source, error) {
	id, secret := e.first("AWS_ACCESS_KEY_ID"), e.first("AWS_SECRET_ACCESS_KEY")
	if (id == "") != (secret == "") {
		return nil, errors.New("set both AWS_ACCESS_KEY_ID and AWS_SECRET_ACCESS_KEY, or neither")
	}
	if id != "" {
		key := credentials.Value{AccessKeyID: id, SecretAccessKey: secret, SessionToken: e.first("AWS_SESSION_TOKEN")}
		key.SignerType = credentials.SignatureV4
		return []source{{name: "AWS_ACCESS_KEY_ID", provider: &credentials.Static{Value: key}}}, nil
	}

	portal := &http.Client{Transport: transport, Timeout: tokenTimeout, CheckRedirect: connection.KeepTLS}
	files := source{name: filesSource, provider: &profile{portal: portal}, optional: e.first("AWS_PROFILE") == ""}

	// An IAM provider ignores AWS_EC2_METADATA_DISABLED. It asks the instance metadata unless it has a token file or a URI.
	role := &credentials.IAM{Client: &http.Client{Transport: &http.Transport{DisableKeepAlives: true}, Timeout: tokenTimeout}}
	role.Client.CheckRedirect = connection.KeepTLS
	role.EKSIdentity.TokenFile = e("AWS_WEB_IDENTITY_TOKEN_FILE")
	role.Container.CredentialsRelativeURI = e("AWS_CONTAINER_CREDENTIALS_RELATIVE_URI")
	role.Container.CredentialsFullURI = e("AWS_CONTAINER_CREDENTIALS_FULL_URI")

	switch {
	case role.EKSIdentity.TokenFile != "":
		role.Endpoint = e.first("AWS_ENDPOINT_URL_STS")
		role.Client.Transport = transport
		return []source{files, {name: "the web identity", provider: role}}, nil
	case role.Container.CredentialsRelativeURI != "" || role.Container.CredentialsFullURI != "":
		return []source{files, {name: "the container's identity", provider: role}}, nil
	case strings.EqualFold(e.first("AWS_EC2_METADATA_DISABLED"), "true") || e.customEndpoint() != "":
		return []source{files}, nil
	}
	role.Client.Timeout = metadataTimeout
	return []source{files, {name: "the instance metadata", provider: role, optional: true}}, nil
}

// profile reads the AWS files. A key in them has no expiry, so they are read again for each request.
type profile struct {
	credentials.FileAWSCredentials // as it was after the last success

	portal *http.Client // for single sign-on; the client that minio-go offers accepts only the answers of S3
}

// RetrieveWithCredContext hides the errors of the files' parser, which quote lines that may have a secret.
func (p *profile) RetrieveWithCredContext(*credentials.CredContext) (credentials.Value, error) {
	var (
		files credentials.FileAWSCredentials
		key   credentials.Value
	)
	result := make(chan error, 1)
	go func() { // minio-go runs a credential_process without a deadline
		var err error
		key, err = files.RetrieveWithCredContext(&credentials.CredContext{Client: p.portal})
		result <- err
	}()

	select {
	case <-time.After(profileTimeout):
		return credentials.Value{}, fmt.Errorf("the profile's credential_process has not ended within %s", profileTimeout)
	case err := <-result:
		if err != nil {
			return key, errors.New("the profile is missing, malformed or expired; check AWS_PROFILE with `aws configure list`")
		}
	}
	if key.AccessKeyID == "" {
		return key, errKeylessProfile
	}
	p.FileAWSCredentials = files
	return key, nil
}

// keyring provides the credentials of the first source that has any, and then stays with it. Without one, requests are
// anonymous. Unlike the chain of minio-go, it reports why a source has failed.
type keyring struct {
	sources []source

	mu       sync.Mutex
	chosen   *source // nil: anonymous
	key      credentials.Value
	searched time.Time
	keyless  bool // a search has passed over a default profile that has no key
}

func (k *keyring) Retrieve() (credentials.Value, error) { return k.RetrieveWithCredContext(nil) }

func (k *keyring) RetrieveWithCredContext(cc *credentials.CredContext) (credentials.Value, error) {
	k.mu.Lock()
	defer k.mu.Unlock()

	candidates := k.sources
	if k.chosen != nil {
		candidates = []source{{name: k.chosen.name, provider: k.chosen.provider}}
	}
	for _, s := range candidates {
		key, err := s.provider.RetrieveWithCredContext(cc)
		if err == nil && key.AccessKeyID == "" {
			err = errors.New("there is no access key")
		}
		if err == nil {
			k.chosen = &s
			k.key = key
			return key, nil
		}
		if !s.optional {
			return credentials.Value{}, fmt.Errorf("%w from %s: %w", errNoCredentials, s.name, withoutTokenFile(err))
		}
		if errors.Is(err, errKeylessProfile) {
			k.keyless = true
		}
	}

	k.searched = time.Now()
	return credentials.Value{SignerType: credentials.SignatureAnonymous}, nil
}

// withoutTokenFile replaces an error that repeats the name of a token's missing file. minio-go keeps only its text.
func withoutTokenFile(err error) error {
	for _, variable := range []string{"AWS_WEB_IDENTITY_TOKEN_FILE", "AWS_CONTAINER_AUTHORIZATION_TOKEN_FILE"} {
		file := os.Getenv(variable)
		//nolint:gosec // users name their own files
		if _, missing := os.Stat(file); missing != nil && file != "" && strings.Contains(err.Error(), file) {
			return fmt.Errorf("%s: %w", variable, terminal.HideSecret(missing))
		}
	}
	return err
}

func (k *keyring) IsExpired() bool {
	k.mu.Lock()
	defer k.mu.Unlock()

	if k.chosen == nil {
		return time.Since(k.searched) > searchInterval
	}
	return k.chosen.provider.IsExpired()
}

// origin names the source of the credentials. It is empty while requests are anonymous.
func (k *keyring) origin() string {
	k.mu.Lock()
	defer k.mu.Unlock()

	if k.chosen == nil {
		return ""
	}
	return k.chosen.name
}

func (k *keyring) sawKeylessProfile() bool {
	k.mu.Lock()
	defer k.mu.Unlock()
	return k.keyless
}

// redact removes the secrets from a server's text.
func (k *keyring) redact(text string) string {
	k.mu.Lock()
	defer k.mu.Unlock()

	for _, secret := range []string{k.key.SessionToken, k.key.SecretAccessKey} {
		if secret != "" {
			text = strings.ReplaceAll(text, secret, "[secret]")
		}
	}
	return text
}
