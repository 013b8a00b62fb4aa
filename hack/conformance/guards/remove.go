package guards

import (
	"context"
	"errors"
	"fmt"
	"os"
	"regexp"
)

// RemoveEach builds a client without a guard, outside the checkout, and runs the scenario that should fail. It does so
// for each row whose CLIENT/GUARD matches the regular expression, and fails unless the suite notices every removal.
func RemoveEach(ctx context.Context, pattern string) error {
	rows, err := selectRows(pattern)
	if err != nil {
		return err
	}

	dir, err := os.MkdirTemp("", "posnet-guards-")
	if err != nil {
		return err
	}
	defer func() { _ = os.RemoveAll(dir) }()
	suite, err := buildSuite(ctx, dir)
	if err != nil {
		return err
	}

	intact := suite.runIntact(ctx, rows)
	killed := 0
	for _, r := range rows {
		assertion, err := kill(ctx, suite, r, intact[r.client])
		if ctx.Err() != nil {
			return ctx.Err()
		}
		if err != nil {
			fmt.Printf("FAILED  %-10s  %-46s  %v\n", r.client, r.guard, err)
			continue
		}
		killed++
		fmt.Printf("killed  %-10s  %-46s  %.100s\n", r.client, r.guard, assertion)
	}

	fmt.Printf("The suite noticed %d of %d removed guards.\n", killed, len(rows))
	if killed < len(rows) {
		return errors.New("not every removal was noticed")
	}
	return nil
}

// selectRows leaves out the clients whose variables are not set.
func selectRows(pattern string) ([]row, error) {
	wanted, err := regexp.Compile(pattern)
	if err != nil {
		return nil, err
	}

	var rows []row
	for _, r := range allRows() {
		if intactCommand(r.client) != "" && wanted.MatchString(r.client+"/"+r.guard) {
			rows = append(rows, r)
		}
	}
	if len(rows) == 0 {
		return nil, errors.New("no row is selected: run `make conformance-guards`, and check CLIENTS and RUN")
	}
	return rows, nil
}

// kill returns the assertion that fails without the guard. intact is the suite's output for the unchanged client.
func kill(ctx context.Context, suite suite, r row, intact output) (assertion string, err error) {
	if !intact.reports("PASS", r) {
		return "", fmt.Errorf("%q does not pass with the guard: see make conformance", r.scenario)
	}

	dir, err := os.MkdirTemp("", "posnet-mutant-")
	if err != nil {
		return "", err
	}
	defer func() { _ = os.RemoveAll(dir) }()
	command, err := buildMutant(ctx, r, dir)
	if err != nil {
		return "", err
	}
	return suite.run(ctx, r.client, command, r.scenario).failedAssertion(r)
}
