//go:build race && !full

package controllers

import (
	"flag"
	"path"
	"reflect"
	"runtime"
	"strings"
	"testing"
)

// init makes the tests of [concurrentCalls] the default of -run. A build constraint cannot leave out the others,
// because their files share fixtures.
func init() {
	var names []string
	for _, test := range concurrentCalls {
		qualified := runtime.FuncForPC(reflect.ValueOf(test).Pointer()).Name()
		names = append(names, strings.TrimPrefix(path.Ext(qualified), "."))
	}

	testing.Init()
	if err := flag.Set("test.run", "^("+strings.Join(names, "|")+")$"); err != nil {
		panic(err)
	}
}
