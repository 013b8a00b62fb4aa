package payment

import (
	"bufio"
	"context"
	"errors"
	"fmt"
	"os"
	"slices"
	"strings"
	"time"

	"golang.org/x/term"

	"github.com/posnet/posnet/node/approval"
	"github.com/posnet/posnet/node/chain"
)

// consent fails unless the signer, which may be nil, can and wants to bring an open file closer to being final.
func (s *sender) consent(view *fileView, by *signer) error {
	if by == nil && view.Status == statusIncomplete {
		return errNoKey
	}

	question := "Send it?"
	if by != nil {
		as := chain.Signer{Account: by.account, Key: by.address}
		if !view.agreement.Counts(as) {
			return notAsked(view.agreement, as)
		}

		needed := isNeeded(view.agreement, view.file, as)
		if !needed && view.Status == statusIncomplete {
			return nil // nothing is signed or sent
		}
		if needed {
			if err := s.checkExpiry(view, by.account); err != nil {
				return err
			}
			question = fmt.Sprintf("Approve it for the account %s?", by.account)
		}
	}
	return s.confirm(question)
}

// checkExpiry refuses to give in another account's deal that it could hold back for long.
func (s *sender) checkExpiry(view *fileView, account chain.Address) error {
	var accepted uint64
	if s.validUntil.given {
		var err error
		if accepted, err = s.validUntil.limited(view.ticket.payer); err != nil {
			return err
		}
	}

	if err := approval.CheckExpiry(&view.file.Tx, account, time.Now(), accepted); err != nil {
		return fmt.Errorf("%w; to accept that, give a --valid-until that covers it", err)
	}
	return nil
}

// asks reports whether a person is there to be asked.
func (s *sender) asks() bool { return !s.yes && isTerminal(s.cmd.InOrStdin()) }

// isTerminal tells a terminal from other devices, such as /dev/null.
func isTerminal(stream any) bool {
	f, ok := stream.(*os.File)
	return ok && term.IsTerminal(int(f.Fd()))
}

var errDeclined = errors.New("not approved: nothing was signed or sent")

// confirm asks a question at a terminal, and fails unless the answer is yes.
func (s *sender) confirm(question string) error {
	if !s.asks() {
		return nil
	}
	fmt.Fprintf(s.cmd.ErrOrStderr(), "%s [y/N] ", question)

	typed := make(chan string, 1)
	go func() {
		line, _ := bufio.NewReader(s.cmd.InOrStdin()).ReadString('\n') // the end of the input is a no
		typed <- strings.ToLower(strings.TrimSpace(line))
	}()

	select {
	case answer := <-typed:
		if answer == "y" || answer == "yes" {
			return nil
		}
	case <-s.cmd.Context().Done():
	}
	return errDeclined
}

// signFile drops void approvals, adds that of the signer if it is needed, and stores the file if it has changed.
func (s *sender) signFile(ctx context.Context, view *fileView, by *signer) error {
	file := view.file
	before := signersOf(file)
	for _, void := range file.DropVoid(view.agreement) {
		s.warn("the approval by %s is dropped: that key does not speak for %s any more", void.Key, void.Account)
	}

	if by != nil && isNeeded(view.agreement, file, chain.Signer{Account: by.account, Key: by.address}) {
		if err := s.addApproval(ctx, file, by.account, by); err != nil {
			return err
		}
	}
	if err := s.storeTicket(view.ticket); err != nil {
		return err
	}

	if !slices.Equal(before, signersOf(file)) {
		if err := rewriteFile(view.Path, file, view.agreement); err != nil {
			return fmt.Errorf("nothing was sent: store the approval in %s: %w", view.Path, err)
		}
	}
	view.update()
	return nil
}
