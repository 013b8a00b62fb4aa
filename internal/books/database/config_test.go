package database

import (
	"crypto/tls"
	"encoding/pem"
	"fmt"
	"maps"
	"net/http/httptest"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
)

// bothForms returns a URL and a string of keywords with the same parameters.
func bothForms(parameters ...string) []string {
	return []string{
		"postgres://me:hunter2@db/books?" + strings.Join(parameters, "&"),
		"host=db user=me password=hunter2 dbname=books " + strings.Join(parameters, " "),
	}
}

func writeFile(t *testing.T, path, content string) string {
	t.Helper()
	must(t, os.WriteFile(path, []byte(content), 0o600))
	return path
}

func TestParametersOfLibpqDoNotReachTheServer(t *testing.T) {
	t.Parallel()
	for _, connection := range bothForms(
		"keepalives=1", "keepalives_idle=30", "keepalives_interval=5", "keepalives_count=3", "tcp_user_timeout=1000",
		"gssencmode=disable", "gsslib=gssapi", "gssdelegation=0", "krbsrvname=postgres", "load_balance_hosts=random",
		"channel_binding=require", "sslcertmode=disable", "sslcompression=0", "sslmode=require", "requiressl=1", "sslsni=1",
		"ssl_min_protocol_version=TLSv1.3", "sslkeylogfile=keys", "requirepeer=postgres", "replication=false",
		"hostaddr=127.0.0.1",
		"oauth_issuer=a", "oauth_client_id=b", "oauth_client_secret=c", "oauth_scope=d", "require_auth=scram-sha-256",
		"fallback_application_name=books", "target_session_attrs=any", "client_encoding=auto",
	) {
		config, err := configure(connection)
		must(t, err)

		delete(config.RuntimeParams, "timezone") // of PGTZ
		want := map[string]string{"application_name": "books", "client_encoding": "UTF8"}
		if !maps.Equal(config.RuntimeParams, want) {
			t.Errorf("%s sends %v, want %v", connection, config.RuntimeParams, want)
		}
		if config.TLSConfig.MinVersion != tls.VersionTLS13 || config.ChannelBinding != "require" || config.ValidateConnect == nil {
			t.Errorf("%s does not demand TLS 1.3, channel binding and a server that accepts writes", connection)
		}
	}
}

func TestAParameterThatCannotBeHonouredIsRefusedByName(t *testing.T) {
	t.Parallel()
	for _, parameter := range []string{
		"gssencmode=require", "sslcrl=/list", "sslcrldir=/lists", "requiressl=1", "replication=database", "scram_client_key=hunter2",
		"ssl_min_protocol_version=1.3", "ssl_max_protocol_version=TLSv1.1", "hostaddr=db", "hostaddr=127.0.0.1,127.0.0.2",
		"sslmode=strict", "channel_binding=yes", "sslcertmode=maybe", "target_session_attrs=leader", "sslrootcert=/no/sslrootcert",
	} {
		name, _, _ := strings.Cut(parameter, "=")
		for _, connection := range bothForms(parameter) {
			_, err := NewTarget(connection, "posnet")
			if err == nil || !strings.Contains(err.Error(), name) || strings.Contains(err.Error(), "hunter2") {
				t.Errorf("%s: got %v, want an error with %s and no password", connection, err, name)
			}
		}
	}
}

func TestVariablesThatEarlierReleasesIgnoreStillHaveNoEffect(t *testing.T) {
	for variable, value := range map[string]string{
		"PGGSSENCMODE": "require", "PGSSLCRL": "/list", "PGREQUIRESSL": "1", "PGHOSTADDR": "127.0.0.2", "PGSSLMAXPROTOCOLVERSION": "TLSv1",
	} {
		t.Setenv(variable, value)
		config, err := configure("host=db")
		must(t, err)
		if config.Host != "db" || IgnoredVariables()[variable] == "" {
			t.Errorf("%s: got the host %s, and the ignored variables %v", variable, config.Host, IgnoredVariables())
		}
	}
}

