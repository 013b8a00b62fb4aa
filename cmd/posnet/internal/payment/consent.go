package payment

import (
	"bufio"
	"errors"
	"fmt"
	"strings"
)

// consent fails unless the signer can and wants to bring an open file closer to being final.
func (a approver) consent(complete bool) error {
	if a.by == nil && !complete && len(a.copies) == 0 {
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
