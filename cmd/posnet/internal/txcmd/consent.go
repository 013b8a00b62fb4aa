package txcmd

import (
	"bufio"
	"errors"
	"fmt"
	"strings"
)

// approvable is a transaction or a request that collects approvals.
type approvable interface{ WouldSign() (bool, error) }

// consent fails unless the signer can and wants to bring something closer to being final. A question calls it subject.
func (a approver) consent(what approvable, subject string, complete, hasCopies bool) error {
	if a.by == nil && !complete && !hasCopies {
		return errNoKey
	}
	signs, err := what.WouldSign()
	switch {
	case err != nil:
		return err
	case signs:
		return a.confirm(fmt.Sprintf("Approve %s for the account %s?", subject, a.by.account))
	case complete:
		return a.confirm(fmt.Sprintf("Send %s?", subject))
	}
	return nil // nothing is signed or sent
}

var errDeclined = errors.New("not approved: nothing was signed or sent")

// confirm asks a question at a terminal, and fails unless the answer is yes.
func (a approver) confirm(question string) error {
	if a.person == nil {
		return nil
	}
	fmt.Fprintf(a.person.questions, "%s [y/N] ", question)

	typed := make(chan string, 1)
	go func() {
		line, _ := bufio.NewReader(a.person.answers).ReadString('\n') // the end of the input is a no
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
