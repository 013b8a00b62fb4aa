package httpapi

import (
	"reflect"
	"testing"
)

// The forms in which the clients' libraries of JSON write a body.
var plainPutBatches = []string{
	`{"transactions":["00ff"]}`,
	`{"transactions":["00ff","","AB"]}` + "\n",
	`{"transactions": ["00ff", "ab"]}`,
	" {\r\n\t\"transactions\" : [ \"00\" ]\n} ",
}

func TestTheUsualFormsOfAPutAreReadByHand(t *testing.T) {
	t.Parallel()
	for _, body := range plainPutBatches {
		if _, ok := cutPutBatch([]byte(body)); !ok {
			t.Errorf("%q is left to encoding/json", body)
		}
	}
}

func FuzzPutBatchByHand(f *testing.F) {
	for _, body := range plainPutBatches {
		f.Add([]byte(body))
	}
	for _, rest := range []string{``, `]}`, `"00",]}`, `"00""00"]}`, `"0"]}`, `"\u00300"]}`, `"00`, `"00"]}}`, "\"00\"]}\v", `null]}`} {
		f.Add([]byte(`{"transactions":[` + rest))
	}
	f.Fuzz(func(t *testing.T, body []byte) {
		got, ok := cutPutBatch(body)
		want, err := decodePutBatch(body)
		if ok && (err != nil || !reflect.DeepEqual(got, want)) {
			t.Errorf("%q is %x by hand, and %x, %v by encoding/json", body, got, want, err)
		}
	})
}
