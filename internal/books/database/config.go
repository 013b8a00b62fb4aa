package database

import (
	"cmp"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"time"

	"github.com/jackc/pgx/v5"
	"github.com/jackc/pgx/v5/pgconn"

	"github.com/posnet/posnet/pkg/program/terminal"
)

const (
	connectTimeout = 10 * time.Second // for each host
	// cachedDescriptions exceeds the number of statements in this package.
	cachedDescriptions = 64
)

// errInvalid replaces the errors of pgx, which quote the string and cannot hide the password in a malformed one.
var errInvalid = errors.New("the address of the database is invalid: " +
	"write it like postgres://user:password@host/database, and percent-encode the special characters of a password")

// configure turns a connection string into the settings of one connection. It reads the files that the string and the
// environment name: authorities, client certificate, password file and service file.
func configure(connection string) (*pgx.ConnConfig, error) {
	config, err := parseWithAddresses(connection)
	if err != nil {
		return nil, err
	}
	if err := applyLibpqParameters(config); err != nil {
		return nil, err
	}

	config.ConnectTimeout = cmp.Or(config.ConnectTimeout, connectTimeout)
	config.RuntimeParams["client_encoding"] = "UTF8"
	// No other value of target_session_attrs finds the server to which an exporter can write.
	config.ValidateConnect = pgconn.ValidateConnectTargetSessionAttrsReadWrite
	// This mode prepares no named statements, which would stay on the connections of a pooler.
	config.DefaultQueryExecMode = pgx.QueryExecModeCacheDescribe
	config.DescriptionCacheCapacity = cachedDescriptions
	return config, nil
}

// parse is [pgx.ParseConfig] with errors that show no password.
func parse(connection string) (*pgx.ConnConfig, error) {
	config, err := pgx.ParseConfig(connection)
	if err != nil {
		return nil, withoutSecrets(err)
	}
	if isMisread(config, connection) {
		return nil, errInvalid
	}
	return config, nil
}

// parameterName matches the parameters whose values pgx checks.
var parameterName = regexp.MustCompile(
	`\b(ssl(mode|certmode|cert|key|password)|channel_binding|require_auth|target_session_attrs|connect_timeout|service|CA)\b`)

// withoutSecrets keeps of an error of pgx only the name of a file or of a parameter.
func withoutSecrets(err error) error {
	if file, ok := errors.AsType[*fs.PathError](err); ok {
		return fmt.Errorf("read a file for the connection to the database: %s: %w", settingOfFile(file.Path), terminal.HideSecret(file))
	}
	failure, ok := errors.AsType[*pgconn.ParseConfigError](err)
	if !ok {
		return errInvalid
	}

	failure.ConnString = ""
	name := parameterName.FindString(failure.Error())
	if file := os.Getenv("PGSERVICEFILE"); name == "service" && file != "" { // pgx drops the cause
		//nolint:gosec // users name their own files
		if _, err := os.Stat(file); err != nil {
			return fmt.Errorf("PGSERVICEFILE: %w", terminal.HideSecret(err))
		}
	}
	switch name {
	case "":
		return errInvalid
	case "CA":
		return errors.New("the file of the database's parameter sslrootcert has no certificate in PEM format")
	default:
		return fmt.Errorf("the database's parameter %s is invalid", name)
	}
}

// settingOfFile names the setting that has a path: a variable, or else the parameters that can have one.
func settingOfFile(path string) string {
	for _, variable := range []string{"PGSSLKEY", "PGSSLCERT", "PGSSLROOTCERT"} {
		value := os.Getenv(variable)
		if absolute, _ := filepath.Abs(value); value == path || absolute == path { // pgx makes some paths absolute
			return variable
		}
	}
	return "sslkey, sslcert or sslrootcert"
}

// isMisread reports whether a part of a password may have been taken for a host, a user, a database or a setting, which
// logs and metrics show. That happens to a password with an unencoded @ or /, to a URL with another scheme, and to a
// password after a keyword without a value.
func isMisread(config *pgx.ConnConfig, connection string) bool {
	shown := []string{config.User, config.Database}
	for _, attempt := range attemptsOf(config) {
		if !isSocket(attempt.Host) && strings.Contains(attempt.Host, "@") {
			return true
		}
		shown = append(shown, attempt.Host)
	}
	for setting, value := range config.RuntimeParams {
		if strings.ContainsAny(setting, "@:/") {
			return true
		}
		shown = append(shown, value)
	}
	if strings.Contains(strings.Join(shown, " "), "password=") {
		return true
	}

	isUnencoded := strings.Contains(connection, "/"+config.Database)
	return isUnencoded && strings.Contains(config.Database, "@")
}

// attemptsOf lists the hosts in the order in which pgx tries them. With sslmode prefer or allow, it tries each twice.
func attemptsOf(config *pgx.ConnConfig) []*pgconn.FallbackConfig {
	first := &pgconn.FallbackConfig{Host: config.Host, Port: config.Port, TLSConfig: config.TLSConfig}
	return append([]*pgconn.FallbackConfig{first}, config.Fallbacks...)
}

func isSocket(host string) bool {
	network, _ := pgconn.NetworkAddress(host, 0)
	return network == "unix"
}

// withParameter returns a connection string in which a parameter has another value, one that needs no escape.
func withParameter(connection, name, value string) string {
	scheme, rest, _ := strings.Cut(connection, "://")
	if scheme != "postgres" && scheme != "postgresql" {
		return connection + " " + name + "=" + value
	}

	// A question mark in the password does not begin the parameters.
	if end := strings.IndexAny(rest, "@/"); end >= 0 && rest[end] == '@' {
		rest = rest[end:]
	}
	separator := "&"
	switch {
	case !strings.Contains(rest, "?"):
		separator = "?"
	case strings.HasSuffix(rest, "?"), strings.HasSuffix(rest, "&"):
		separator = ""
	}
	return connection + separator + name + "=" + value
}
