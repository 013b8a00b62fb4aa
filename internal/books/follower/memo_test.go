package follower

import "testing"

func TestOnlyAMemoThatReceiversRefuseBecomesHex(t *testing.T) {
	t.Parallel()
	for memo, isText := range map[string]bool{
		"": true, "order-1": true, "a\tb\r\n\x1b": true, `\u0000`: true, "€ 🙂 \ufffd\u2028": true,
		"hi\x00": false, "\uffff": false, "\ufdd0": false, "\U0010fffe": false,
	} {
		entry := anEntry
		entry.Memo = memo
		sent := storable(&entry)

		hasText, hasHex := sent.Memo == memo, len(sent.MemoHex) > 0
		if hasText != isText || hasHex == isText || string(sent.MemoBytes()) != memo || entry.Memo != memo {
			t.Errorf("the memo %q is sent as %q and %x", memo, sent.Memo, sent.MemoHex)
		}
	}
}
