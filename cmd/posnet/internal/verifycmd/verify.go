// Package verifycmd is 'posnet verify': it reads and checks the proof that a file existed at a time.
package verifycmd

import (
	"bufio"
	"bytes"
	"crypto/sha256"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"os"

	"github.com/dustin/go-humanize"
	"github.com/spf13/cobra"

	"github.com/posnet/posnet/cmd/posnet/cli"
	"github.com/posnet/posnet/node/chain"
	"github.com/posnet/posnet/node/notary"
	"github.com/posnet/posnet/node/recovery"
	"github.com/posnet/posnet/pkg/files/textfile"
	"github.com/posnet/posnet/pkg/program/flagvalue"
	"github.com/posnet/posnet/pkg/program/terminal"
)

// NewCommand returns posnet verify.
func NewCommand() *cobra.Command {
	cmd := &cobra.Command{
		Use:   "verify FILE PROOF",
		Short: "Check offline that a file existed at a time",
		Long: `Check a proof that 'posnet notarise' made: that the file existed at that time, and in that form. It needs neither a node nor an
account. The exit code is 0 only if it is true.

Give the genesis hash of a chain that you trust, from a source that you trust, such as the people who run its validators; 'posnet
query status -o json' on a node of your own shows it, too. The sender of the proof could have made up a chain for it.

A proof from after a recovery of the chain also needs the recovery file. Get it from the same source: anyone who writes
that file chooses the validators.`,
		Example: "  posnet verify contract.pdf contract.pdf.proof.json --genesis-hash 3f1c…",
		Args:    cobra.ExactArgs(2),
	}
	var output, genesis, recoveryFile string
	cli.AddOutputFlag(cmd, &output)
	cmd.Flags().StringVar(&genesis, "genesis-hash", cli.DefaultGenesisHash(),
		"`HASH` that names the chain, from a source that you trust; POSNET_CONNECTION_DIR sets the default")
	cli.PathVar(cmd.Flags(), &recoveryFile, "recovery", "", "recovery `file` of the chain, from a source that you trust")
	flagvalue.RefuseEmpty(cmd.Flags().Lookup("recovery"), "trust no recovery")
	cmd.RunE = func(cmd *cobra.Command, args []string) error {
		if genesis == "" {
			return cli.NoGenesisHash(errors.New("which chain do you trust? Give its --genesis-hash, from another source than the proof: " +
				"ask the operators of its validators, or a node of your own with 'posnet query status -o json'"))
		}
		trusted, err := readTrustAnchor(genesis, recoveryFile)
		if err != nil {
			return err
		}
		file, err := HashFile(cmd, args[0])
		if err != nil {
			return err
		}
		fact, err := trusted.check(args[1], file)
		if err != nil {
			return fmt.Errorf("NOT PROVEN: %w", explain(err, args[0], args[1], trusted))
		}
		return cli.Render(cmd.OutOrStdout(), output, fact, func(w io.Writer, f *notary.Fact) {
			cli.Row(w, fmt.Sprintf("%s existed at %s, in this form.", args[0], f.Time))
			cli.Row(w, fmt.Sprintf("Block %d of %s: signed by %d of %s with %.1f %% of the stake.",
				f.Height, f.ChainID, f.Signers, cli.Plural(f.Validators, "validator"), 100*float64(f.Signed)/float64(f.Total)))
			if !f.Recovery.IsZero() {
				cli.Row(w, fmt.Sprintf("Its validators follow from the recovery %s.", f.Recovery))
			}
		})
	}
	return cmd
}

// trustAnchor is what the user trusts without proof: a genesis, and its recoveries.
type trustAnchor struct {
	genesis      chain.Hash
	recoveries   *recovery.List // nil: none
	recoveryFile string
}

// readTrustAnchor reads the values of --genesis-hash and --recovery.
func readTrustAnchor(genesis, recoveryFile string) (t trustAnchor, err error) {
	if err := t.genesis.UnmarshalText([]byte(genesis)); err != nil {
		return t, fmt.Errorf("--genesis-hash: %w", err)
	}
	if recoveryFile == "" {
		return t, nil
	}

	t.recoveryFile = recoveryFile
	t.recoveries, err = recovery.ReadFile(recoveryFile)
	if err != nil {
		return t, fmt.Errorf("--recovery: %w", err)
	}
	return t, nil
}

// check reads the proof of a file and checks it.
func (t trustAnchor) check(path string, file chain.Hash) (*notary.Fact, error) {
	p, err := Load(path)
	if err != nil {
		return nil, err
	}
	return p.CheckWith(t.genesis, t.recoveries, file)
}

// VerifyCommand is the command that checks a proof. recoveryFile may be empty.
func VerifyCommand(file, proof string, genesis chain.Hash, recoveryFile string) string {
	words := []string{"posnet", "verify", terminal.Path(file), terminal.Path(proof), "--genesis-hash", genesis.String()}
	if recoveryFile != "" {
		words = append(words, "--recovery", terminal.Path(recoveryFile))
	}
	return terminal.Command(words...)
}

