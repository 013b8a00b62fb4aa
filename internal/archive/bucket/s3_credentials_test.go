package bucket

import (
	"fmt"
	"net/http"
	"net/http/httptest"
	"os"
	"strings"
	"testing"
)

func TestTheInstanceMetadataIsASourceOnlyForAmazonAndIfAllowed(t *testing.T) {
	t.Parallel()
	for variables, want := range map[string]string{
		"":                               "the AWS files, the instance metadata",
		"AWS_EC2_METADATA_DISABLED=no":   "the AWS files, the instance metadata",
		"AWS_EC2_METADATA_DISABLED=True": "the AWS files",
		"AWS_ENDPOINT_URL=x":             "the AWS files",
		"AWS_ENDPOINT_URL_S3=x":          "the AWS files",

		"AWS_ACCESS_KEY_ID=x AWS_SECRET_ACCESS_KEY=x AWS_WEB_IDENTITY_TOKEN_FILE=x": "AWS_ACCESS_KEY_ID",
		"AWS_WEB_IDENTITY_TOKEN_FILE=x AWS_EC2_METADATA_DISABLED=true":              "the AWS files, the web identity",
		"AWS_CONTAINER_CREDENTIALS_FULL_URI=x":                                      "the AWS files, the container's identity",
		"AWS_CONTAINER_CREDENTIALS_RELATIVE_URI=x":                                  "the AWS files, the container's identity",
		"AWS_CONTAINER_AUTHORIZATION_TOKEN_FILE=x AWS_EC2_METADATA_DISABLED=true":   "the AWS files",
	} {
		values := map[string]string{}
		for variable := range strings.FieldsSeq(variables) {
			name, value, _ := strings.Cut(variable, "=")
			values[name] = value
		}
		sources, err := environment(func(name string) string { return values[name] }).credentialSources(nil)
		must(t, err)

		var names []string
		for _, s := range sources {
			names = append(names, s.name)
		}
		if got := strings.Join(names, ", "); got != want {
			t.Errorf("%q gives %s, want %s", variables, got, want)
		}
	}
}

// identityServer hands out credentials for the token "proof", and lists the access key of a request as an object.
func identityServer(t *testing.T) string {
	mux := http.NewServeMux()
	mux.HandleFunc("/books/", func(w http.ResponseWriter, r *http.Request) {
		_, credential, _ := strings.Cut(r.Header.Get("Authorization"), "Credential=")
		key, _, _ := strings.Cut(credential, "/")
		writePage(w, "", "by-"+key)
	})
	mux.HandleFunc("/container", func(w http.ResponseWriter, r *http.Request) {
		if r.Header.Get("Authorization") != "proof" {
			w.WriteHeader(http.StatusForbidden)
		}
		fmt.Fprint(w, `{"AccessKeyId": "container", "SecretAccessKey": "s", "Token": "t", "Expiration": "2100-01-01T00:00:00Z"}`)
	})
	mux.HandleFunc("/sts", func(w http.ResponseWriter, r *http.Request) {
		if r.FormValue("WebIdentityToken") != "proof" {
			w.WriteHeader(http.StatusForbidden)
		}
		fmt.Fprint(w, `<AssumeRoleWithWebIdentityResponse xmlns="https://sts.amazonaws.com/doc/2011-06-15/">
			<AssumeRoleWithWebIdentityResult><Credentials><AccessKeyId>web</AccessKeyId><SecretAccessKey>s</SecretAccessKey>
			<Expiration>2100-01-01T00:00:00Z</Expiration></Credentials></AssumeRoleWithWebIdentityResult>
			</AssumeRoleWithWebIdentityResponse>`)
	})

	server := httptest.NewServer(mux)
	use(t, server)
	return server.URL
}

func TestEachSourceSignsRequests(t *testing.T) {
	url := identityServer(t)
	proof := writeFile(t, "proof")
	for key, variables := range map[string]map[string]string{
		"":          {},
		"file":      {"AWS_SHARED_CREDENTIALS_FILE": writeFile(t, "[default]\naws_access_key_id = file\naws_secret_access_key = s\n")},
		"web":       {"AWS_WEB_IDENTITY_TOKEN_FILE": proof, "AWS_ROLE_ARN": "role", "AWS_ENDPOINT_URL_STS": url + "/sts"},
		"container": {"AWS_CONTAINER_AUTHORIZATION_TOKEN_FILE": proof, "AWS_CONTAINER_CREDENTIALS_FULL_URI": url + "/container"},
	} {
		t.Run("by-"+key, func(t *testing.T) {
			for name, value := range variables {
				t.Setenv(name, value)
			}
			wantNames(t, mustOpen(t, "s3://books", Options{}), "", "by-"+key)
		})
	}
}

func TestAChosenProfileThatFailsIsAnErrorWithoutItsLines(t *testing.T) {
	identityServer(t)
	t.Setenv("AWS_PROFILE", "backup")
	t.Setenv("AWS_SHARED_CREDENTIALS_FILE", writeFile(t, "[backup]\n"+testSecret+"\n"))

	_, err := mustOpen(t, "s3://books", Options{}).List(t.Context(), "")
	wantError(t, err, "check AWS_PROFILE")
	if strings.Contains(fmt.Sprint(err), testSecret) {
		t.Errorf("the error has a secret: %v", err)
	}
}

func TestATokenInPlaceOfItsFileIsNotRepeated(t *testing.T) { // sets the environment: not in parallel
	for _, variable := range []string{"AWS_WEB_IDENTITY_TOKEN_FILE", "AWS_CONTAINER_AUTHORIZATION_TOKEN_FILE"} {
		t.Run(variable, func(t *testing.T) {
			server := httptest.NewServer(http.NotFoundHandler())
			defer server.Close()
			t.Setenv("AWS_ACCESS_KEY_ID", "")
			t.Setenv("AWS_SECRET_ACCESS_KEY", "")
			t.Setenv("AWS_ENDPOINT_URL_STS", server.URL)
			t.Setenv("AWS_CONTAINER_CREDENTIALS_FULL_URI", server.URL)
			t.Setenv(variable, "eyJhbGci.hunter2/c2ln.prod")

			sources, err := environment(os.Getenv).credentialSources(http.DefaultTransport)
			if err != nil {
				t.Fatal(err)
			}
			_, err = (&keyring{sources: sources[1:]}).Retrieve() // without the AWS files
			if err == nil || !strings.Contains(err.Error(), variable) || strings.Contains(err.Error(), "hunter2") {
				t.Errorf("want an error that names %s and not its value, got %v", variable, err)
			}
		})
	}
}
