// Package signing runs the shell command that signs with a key outside this process, as in a KMS or an HSM.
package signing

import (
	"context"
	"errors"
	"fmt"
	"io"
	"os"
	"os/exec"
	"path/filepath"
	"runtime"
	"time"

	"github.com/posnet/posnet/node/keys"
)

// Command is a shell command that signs the file $POSNET_MESSAGE_FILE, and prints the signature.
type Command struct {
	Line   string
	Key    [keys.PublicSize]byte // with which it should sign
	Stdin  io.Reader
	Stderr io.Writer
}

// Sign returns the unverified signature of a message. tx is the encoded transaction, for the command to inspect. When ctx
// ends, the command is stopped and its files are removed.
func (c Command) Sign(ctx context.Context, message, tx []byte) ([]byte, error) {
	output, err := c.run(ctx, message, tx)
	if ctx.Err() != nil {
		return nil, context.Cause(ctx)
	}
	if err != nil {
		return nil, fmt.Errorf("--signer-command: %w", err)
	}

	signature, err := parseSignature(output)
	if err != nil {
		return nil, err
	}
	if err := c.checkKeyVersion(output, message, signature); err != nil {
		return nil, err
	}
	return signature, nil
}

const (
	// maxSignerOutput is how many bytes of the command's output are kept.
	maxSignerOutput = 4096
	// signerGrace is how long the children of the command may keep its output open after it has ended.
	signerGrace = time.Second
)

// run runs a command in the shell and returns its output. The message is in a file, because OpenSSL refuses pipes.
func (c Command) run(ctx context.Context, message, tx []byte) ([]byte, error) {
	dir, err := os.MkdirTemp("", "posnet-sign-")
	if err != nil {
		return nil, err
	}
	defer func() { _ = os.RemoveAll(dir) }()
	messageFile, txFile := filepath.Join(dir, "message"), filepath.Join(dir, "tx")
	if err := errors.Join(os.WriteFile(messageFile, message, 0o600), os.WriteFile(txFile, tx, 0o600)); err != nil {
		return nil, err
	}

	shell := exec.CommandContext(ctx, "sh", "-c", c.Line)
	if runtime.GOOS == "windows" {
		shell = exec.CommandContext(ctx, "powershell", "-NoProfile", "-Command", c.Line)
	}
	output := &limitedBuffer{}
	shell.Env = append(os.Environ(), "POSNET_MESSAGE_FILE="+messageFile, "POSNET_TX_FILE="+txFile)
	shell.Stdin = c.Stdin
	shell.Stdout = output
	shell.Stderr = io.MultiWriter(c.Stderr) // through a pipe, so that a child that hangs cannot keep ours open
	shell.WaitDelay = signerGrace
	stopWithChildren(shell)

	if err := shell.Run(); err != nil && !errors.Is(err, exec.ErrWaitDelay) {
		return nil, err
	}
	return output.kept, nil
}

// limitedBuffer discards what exceeds maxSignerOutput.
type limitedBuffer struct{ kept []byte }

func (b *limitedBuffer) Write(p []byte) (int, error) {
	room := maxSignerOutput - len(b.kept)
	b.kept = append(b.kept, p[:min(len(p), room)]...)
	return len(p), nil
}
