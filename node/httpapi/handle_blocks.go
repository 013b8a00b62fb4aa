package httpapi

import (
	"context"
	"errors"
	"fmt"
	"net/http"
	"strconv"

	"github.com/labstack/echo/v4"

	"github.com/posnet/posnet/node/chain"
	"github.com/posnet/posnet/node/httpapi/api"
)

// ListBlocks serves a page of the chain, newest first.
func (s *Server) ListBlocks(c echo.Context, p api.ListBlocksParams) error {
	limit, err := pageSize(p.Limit, defaultPage, maxPage)
	if err != nil {
		return err
	}
	tip := s.backend.Chain().Tip()
	from, err := numberCursor(p.Cursor, tip)
	if err != nil {
		return err
	}
	out := api.BlockPage{Height: tip, Blocks: []api.BlockSummary{}}
	for h := min(from, tip); h > 0; h-- {
		if len(out.Blocks) == limit {
			out.Next = new(strconv.FormatUint(h, 10))
			break
		}
		b, err := s.backend.Chain().HeadAt(c.Request().Context(), h)
		if errors.Is(err, ErrPruned) {
			break // older blocks are not here
		}
		if err != nil {
			return err
		}
		out.Blocks = append(out.Blocks, summaryOf(b))
	}
	return c.JSON(http.StatusOK, out)
}

func summaryOf(b *BlockHead) api.BlockSummary {
	hd := &b.Header
	return api.BlockSummary{
		Height: hd.Height, Hash: b.Hash, Round: hd.Round, Forger: hd.Forger, Time: api.TimeOfMillis(hd.Time),
		TxCount: b.TxCount, Size: b.Size, FinalityMs: b.FinalityMs,
	}
}

// GetBlock serves a block with its certificate and a page of its transactions.
func (s *Server) GetBlock(c echo.Context, p api.GetBlockParams) error {
	limit, err := pageSize(p.Limit, defaultTxsPage, maxTxsPage)
	if err != nil {
		return err
	}
	from, err := numberCursor(p.Cursor, 0)
	if err != nil {
		return err
	}
	b, err := s.blockParam(c)
	if err != nil {
		return err
	}
	hd := &b.Block.Header
	out := api.Block{
		Height: hd.Height, Hash: b.Hash, Round: hd.Round, Forger: hd.Forger, Time: api.TimeOfMillis(hd.Time),
		TxCount: len(b.Block.Txs), Size: b.Size, FinalityMs: b.FinalityMs,
		Header: *hd, Signature: b.Block.Signature, Txs: []api.Tx{}, Evidence: len(b.Block.Evidence), Certificate: *b.Certificate,
	}
	if record := b.Block.Recovery(); record != nil { // it is no evidence of an offence
		out.Recovery, out.Evidence = &api.BlockRecovery{Fingerprint: record.Fingerprint(), Record: *record}, 0
	}
	count := uint64(len(b.Block.Txs))
	to := min(from, count)
	for size := 0; to < count && len(out.Txs) < limit && size < MaxPageBytes; to++ {
		raw := b.Block.Txs[to]
		tx, err := Describe(s.backend.Chain(), &Tx{Raw: raw, Final: true, Height: hd.Height, Index: int(to)})
		if err != nil {
			return fmt.Errorf("block %d: %w", hd.Height, err)
		}
		out.Txs = append(out.Txs, tx)
		size += len(raw)
	}
	if to < count {
		out.NextTxs = new(strconv.FormatUint(to, 10))
	}
	return c.JSON(http.StatusOK, out)
}

// GetDraw serves the lottery of a block, or of the height being decided.
func (s *Server) GetDraw(c echo.Context, p api.GetDrawParams) error {
	ctx := c.Request().Context()
	var height, round uint64
	if st := s.backend.Chain().Status(); pathParam(c, "id") == strconv.FormatUint(st.Height+1, 10) {
		height, round = st.Height+1, st.Round
	} else {
		head, err := s.headParam(c)
		if err != nil {
			return err
		}
		height, round = head.Header.Height, head.Header.Round
	}
	if p.Round != nil {
		if *p.Round < 0 || *p.Round > chain.MaxRound {
			return fail(api.CodeBadParameter, fmt.Sprintf("round: it must be from 0 to %d", uint64(chain.MaxRound)))
		}
		round = uint64(*p.Round)
	}
	d, err := s.backend.Chain().Draw(ctx, height, round)
	if err != nil {
		return s.blockError(height, err)
	}
	out := api.Draw{
		Height: d.Height, Round: d.Round, Seed: d.Seed, Reference: api.Units(d.Reference), Total: api.Units(d.Total),
		Attempts: d.Attempts, Winner: d.Set.At(d.Winner).Address, Arcs: make([]api.Arc, 0, len(d.Arcs)), Excluded: []api.Excluded{},
	}
	for _, a := range d.Arcs {
		out.Arcs = append(out.Arcs, api.Arc{
			Address: d.Set.At(a.Validator).Address, Stake: api.Units(a.End - a.Start),
			Start: api.Units(a.Start), End: api.Units(a.End), Offset: api.Units(a.Offset),
		})
	}
	for _, i := range d.Excluded {
		v := d.Set.At(i)
		out.Excluded = append(out.Excluded, api.Excluded{Address: v.Address, Stake: api.Units(v.Stake)})
	}
	return c.JSON(http.StatusOK, out)
}

