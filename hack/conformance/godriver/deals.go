package main

import (
	"cmp"
	"context"
	"errors"

	"github.com/posnet/posnet/client"
	"github.com/posnet/posnet/node/approval"
	"github.com/posnet/posnet/node/chain"
)

// optionalAddress is zero if its text is empty.
type optionalAddress struct{ chain.Address }

func (a *optionalAddress) UnmarshalText(text []byte) error {
	if len(text) == 0 {
		return nil
	}
	return a.Address.UnmarshalText(text)
}

type part struct {
	From   optionalAddress `json:"from"`
	To     chain.Address   `json:"to"`
	Asset  string          `json:"asset"`
	Amount uint64          `json:"amount,string"`
	Memo   string          `json:"memo"`
	Again  bool            `json:"again"`
}

func (r request) deal() client.Deal {
	deal := client.Deal{Memo: r.Memo, For: r.For.Address}
	for _, p := range r.Parts {
		part := client.Part{From: p.From.Address, To: p.To, Asset: p.Asset, Amount: p.Amount, Memo: p.Memo, Again: p.Again}
		deal.Parts = append(deal.Parts, part)
	}
	return deal
}

func (d *driver) deal(ctx context.Context, net *client.Network, r request) (*client.Receipt, error) {
	signer, err := d.signer()
	if err != nil {
		return nil, err
	}
	return net.PayDeal(ctx, signer, r.Name, r.deal(), d.outbox())
}

func (d *driver) cancel(ctx context.Context, net *client.Network, r request) response {
	signer, err := d.signer()
	if err == nil {
		err = net.Cancel(ctx, signer, r.Name, r.For.Address, d.outbox())
	}
	if err != nil {
		return outcome(nil, err)
	}
	return response{Result: "cancelled"}
}

func (d *driver) propose(ctx context.Context, net *client.Network, r request) response {
	deal := r.deal()
	deal.For = cmp.Or(deal.For, d.Address)

	file, err := net.Propose(ctx, r.Name, deal, 0)
	if err != nil {
		return failure("error", err)
	}
	return response{Result: "ok", File: string(file.Marshal())}
}

func (d *driver) proposeCancellations(ctx context.Context, net *client.Network, r request) response {
	files, err := net.ProposeCancellations(ctx, r.Name, cmp.Or(r.For.Address, d.Address))
	if err != nil {
		return failure("error", err)
	}

	out := response{Result: "ok"}
	for _, file := range files {
		out.Files = append(out.Files, string(file.Marshal()))
	}
	return out
}

// approvalFile gives a file that lacks its name that of the request.
func (r request) approvalFile() (*approval.File, error) {
	file, err := approval.Parse([]byte(r.File))
	if err == nil && file.VerifiedName() == "" {
		file.Name = r.Name
	}
	return file, err
}

func (d *driver) approve(ctx context.Context, net *client.Network, r request) response {
	signer, err := d.signer()
	if err != nil {
		return failure("error", err)
	}
	file, err := r.approvalFile()
	if err != nil {
		return failure("error", err)
	}
	missing, err := net.Approve(ctx, signer, file, client.ApproveOptions{For: r.For.Address})
	if err != nil {
		return failure("error", err)
	}
	return fileResponse(file, missing)
}

func merge(ctx context.Context, net *client.Network, r request) response {
	var files []*approval.File
	for _, text := range r.Files {
		file, err := approval.Parse([]byte(text))
		if err != nil {
			return failure("error", err)
		}
		files = append(files, file)
	}
	if len(files) == 0 {
		return failure("error", errors.New("there is no file to merge"))
	}

	missing, err := net.Merge(ctx, files[0], files[1:]...)
	if err != nil {
		return failure("error", err)
	}
	return fileResponse(files[0], missing)
}

func fileResponse(file *approval.File, missing []chain.Missing) response {
	out := response{Result: "ok", File: string(file.Marshal())}
	for _, m := range missing {
		out.Missing += m.More
	}
	return out
}

func send(ctx context.Context, net *client.Network, r request) (*client.Receipt, error) {
	file, err := r.approvalFile()
	if err != nil {
		return nil, err
	}
	return net.Send(ctx, file)
}

func (d *driver) lookup(ctx context.Context, net *client.Network, r request) response {
	state, err := net.Lookup(ctx, cmp.Or(r.For.Address, d.Address), r.Name)
	if err != nil {
		return failure("error", err)
	}
	return response{Result: "ok", Status: state.Status, Reason: state.Reason, Stopped: state.Stopped, TxID: state.ID, Height: state.Height}
}

func asset(ctx context.Context, net *client.Network, r request) response {
	record, err := net.Asset(ctx, r.Asset)
	if err != nil {
		return failure("error", err)
	}
	return response{Result: "ok", Address: record.Issuer, Decimals: record.Decimals}
}
