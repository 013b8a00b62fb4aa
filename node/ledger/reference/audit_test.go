package reference

import (
	"strings"
	"testing"

	"github.com/posnet/posnet/node/chain"
)

// The ledger never breaks these promises, so only this test shows that the audit would notice.
func TestTheAuditFindsEachBrokenPromise(t *testing.T) {
	t.Parallel()
	may, june := chain.Tag{7: 0x10}, chain.Tag{7: 0x20}
	pay := func(nonce uint64, memo string, n *chain.Name) chain.Tx {
		tx := chain.Tx{Kind: chain.TxTransfer, From: address(1), To: address(2), Nonce: nonce, Amount: 1, Memo: []byte(memo)}
		if n != nil {
			tx.Name = n.Encode()
		}
		return tx
	}
	once := func(tag chain.Tag, memo string, again ...byte) chain.Tx {
		return pay(tag.Ticket(), memo, &chain.Name{Tag: tag, Content: chain.Tag{1}, Deals: 1, Also: tag.Ticket() + 1, Again: again})
	}
	deal := func(number uint64, content byte) chain.Tx {
		return pay(may.Ticket()+number, "", &chain.Name{Tag: may, Content: chain.Tag{content}, Deals: 2})
	}
	cancel := pay(may.Ticket(), "", &chain.Name{Tag: may, Also: may.Ticket() + 1})
	cancel.To = cancel.From

	for _, c := range []struct {
		want string
		txs  []chain.Tx // only the last breaks a promise
	}{
		{"paid it before", []chain.Tx{once(may, "1"), once(may, "2")}},
		{"paid it before", []chain.Tx{deal(1, 1), deal(1, 1)}},
		{"another content", []chain.Tx{deal(1, 1), deal(2, 2)}},
		{"is cancelled", []chain.Tx{deal(1, 1), cancel, deal(2, 1)}},
		{"cancels a name that is paid", []chain.Tx{deal(1, 1), deal(2, 1), cancel}},
		{"nameless run", []chain.Tx{pay(may.Ticket()+1, "", nil), once(may, "")}},
		{"both use ticket", []chain.Tx{pay(may.Ticket(), "", nil), deal(1, 1)}},
		{"both use ticket", []chain.Tx{cancel, pay(may.Ticket()+1, "", nil)}},
		{"another has paid", []chain.Tx{once(may, "INV 7"), once(june, "0inv7")}},
		{"another has paid", []chain.Tx{once(may, "7"), once(june, "7", 0), pay(1, "7", nil)}},
		{"another has paid", []chain.Tx{pay(1, "7", nil), pay(2, "7", nil), once(may, "7")}},
	} {
		audit := NewAudit()
		for i, tx := range c.txs {
			raw := chain.Encode(&chain.SignedTx{Tx: tx})
			err := audit.Add(&chain.Block{Header: chain.Header{Version: 4}, Txs: [][]byte{raw}})
			isLast := i == len(c.txs)-1
			if isLast != (err != nil) || (isLast && !strings.Contains(err.Error(), c.want)) {
				t.Errorf("%s: transaction %d of %d gives %v", c.want, i+1, len(c.txs), err)
			}
		}
	}
}
