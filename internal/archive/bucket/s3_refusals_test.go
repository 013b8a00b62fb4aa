package bucket

import (
	"errors"
	"net/http"
	"testing"
)

func TestARefusalHasTheHostTheWholeReasonAndFittingAdvice(t *testing.T) {
	const (
		amazon    = "AWS_REGION=eu-west-1"
		google    = "AWS_ENDPOINT_URL=https://storage.googleapis.com"
		anonymous = " AWS_ACCESS_KEY_ID= AWS_SECRET_ACCESS_KEY="

		user = "User: arn:aws:sts::111122223333:assumed-role/a-role-with-a-name-as-long-as-those-that-tools-generate/" +
			"and-a-session-with-a-name-that-is-just-as-long-as-that-of-the-role is not authorized to perform: "
		noKey  = user + "kms:GenerateDataKey on this resource because no policy allows it"
		denied = user + "s3:PutObject with an explicit deny in a resource-based policy"
	)
	for name, c := range map[string]struct {
		settings            string
		needs               permission
		code, message, want string
	}{
		"the host":               {amazon, mayGet, "AccessDenied", "No", "https://books.s3.eu-west-1.amazonaws.com answered"},
		"writing with a KMS key": {amazon, mayPut, "AccessDenied", noKey, noKey + "; the bucket's KMS key"},
		"reading with a KMS key": {amazon, mayGet, "AccessDenied", user + "kms:Decrypt", "need kms:Decrypt for it"},
		"a disabled KMS key":     {amazon, mayPut, "KMS.DisabledException", "No", "KMS key must be enabled"},
		"an explicit denial":     {amazon, mayPut, "AccessDenied", denied, denied + "; change the policy"},
		"no reason":              {amazon, mayPut, "AccessDenied", "Access Denied", "sends no encryption header"},
		"Google without a key":   {google + anonymous, mayList, "AccessDenied", "No", "needs an HMAC key"},
		"Google's permission":    {google, mayList, "AccessDenied", "No", "the permission storage.objects.list for"},
	} {
		t.Run(name, func(t *testing.T) {
			b := openInProcess(t, "s3://books/web", c.settings, func(w http.ResponseWriter, _ *http.Request) {
				refuse(w, http.StatusForbidden, c.code, "<Message>"+c.message+"</Message>")
			})
			wantError(t, calls[c.needs](t.Context(), b), c.want)
		})
	}
}

func TestGooglesDetailsArePartOfTheReason(t *testing.T) {
	b := openInProcess(t, "s3://books/web", "AWS_ENDPOINT_URL=https://storage.googleapis.com", func(w http.ResponseWriter, _ *http.Request) {
		refuse(w, http.StatusForbidden, "AccessDenied", "<Message>Access denied.</Message><Details>It may not delete.</Details>")
	})
	wantError(t, calls[mayPut](t.Context(), b), "AccessDenied: Access denied. It may not delete; ")
}

func TestOnlyAReadFindsAnObjectMissing(t *testing.T) {
	b := openInProcess(t, "s3://books/web", "AWS_REGION=eu-west-1", func(w http.ResponseWriter, _ *http.Request) {
		refuse(w, http.StatusNotFound, "NoSuchKey", "")
	})
	for needs, call := range calls {
		if err := call(t.Context(), b); err == nil || errors.Is(err, ErrNotFound) != (needs == mayGet) {
			t.Errorf("%s: got %v", needs, err)
		}
	}
}

func TestAProfileWithARoleIsToldTheWay(t *testing.T) {
	config := writeFile(t, "[default]\nrole_arn = role\nsource_profile = base\n[profile other]\nrole_arn = role\nsource_profile = base\n")
	for _, profile := range []string{"", "other"} {
		settings := "AWS_REGION=eu-west-1 AWS_ACCESS_KEY_ID= AWS_SECRET_ACCESS_KEY= AWS_PROFILE=" + profile
		b := openInProcess(t, "s3://books/web", settings, func(w http.ResponseWriter, _ *http.Request) {
			refuse(w, http.StatusForbidden, "AccessDenied", "")
		})
		t.Setenv("AWS_CONFIG_FILE", config)
		wantError(t, calls[mayList](t.Context(), b), "credential_process = aws configure export-credentials")
	}
}