// explain replaces the error of a proof if a common mistake has caused it.
func explain(err error, file, proof string, trusted trustAnchor) error {
	if errors.Is(err, notary.ErrUntrustedRecovery) {
		return fmt.Errorf("%w; get the newest recovery file from the source of the genesis hash, "+
			"not from the sender of the proof, and give it with --recovery", err)
	}
	if textfile.IsPipe(file) || textfile.IsPipe(proof) { // they cannot be read again
		return err
	}

	// Swapped arguments are not accepted: a script would take the exit code for a statement about its first argument.
	if isProof(file) && !isProof(proof) && !errors.Is(err, fs.ErrNotExist) {
		return fmt.Errorf("the arguments are swapped: give the file first, then its proof: %s",
			VerifyCommand(proof, file, trusted.genesis, trusted.recoveryFile))
	}
	if ends := provenWithOtherLineEnds(file, proof, trusted); ends != "" {
		return fmt.Errorf("only the line ends differ: the proof is of this text with line ends of %s, which Git and editors change", ends)
	}
	return err
}

// isProof reports whether a file has the form of a proof.
func isProof(path string) bool {
	_, err := Load(path)
	return err == nil
}

// HashFile returns the SHA-256 of a file of any size, and shows its progress on a terminal.
func HashFile(cmd *cobra.Command, path string) (sum chain.Hash, err error) {
	f, err := os.Open(path)
	if err != nil {
		return sum, err
	}
	defer f.Close()
	info, err := f.Stat()
	if err != nil {
		return sum, err
	}
	if info.IsDir() {
		return sum, fmt.Errorf("%s is a directory: make one file of it first, such as an archive", path)
	}
	progress := cli.NewProgress(cmd.ErrOrStderr(), false)
	defer progress.Clear()
	h := sha256.New()
	const step = 64 << 20
	for done := int64(0); ; {
		n, err := io.CopyN(h, f, step)
		done += n
		if errors.Is(err, io.EOF) {
			h.Sum(sum[:0])
			return sum, nil
		}
		err = errors.Join(err, cmd.Context().Err())
		if err != nil {
			return sum, fmt.Errorf("read %s: %w", path, err)
		}
		progress.Show(fmt.Sprintf("reading %s: %s of %s", path, humanize.IBytes(uint64(done)), humanize.IBytes(uint64(info.Size()))))
	}
}

// Load reads a proof from a file, and does not check it.
func Load(path string) (*notary.Proof, error) {
	text, err := textfile.Read(path, notary.MaxBytes)
	if err != nil {
		return nil, err
	}
	return notary.Parse(text)
}

// Write writes a proof to a new file.
func Write(path string, p *notary.Proof) error {
	text, err := json.MarshalIndent(p, "", "  ")
	if len(text) > notary.MaxBytes {
		text, err = json.Marshal(p)
	}
	if err != nil {
		return err
	}
	if _, err := notary.Parse(text); err != nil {
		return fmt.Errorf("'posnet verify' would not read the proof: %w", err)
	}

	if err := cli.WriteNew(path, append(text, '\n'), 0o644); err != nil {
		return fmt.Errorf("write the proof: %w; run this again with another --out", err)
	}
	return nil
}

// provenWithOtherLineEnds names the line ends with which a text would match its proof; "" if there are none.
func provenWithOtherLineEnds(file, proof string, trusted trustAnchor) string {
	for _, ends := range []struct{ name, end string }{{"Unix (LF)", "\n"}, {"Windows (CRLF)", "\r\n"}} {
		sum, err := hashWithLineEnds(file, ends.end)
		if err != nil {
			return ""
		}
		if _, err := trusted.check(proof, sum); err == nil {
			return ends.name
		}
	}
	return ""
}

// hashWithLineEnds is the hash that a text would have with these line ends.
func hashWithLineEnds(path, end string) (sum chain.Hash, err error) {
	f, err := os.Open(path)
	if err != nil {
		return sum, err
	}
	defer f.Close()
	h := sha256.New()
	in, buffer := bufio.NewReader(f), make([]byte, 1<<16)
	for {
		n, err := in.Read(buffer)
		if errors.Is(err, io.EOF) {
			h.Sum(sum[:0])
			return sum, nil
		}
		if err != nil {
			return sum, err
		}
		text := buffer[:n]
		if next, _ := in.Peek(1); string(next) == "\n" {
			text = bytes.TrimSuffix(text, []byte("\r")) // the line end is in the next part
		}
		text = bytes.ReplaceAll(text, []byte("\r\n"), []byte("\n"))
		h.Write(bytes.ReplaceAll(text, []byte("\n"), []byte(end)))
	}
}
