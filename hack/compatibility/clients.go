package compatibility

import (
	"cmp"
	"context"
	_ "embed"
	"encoding/json"
	"os"
)

// Each script prints the inventory of the client in a directory.
var (
	//go:embed exports.mjs
	typeScriptExports string
	//go:embed exports.py
	pythonExports string
)

// readTypeScript uses the compiler in the directory POSNET_TYPESCRIPT_COMPILER.
func readTypeScript(ctx context.Context, tree Tree) (inventory, error) {
	compiler := os.Getenv("POSNET_TYPESCRIPT_COMPILER")
	return readClient(ctx, tree, "clients/typescript", "node", "--input-type=module", "-e", typeScriptExports, compiler)
}

// readPython uses the interpreter POSNET_PYTHON, which needs the dependencies of the client.
func readPython(ctx context.Context, tree Tree) (inventory, error) {
	python := cmp.Or(os.Getenv("POSNET_PYTHON"), "python3")
	return readClient(ctx, tree, "clients/python", python, "-B", "-c", pythonExports)
}

func readClient(ctx context.Context, tree Tree, dir, interpreter string, args ...string) (inventory, error) {
	printed, err := tree.run(ctx, interpreter, append(args, tree.path(dir))...)
	if err != nil {
		return nil, err
	}
	exports := inventory{}
	err = json.Unmarshal(printed, &exports)
	return exports, err
}
