package bucket

import (
	"fmt"
	"net/http"
	"strings"

	"github.com/minio/minio-go/v7"
	"github.com/minio/minio-go/v7/pkg/s3utils"
)

// permission is what a call needs, by its name at Amazon.
type permission string

const (
	mayGet  permission = "s3:GetObject"
	mayList permission = "s3:ListBucket"
	mayPut  permission = "s3:PutObject"
)

// atGoogle has the names of the permissions in Google Cloud Storage, where replacing an object counts as deleting it.
var atGoogle = map[permission]string{
	mayGet:  "storage.objects.get",
	mayList: "storage.objects.list",
	mayPut:  "storage.objects.create, and storage.objects.delete to replace an object,",
}

// explainRefusal repeats the server's reason, and says what to do.
func (s *s3) explainRefusal(refusal minio.ErrorResponse, needs permission, record *exchange) error {
	if refusal.Code == minio.NoSuchKey && needs == mayGet {
		return ErrNotFound
	}

	reason := strings.TrimSpace(refusal.Code + ": " + refusal.Message + " " + record.details)
	reason = strings.TrimSuffix(s.keys.redact(reason), ".")
	return fmt.Errorf("%s answered %.2000s; %s", record.server, reason, s.adviseOnRefusal(refusal, needs))
}

func (s *s3) adviseOnRefusal(refusal minio.ErrorResponse, needs permission) string {
	origin := s.keys.origin()
	switch refusal.Code {
	case minio.NoSuchBucket:
		return fmt.Sprintf("create the bucket %s, or correct the URL", s.bucket)
	case minio.NoSuchKey: // the server has taken the bucket's name for that of an object
		return "check that AWS_ENDPOINT_URL names the server, without the bucket"
	case "InvalidAccessKeyId":
		return "check the access key (AWS_ACCESS_KEY_ID) from " + origin
	case "SignatureDoesNotMatch":
		return "check the secret key (AWS_SECRET_ACCESS_KEY) from " + origin
	case "ExpiredToken", "InvalidToken", "InvalidTokenId":
		return "renew the session token (AWS_SESSION_TOKEN) from " + origin
	case "RequestTimeTooSkewed":
		return "correct the clock of this machine or of the server"
	case "InvalidObjectState":
		return "restore the object from its cold storage class first"
	case "PermanentRedirect", "TemporaryRedirect", "AuthorizationHeaderMalformed", "InvalidRegion",
		"IllegalLocationConstraintException":
		return s.adviseOnRegion(refusal.Region)
	}

	isDenied := refusal.StatusCode == http.StatusForbidden || refusal.StatusCode == http.StatusUnauthorized
	switch {
	case isDenied && origin == "":
		return s.adviseOnAnonymous(refusal)
	case strings.HasPrefix(refusal.Code, "KMS.") || strings.Contains(refusal.Message, "kms:"):
		return adviseOnKMS(needs, origin)
	case isDenied:
		return s.adviseOnDenial(refusal, needs, origin)
	}
	return "check the server's health, free space and log"
}

// adviseOnRegion is for a server that names no region, or still refuses after its region was tried.
func (s *s3) adviseOnRegion(named string) string {
	advice := "set AWS_REGION to the bucket's region"
	if named != "" {
		advice = fmt.Sprintf("set AWS_REGION to %.40q", named)
	}
	advice += ", and check that any AWS_ENDPOINT_URL serves it"
	if s3utils.IsAmazonEndpoint(*s.endpoint) && strings.Contains(s.bucket, ".") {
		advice += "; a region that is newer than this program needs a bucket without a dot in its name"
	}
	return advice
}

func (s *s3) adviseOnAnonymous(refusal minio.ErrorResponse) string {
	const setKeys = "set AWS_ACCESS_KEY_ID and AWS_SECRET_ACCESS_KEY"
	switch {
	case s.isGoogle(refusal):
		return "no credentials were found: Google Cloud Storage needs an HMAC key, and its workload identity does not work here; " +
			"make one with `gcloud storage hmac create SERVICE_ACCOUNT_EMAIL`, and " + setKeys
	case s.keys.sawKeylessProfile():
		return "no credentials were found: " + setKeys + "; " + errKeylessProfile.Error()
	}
	return "no credentials were found: " + setKeys + ", or use a profile or a workload identity of AWS"
}

func adviseOnKMS(needs permission, origin string) string {
	action := "kms:Decrypt"
	if needs == mayPut {
		action = "kms:GenerateDataKey"
	}
	return fmt.Sprintf("the bucket's KMS key must be enabled, and the credentials from %s need %s for it, "+
		"also in the key's policy", origin, action)
}

func (s *s3) adviseOnDenial(refusal minio.ErrorResponse, needs permission, origin string) string {
	const header = "the writer sends no encryption header, so a policy must not demand one: use the bucket's default encryption"
	if strings.Contains(refusal.Message, "explicit deny") {
		advice := "change the policy that denies the request, because no permission overrides it"
		if needs == mayPut {
			advice += "; " + header
		}
		return advice
	}

	name := string(needs)
	if s.isGoogle(refusal) {
		name = atGoogle[needs]
	}
	advice := fmt.Sprintf("the credentials from %s need the permission %s for %s", origin, name, s)
	if origin == filesSource {
		advice += " (a profile's role_arn is not assumed)"
	}

	// Amazon gives no reason to a caller from another organization.
	if s3utils.IsAmazonEndpoint(*s.endpoint) && !strings.Contains(refusal.Message, "because") {
		advice += "; if they have it, check the policies of the bucket and of its KMS key"
		if needs == mayPut {
			advice += "; " + header
		}
	}
	return advice
}

// isGoogle also recognises Google Cloud Storage behind another name.
func (s *s3) isGoogle(refusal minio.ErrorResponse) bool {
	return strings.HasSuffix(s.endpoint.Hostname(), ".googleapis.com") || refusal.Server == "UploadServer"
}
