package assets_test

import (
	"context"
	"errors"
	"math"
	"testing"

	"github.com/posnet/posnet/node/assets"
	"github.com/posnet/posnet/node/httpapi/api"
)

func TestOnlyPOSLosesItsTrailingZeros(t *testing.T) {
	t.Parallel()
	euro := assets.Unit{Asset: "EURB.3.0", Decimals: 2}

	for _, c := range []struct {
		unit  assets.Unit
		units api.SignedUnits
		want  string
	}{
		{assets.POS(), 1_500_000, "+1.5 POS"},
		{assets.UnitOfBalance(&api.Balance{Asset: api.AssetPOS, Decimals: 6}), -1_000_000, "-1 POS"},
		{euro, 150, "+1.50 EURB.3.0"},
		{euro, 0, "0.00 EURB.3.0"},
		{euro, -1, "-0.01 EURB.3.0"},
		{euro, math.MinInt64, "-92233720368547758.08 EURB.3.0"},
		{assets.Unit{Asset: "BOLT.4.0"}, 50, "+50 BOLT.4.0"},
	} {
		if got := c.unit.Change(c.units); got != c.want {
			t.Errorf("%d base units are %q, want %q", c.units, got, c.want)
		}
	}
}

// unsteadyNode fails at the first request.
type unsteadyNode struct{ requests int }

func (n *unsteadyNode) Asset(_ context.Context, name string, _ bool) (*api.Asset, error) {
	n.requests++
	if n.requests == 1 {
		return nil, context.DeadlineExceeded
	}
	return &api.Asset{Asset: name, Decimals: 2}, nil
}

func TestACatalogRemembersUnitsAndNoFailures(t *testing.T) {
	t.Parallel()
	node := &unsteadyNode{}
	catalog := assets.NewCatalog(node)
	if _, err := catalog.Unit(t.Context(), "EURB.3.0"); !errors.Is(err, context.DeadlineExceeded) {
		t.Fatalf("got %v, want the node's error", err)
	}

	for _, name := range []string{"EURB.3.0", api.AssetPOS, "EURB.3.0"} {
		if unit, err := catalog.Unit(t.Context(), name); err != nil || unit.Asset != name {
			t.Errorf("%s: got %+v, %v", name, unit, err)
		}
	}
	if node.requests != 2 {
		t.Errorf("the node had %d requests, want 2", node.requests)
	}
}

// fixedNode has one answer.
type fixedNode struct{ answer api.Asset }

func (n fixedNode) Asset(context.Context, string, bool) (*api.Asset, error) {
	return &n.answer, nil
}

func TestACatalogRefusesAWrongRecord(t *testing.T) {
	t.Parallel()
	for asked, answer := range map[string]api.Asset{
		"EURB.3.0": {Asset: "EURB.4.0"},
		"EURB.4.0": {Asset: "EURB.4.0", Decimals: 99},
		"7":        {Asset: "EURB.4.0"},
		"8":        {Asset: "no name"},
	} {
		if _, err := assets.NewCatalog(fixedNode{answer}).Unit(t.Context(), asked); !errors.Is(err, assets.ErrMisdescribed) {
			t.Errorf("%s, answered with %s: got %v, want a refusal", asked, answer.Asset, err)
		}
	}
}
