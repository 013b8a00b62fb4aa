// Command testlist prints the import paths of the packages that `make race` tests, one a line. It runs at the root of
// the module.
package main

import (
	"errors"
	"fmt"
	"os"

	"github.com/posnet/posnet/hack/archtest"
)

func main() {
	concurrent, err := archtest.Concurrent(os.DirFS("."))
	if err == nil && len(concurrent) == 0 {
		err = errors.New("no package starts goroutines: run it at the root of the module")
	}
	if err != nil {
		fmt.Fprintf(os.Stderr, "testlist: %v\n", err)
		os.Exit(1)
	}
	for _, p := range concurrent {
		fmt.Println(p)
	}
}
