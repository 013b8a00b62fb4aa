package doctor

import (
	"context"

	"github.com/posnet/posnet/cmd/posnet/cli"
	"github.com/posnet/posnet/node/chain"
	"github.com/posnet/posnet/node/httpapi/api"
	"github.com/posnet/posnet/node/httpapi/client"
	"github.com/posnet/posnet/pkg/files/textfile"
	"github.com/posnet/posnet/pkg/files/tokenfile"
	"github.com/posnet/posnet/pkg/program/terminal"
)

// checkAbsence advises a chain with a low absentLimit to raise it. Its result is always OK: the owners may want that limit.
func checkAbsence(s *subject) Finding {
	params, caveat := s.currentParams(), ""
	if params == nil {
		g := s.genesis().Genesis
		if g == nil {
			return ok("not known without a genesis")
		}
		params, caveat = &g.Params, " (from the genesis; a decision may have changed it)"
	}

	risk := cli.LowAbsentLimit(params)
	if risk == "" {
		return ok("absentLimit is %d%s", params.Staking.AbsentLimit, caveat)
	}
	return Finding{Found: risk + caveat, Do: s.raiseAbsentLimit(params.Authority)}
}

// currentParams are the rules after all decisions, or nil if the examined node does not report them.
func (s *subject) currentParams() *chain.Params {
	me := s.self()
	if me.node == nil {
		return nil
	}
	ctx, cancel := context.WithTimeout(s.ctx, patience)
	defer cancel()

	own := me.client.TryingOnce() // a copy, so that no other check sends the token
	rules, err := own.Rules(ctx)
	if file := s.tokenFile(); client.Code(err) == api.CodeUnauthorized && file != "" && !textfile.IsPipe(file) {
		tokens, _ := textfile.Read(file, tokenfile.MaxBytes) // checkTokens reports an error
		own.Token = tokenfile.First(tokens)
		rules, err = own.Rules(ctx)
	}
	if err != nil {
		return nil
	}
	return &rules.Params
}

// raiseAbsentLimit says who can raise the limit, and ends with the command.
func (s *subject) raiseAbsentLimit(authority chain.Address) string {
	account, _, _ := s.cfg.KeyFiles()
	who := "to raise it, validators with more than 2/3 of the stake each vote, for a fee: "
	flags := []string{"--key-file", terminal.Path(account)}
	if !authority.IsZero() {
		who = "to raise it, with the authority's key as authority.pem: "
		flags = []string{"--for", authority.String(), "--key-file", "authority.pem"}
	}

	if me := s.self(); me.node != nil {
		flags = append(flags, "--node", me.client.Address())
		if me.node.NetworkUID != "" { // a pod, which has no file with the authority's key
			who = "kubectl posnet status prints the command for a cluster; " + who
		}
	}
	return who + terminal.Command(cli.RaiseAbsentLimit(flags...)...)
}
