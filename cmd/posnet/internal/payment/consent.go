package payment

import (
	"bufio"
	"errors"
	"fmt"
	"os"
	"strings"

	"golang.org/x/term"
)

// consent fails unless the signer can and wants to bring an open file closer to being final.
func (a approver) consent(complete bool) error {
	if a.by == nil && !complete {
		return errNoKey
	}
	signs, err := a.proposal.WouldSign()
	switch {
	case err != nil:
		return err
	case signs:
		return a.confirm(fmt.Sprintf("Approve it for the account %s?", a.by.account))
	case complete:
		return a.confirm("Send it?")
	}
	return nil // nothing is signed or sent
}

// isTerminal tells a terminal from other devices, such as /dev/null.
func isTerminal(stream any) bool {
	f, ok := stream.(*os.File)
	return ok && term.IsTerminal(int(f.Fd()))
}

var errDeclined = errors.New("not approved: nothing was signed or sent")

// confirm asks a question at a terminal, and fails unless the answer is yes.
func (a approver) confirm(question string) error {
	if !a.asks {
		return nil
	}
	fmt.Fprintf(a.cmd.ErrOrStderr(), "%s [y/N] ", question)

	typed := make(chan string, 1)
	go func() {
		line, _ := bufio.NewReader(a.cmd.InOrStdin()).ReadString('\n') // the end of the input is a no
		typed <- strings.ToLower(strings.TrimSpace(line))
	}()

	select {
	case answer := <-typed:
		if answer == "y" || answer == "yes" {
			return nil
		}
	case <-a.cmd.Context().Done():
	}
	return errDeclined
}
