package chain

import (
	"reflect"
	"slices"
	"testing"
)

func checkSigners(tx *Tx, signers ...Signer) error {
	agreement, err := tx.Agreement(sampleDirectory())
	if err != nil {
		return err
	}
	return agreement.Check(signers)
}

func TestAPayKeyCannotAdminister(t *testing.T) {
	t.Parallel()
	adminKinds := []TxKind{TxRegister, TxDecide, TxIssue, TxKeys, TxFreeze, TxTake}
	payloads := map[TxKind][]byte{TxDeal: DealPayload(payroll(1)), TxKeys: KeysPayload(1, OwnKeys(alice))}

	for kind := TxTransfer; kind <= TxTake; kind++ {
		tx := txOfAcme(kind, acme, payloads[kind])
		err := checkSigners(tx, Signer{acme, alice})
		if refused := refusalOf(err).Code == RefusedNotAgreed; refused != slices.Contains(adminKinds, kind) {
			t.Errorf("%s with one key: %v", kind, err)
		}
		if err := checkSigners(tx, Signer{acme, alice}, Signer{acme, bob}); err != nil {
			t.Errorf("%s with two keys: %v", kind, err)
		}
	}
}

func TestWhoMustAgree(t *testing.T) {
	t.Parallel()
	transfer := txOfAcme(TxTransfer, mill, nil)
	enter := txOfAcme(TxEnter, acme, nil)
	exchange := deal(pays(acme, mill, euro, 1), pays(mill, acme, POS, 1))
	sponsored := deal(pays(mill, bank, euro, 1))
	newKeys := txOfAcme(TxKeys, mill, KeysPayload(1, twoOfThree()))
	ofAcme := Signer{acme, alice}
	ofMill := Signer{mill, mill}

	for name, c := range map[string]struct {
		tx      *Tx
		signers []Signer
		want    RefusalCode
	}{
		"no key signs":                    {transfer, nil, RefusedNotAgreed},
		"more keys than needed":           {transfer, []Signer{ofAcme, {acme, bob}, {acme, carol}}, ""},
		"the replaced key":                {transfer, []Signer{{acme, acme}}, RefusedSignature},
		"the receiver signs too":          {transfer, []Signer{ofAcme, ofMill}, RefusedSignature},
		"the zero key":                    {transfer, []Signer{{Account: acme}}, RefusedSignature},
		"the node key pays":               {transfer, []Signer{{acme, node}}, RefusedSignature},
		"the node key enters":             {enter, []Signer{{acme, node}}, ""},
		"both givers":                     {exchange, []Signer{ofAcme, ofMill}, ""},
		"one giver":                       {exchange, []Signer{ofAcme}, RefusedNotAgreed},
		"a key signs for another account": {exchange, []Signer{ofAcme, {mill, alice}}, RefusedSignature},
		"the payer of the fee is missing": {sponsored, []Signer{ofMill}, RefusedNotAgreed},
		"burning needs no issuer":         {sponsored, []Signer{ofAcme, ofMill}, ""},
		"old and new keys":                {newKeys, []Signer{ofAcme, ofMill, {mill, alice}, {mill, bob}}, ""},
		"too few new keys":                {newKeys, []Signer{ofAcme, ofMill, {mill, alice}}, RefusedNotAgreed},
		"only new keys":                   {newKeys, []Signer{ofAcme, {mill, alice}, {mill, bob}}, RefusedNotAgreed},
	} {
		err := checkSigners(c.tx, c.signers...)
		if refusalOf(err).Code != c.want || (err == nil) != (c.want == "") {
			t.Errorf("%s: got %v, want %q", name, err, c.want)
		}
	}
}

func TestMintingNeedsAdminKeysWhereverItsPartIs(t *testing.T) {
	t.Parallel()
	spend := pays(bank, mill, POS, 1)
	mint := pays(bank, mill, euro, 1)
	want := []Need{{Account: acme, Level: LevelPay}, {Account: bank, Level: LevelAdmin}}

	for _, tx := range []*Tx{deal(spend, mint), deal(mint, spend)} {
		if got, err := tx.Needs(sampleDirectory().Issuer); err != nil || !slices.Equal(got, want) {
			t.Errorf("got %v, want %v: %v", got, want, err)
		}
	}
}

func TestARefusalNamesWhatIsMissing(t *testing.T) {
	t.Parallel()
	change := txOfAcme(TxKeys, acme, KeysPayload(1, OwnKeys(mill)))
	want := &RefusalDetails{Missing: []Missing{
		{Account: acme, Level: LevelAdmin, More: 1, Keys: []Address{alice, carol}},
		{Account: acme, Level: LevelAdmin, New: true, More: 1, Keys: []Address{mill}},
	}}
	if got := refusalOf(checkSigners(change, Signer{acme, bob})).Details; !reflect.DeepEqual(got, want) {
		t.Errorf("got %+v, want %+v", got, want)
	}

	unknown := deal(pays(acme, mill, euro, 1), pays(acme, bank, euro, 1), pays(acme, mill, euro+1, 1))
	got := refusalOf(checkSigners(unknown))
	if got.Code != RefusedNoAsset || *got.Details.Part != 2 || got.Message != "part 3: there is no asset 812.4" {
		t.Errorf("got %+v", got)
	}
}
