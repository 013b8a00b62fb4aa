package database

import (
	"cmp"
	"errors"
	"net/netip"
	"slices"
	"strings"

	"github.com/jackc/pgx/v5"
)

var errHostaddr = errors.New("the database's parameter hostaddr must have one IP address for each host")

// parseWithAddresses is [parse] with libpq's parameter hostaddr: the addresses to dial, while the names of the hosts
// still verify certificates and select passwords.
func parseWithAddresses(connection string) (*pgx.ConnConfig, error) {
	config, err := parse(connection)
	if err == nil && config.RuntimeParams["hostaddr"] == "" {
		return config, nil
	}

	// This lists each host once, and succeeds even if only hostaddr has an element for each port.
	plain, plainErr := parse(withParameter(withParameter(connection, "port", "5432"), "sslmode", "disable"))
	if plainErr != nil || plain.RuntimeParams["hostaddr"] == "" {
		return nil, cmp.Or(err, errHostaddr)
	}
	addresses := strings.Split(plain.RuntimeParams["hostaddr"], ",")
	names, err := namesFor(addresses, plain)
	if err != nil {
		return nil, err
	}

	config, err = parse(withParameter(connection, "host", strings.Join(names, ",")))
	if err != nil {
		return nil, err
	}
	return config, dialAddresses(config, names, addresses)
}

// namesFor returns the name of the host at each address. An address stands in for a socket, which is the default host,
// because pgx configures no TLS for one.
func namesFor(addresses []string, plain *pgx.ConnConfig) ([]string, error) {
	for _, address := range addresses {
		if _, err := netip.ParseAddr(address); err != nil && address != "" {
			return nil, errHostaddr
		}
	}

	names := slices.Clone(addresses)
	hosts := attemptsOf(plain)
	if len(hosts) == 1 && isSocket(hosts[0].Host) {
		return names, nil
	}
	if len(hosts) != len(addresses) {
		return nil, errHostaddr
	}

	for i, host := range hosts {
		if !isSocket(host.Host) {
			names[i] = host.Host
		}
	}
	return names, nil
}

// dialAddresses replaces the name of each host by its address, if it has one.
func dialAddresses(config *pgx.ConnConfig, names, addresses []string) error {
	attempts := attemptsOf(config)
	if len(attempts)%len(names) != 0 {
		return errHostaddr
	}

	perHost := len(attempts) / len(names)
	for i, attempt := range attempts {
		host := i / perHost
		if attempt.Host != names[host] {
			return errHostaddr
		}
		attempt.Host = cmp.Or(addresses[host], names[host])
	}
	config.Host = attempts[0].Host
	return nil
}