func TestHostaddrIsDialledAndTheHostIsVerified(t *testing.T) {
	t.Parallel()
	for connection, want := range map[string]string{
		"postgres://db/books?hostaddr=127.0.0.1&sslmode=verify-full":         "127.0.0.1:5432 db",
		"postgres://me:a?b@/books?hostaddr=::1&sslmode=verify-full&":         "::1:5432 ::1",
		"host=db,db hostaddr=127.0.0.1,127.0.0.2 port=1,2 sslmode=verify-ca": "127.0.0.1:1 db, 127.0.0.2:2 db",
		"hostaddr=127.0.0.1,127.0.0.2 port=1,2 sslmode=verify-full":          "127.0.0.1:1 127.0.0.1, 127.0.0.2:2 127.0.0.2",
		"host=a,b hostaddr=,::1 sslmode=prefer":                              "a:5432 a, a:5432 plain, ::1:5432 b, ::1:5432 plain",
		"host=/run/postgresql hostaddr=127.0.0.1 sslmode=verify-full":        "127.0.0.1:5432 127.0.0.1",
		"hostaddr=127.0.0.1 sslmode=verify-full application_name=":           "",
	} {
		var got []string
		if config, err := configure(connection); err == nil {
			for _, attempt := range attemptsOf(config) {
				name := "plain"
				if attempt.TLSConfig != nil {
					name = attempt.TLSConfig.ServerName
				}
				got = append(got, fmt.Sprintf("%s:%d %s", attempt.Host, attempt.Port, name))
			}
		}
		if strings.Join(got, ", ") != want {
			t.Errorf("%s tries %q, want %q", connection, got, want)
		}
	}
}

func TestEachConnectionReadsItsFilesAgain(t *testing.T) {
	t.Parallel()
	server := httptest.NewTLSServer(nil)
	defer server.Close()
	authority := string(pem.EncodeToMemory(&pem.Block{Type: "CERTIFICATE", Bytes: server.Certificate().Raw}))

	dir := t.TempDir()
	trust := writeFile(t, filepath.Join(dir, "ca.crt"), authority)
	passwords := writeFile(t, filepath.Join(dir, "pgpass"), "*:*:*:*:old")
	rest := " sslrootcert=" + trust + " passfile=" + passwords + "\r\n"
	target, err := NewFileTarget(writeFile(t, filepath.Join(dir, "url"), "\ufeffhost=old"+rest), "posnet")
	must(t, err)

	writeFile(t, target.file, "host=new"+rest)
	writeFile(t, passwords, "*:*:*:*:new")
	connection, err := target.currentConnection()
	must(t, err)
	config, err := configure(connection)
	must(t, err)
	if config.Host != "new" || config.Password != "new" {
		t.Errorf("got host %s and password %s, want the new ones", config.Host, config.Password)
	}

	writeFile(t, trust, "")
	if _, err := Connect(t.Context(), target); err == nil || IsPermanent(err) || !strings.Contains(err.Error(), "sslrootcert") {
		t.Errorf("with an empty authority: got %v, want a temporary error about sslrootcert", err)
	}
}

func TestABadFileOfTheAddressIsRefusedWithoutItsName(t *testing.T) {
	t.Parallel()
	dir := t.TempDir()
	for says, file := range map[string]string{
		"no such file": "postgres://me:hunter2@db/books",
		"is empty":     writeFile(t, filepath.Join(dir, "empty"), " \n"),
		"more than":    writeFile(t, filepath.Join(dir, "large"), strings.Repeat("a", 2*maxConnectionBytes)),
		"is invalid":   writeFile(t, filepath.Join(dir, "shifted"), "host=db user= password=hunter2"),
	} {
		_, err := NewFileTarget(file, "posnet")
		if err == nil || !strings.Contains(err.Error(), says) || strings.Contains(err.Error(), "hunter2") {
			t.Errorf("%s: got %v, want %q and no password", file, err, says)
		}
	}
}

func TestOnlyAPasswordOutsideFilesIsFixed(t *testing.T) {
	t.Parallel()
	passwords := writeFile(t, filepath.Join(t.TempDir(), "pgpass"), "*:*:*:*:books")
	for want, target := range map[bool][]Target{
		true:  {{connection: "postgres://me:a@db/books"}, {connection: "host=db password=a"}},
		false: {{connection: "postgres://db/books?passfile=" + passwords}, {connection: "host=db password=a", file: "url"}},
	} {
		if i := slices.IndexFunc(target, func(t Target) bool { return t.hasFixedPassword() != want }); i >= 0 {
			t.Errorf("%+v: want a fixed password = %v", target[i], want)
		}
	}
}

// An address never costs the encryption that the string demands.
func FuzzHostaddrKeepsTLS(f *testing.F) {
	f.Add("127.0.0.1", "db")
	f.Add("127.0.0.1,::1", "/run,")
	f.Add(",", "")
	f.Fuzz(func(t *testing.T, addresses, hosts string) {
		quote := strings.NewReplacer(`\`, `\\`, `'`, `\'`).Replace
		config, err := configure(fmt.Sprintf("sslmode=require hostaddr='%s' host='%s'", quote(addresses), quote(hosts)))
		if err != nil {
			return
		}
		for _, attempt := range attemptsOf(config) {
			if !isSocket(attempt.Host) && attempt.TLSConfig == nil {
				t.Errorf("%s is tried without TLS", attempt.Host)
			}
		}
	})
}
