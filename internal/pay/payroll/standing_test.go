package payroll

import (
	"fmt"
	"math/rand/v2"
	"reflect"
	"slices"
	"testing"

	"github.com/posnet/posnet/node/chain"
)

// randomPayment has few values, so that equal rows, and rows that share a payee or an invoice, are common.
func randomPayment(random *rand.Rand) payment {
	row := payment{to: chain.Address{byte(random.IntN(3))}, amount: 1 + random.Uint64N(3)}
	if random.IntN(3) > 0 {
		row.memo = fmt.Sprint("INV-", random.IntN(8))
	}
	return row
}

func editAtRandom(random *rand.Rand, file []payment) []payment {
	at, other := random.IntN(len(file)), random.IntN(len(file))
	switch random.IntN(4) {
	case 0:
		return slices.Delete(file, at, at+1)
	case 1:
		return slices.Insert(file, at, randomPayment(random))
	case 2:
		file[at].amount += 10
	default:
		file[at], file[other] = file[other], file[at]
	}
	return file
}

// strikeOut finds the standing as a clerk would, with a printed list of the payments.
func strikeOut(rows []numbered, final, pending []payment) *Standing {
	want := newStanding()
	final, pending = slices.Clone(final), slices.Clone(pending)
	for _, row := range rows {
		if at := slices.Index(final, row.payment); at >= 0 {
			final, want.Paid = slices.Delete(final, at, at+1), append(want.Paid, row.line)
		} else if at := slices.Index(pending, row.payment); at >= 0 {
			pending, want.Pending = slices.Delete(pending, at, at+1), append(want.Pending, row.line)
		} else {
			want.Unpaid = append(want.Unpaid, row.line)
		}
	}

	want.Unmatched = len(final)
	return want
}

func TestTheLinesOfAnEditedFileAreMatchedWithAnySetOfFinalDeals(t *testing.T) {
	t.Parallel()
	const rowsPerDeal = 5
	for seed := range uint64(2000) {
		random := rand.New(rand.NewPCG(seed, 0))
		file := make([]payment, 6+random.IntN(25))
		for i := range file {
			file[i] = randomPayment(random)
		}

		var byState [3][]payment // final, pending and unsent
		for deal := range slices.Chunk(file, rowsPerDeal) {
			state := random.IntN(len(byState))
			byState[state] = append(byState[state], deal...)
		}
		for range random.IntN(5) {
			file = editAtRandom(random, file)
		}
		var rows []numbered
		for i, row := range file {
			rows = append(rows, numbered{row, i + 2})
		}

		got, _ := matchLines(rows, byState[0], byState[1])
		if want := strikeOut(rows, byState[0], byState[1]); !reflect.DeepEqual(got, want) {
			t.Fatalf("seed %d: got %+v, want %+v", seed, got, want)
		}
	}
}