// GetBlockProof serves the blocks that lead from the genesis to a block.
func (s *Server) GetBlockProof(c echo.Context) error {
	head, err := s.headParam(c)
	if err != nil {
		return err
	}
	path, err := s.backend.Chain().BlockProof(c.Request().Context(), head.Header.Height)
	if err != nil {
		return err
	}

	out := api.BlockProof{Blocks: path.Blocks}
	if !path.Recovery.IsZero() {
		out.Recovery = &path.Recovery
	}
	return c.JSON(http.StatusOK, out)
}

// blockParam finds the block that the path names.
func (s *Server) blockParam(c echo.Context) (*Block, error) {
	ctx, id := c.Request().Context(), pathParam(c, "id")
	if isBlockHash(id) {
		return s.blockByHash(ctx, id)
	}
	height, err := s.heightOf(id)
	if err != nil {
		return nil, err
	}
	b, err := s.backend.Chain().BlockAt(ctx, height)
	return b, s.blockError(height, err)
}

// headParam finds the head of the block that the path names.
func (s *Server) headParam(c echo.Context) (*BlockHead, error) {
	ctx, id := c.Request().Context(), pathParam(c, "id")
	if isBlockHash(id) {
		b, err := s.blockByHash(ctx, id)
		if err != nil {
			return nil, err
		}
		return b.Head(), nil
	}
	height, err := s.heightOf(id)
	if err != nil {
		return nil, err
	}
	head, err := s.backend.Chain().HeadAt(ctx, height)
	return head, s.blockError(height, err)
}

// isBlockHash reports whether the id of a block has the length of a hash.
func isBlockHash(id string) bool { return len(id) == 2*len(chain.Hash{}) }

func (s *Server) blockByHash(ctx context.Context, id string) (*Block, error) {
	var hash chain.Hash
	if err := hash.UnmarshalText([]byte(id)); err != nil {
		return nil, fail(api.CodeBadParameter, fmt.Sprintf("id: %v", err))
	}
	b, err := s.backend.Chain().BlockByHash(ctx, hash)
	if errors.Is(err, ErrNotFound) {
		return nil, s.notInHistory(api.CodeBlockNotFound, "no final block here has this hash")
	}
	return b, err
}

// heightOf reads the id of a block that is a height or `latest`.
func (s *Server) heightOf(id string) (uint64, error) {
	if id == "latest" {
		if tip := s.backend.Chain().Tip(); tip > 0 {
			return tip, nil
		}
		return 0, s.noBlock(1)
	}
	height, err := strconv.ParseUint(id, 10, 64)
	if err != nil || height == 0 {
		return 0, fail(api.CodeBadParameter, "id: name a block by its height (from 1), its hash (64 hexadecimal digits), or `latest`")
	}
	return height, nil
}

// notInHistory explains that a missing block or transaction may be older than this node's history.
func (s *Server) notInHistory(code, message string) *apiError {
	first := s.backend.Node().FirstHeight
	if first > 1 {
		message += fmt.Sprintf("; this node's history begins at height %d, and it may be older", first)
	}
	return fail(code, message).with("firstHeight", first)
}

// blockError explains an error of reading the block of a height.
func (s *Server) blockError(height uint64, err error) error {
	if errors.Is(err, ErrNotFound) {
		return s.noBlock(height)
	}
	return err
}

func (s *Server) noBlock(height uint64) error {
	tip := s.backend.Chain().Tip()
	text := fmt.Sprintf("there is no block %d yet; the newest is %d", height, tip)
	if tip == 0 {
		text = "there is no block yet; the first is forged when there are transactions, or when it is due"
	}
	return fail(api.CodeBlockNotFound, text).with("height", tip)
}
