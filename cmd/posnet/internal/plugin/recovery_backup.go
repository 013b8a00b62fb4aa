package plugin

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/posnet/posnet/cmd/posnet/internal/recoverycmd"
	"github.com/posnet/posnet/node/archive/progress"
	"github.com/posnet/posnet/node/chain"
	"github.com/posnet/posnet/node/recovery"
	"github.com/posnet/posnet/pkg/program/terminal"
)

const rehearseInCluster = "A rehearsal needs spec.restore.rehearsal, in a new network."

// clockMargin is how far the clock of a bucket may be ahead of the cluster's.
const clockMargin = time.Minute

// askBackup finds out what the archive of spec.backup has. Nothing that fails here stops a plan.
func (p *planner) askBackup(ctx context.Context) recoverycmd.Backup {
	s := p.state
	if s.Status.Restore.Rehearsal { // it has no writer
		return recoverycmd.Backup{}
	}
	b := recoverycmd.Backup{HowToAsk: p.howToAsk(), HowToRehearse: rehearseInCluster}
	if s.Spec.Backup == nil {
		return b
	}

	b.Location, b.HowToKeep = s.Spec.Backup.describe(), p.howToKeep()
	b.RecordedHeight = s.Status.Backup.Height
	b.Survey, b.Err = p.survey(ctx)

	b.IsSource = s.isRestored() && s.restoresFromBackup()
	b.EndsEarly = s.isRestored() && s.Spec.Restore != nil && s.Spec.Restore.Before != ""
	if b.EndsEarly {
		b.RestoredAt = p.restoredAt(ctx)
	}
	return b
}

func (at *backupPlace) describe() string {
	if at.ClaimName != "" {
		return "on the claim " + at.ClaimName
	}
	return at.URL
}

// survey lists the archive in the pod of its writer, which has the credentials or the volume.
func (p *planner) survey(ctx context.Context) (*progress.Survey, error) {
	ctx, cancel := context.WithTimeoutCause(ctx, recoverycmd.SurveyTimeout,
		fmt.Errorf("no answer within %s", recoverycmd.SurveyTimeout))
	defer cancel()

	writer := "deployment/" + p.network.Metadata.Name + "-backup"
	var args []string // archive write URL ...
	err := p.cluster.kubectlJSON(ctx, &args, "get", writer,
		"--output=jsonpath={.spec.template.spec.containers[?(@.name=='backup')].args}")
	if err != nil {
		return nil, err
	}
	if len(args) < 3 {
		return nil, errors.New(writer + " names no archive")
	}

	var survey progress.Survey
	err = p.cluster.kubectlJSON(ctx, &survey, "exec", writer, "--container=backup", "--",
		"posnet", "archive", "status", args[2], "--genesis-hash="+p.network.Status.GenesisHash, "--output=json")
	if err != nil {
		return nil, err
	}
	return &survey, nil
}

// restoredAt returns a time at which the restore had finished, or zero. The pods restart at its end.
func (p *planner) restoredAt(ctx context.Context) time.Time {
	out, err := p.cluster.kubectl(ctx, "get", "pod", p.network.Metadata.Name+"-0",
		"--output=jsonpath={.metadata.creationTimestamp}")
	if err != nil {
		return time.Time{}
	}
	created, err := time.Parse(time.RFC3339, string(out))
	if err != nil {
		return time.Time{}
	}
	return created.Add(clockMargin)
}

// howToAsk says how the user can list the archive without the cluster.
func (p *planner) howToAsk() string {
	var at backupPlace
	if spec := p.state.Spec; spec.Backup != nil {
		at = spec.Backup.backupPlace
	} else if spec.Restore != nil {
		at = spec.Restore.backupPlace
	}

	url := at.URL
	if url == "" || at.ClaimName != "" {
		url = "URL"
	}
	command := terminal.Command("posnet", "archive", "status", url, "--genesis-hash", p.network.Status.GenesisHash)
	if at.Endpoint != "" {
		command = "AWS_ENDPOINT_URL=" + terminal.Command(at.Endpoint) + " " + command
	}

	advice := "To see how far a backup reaches, run with its credentials:\n  " + command
	if p.state.isRestored() {
		advice += "\nIf it still grows, the old chain is alive. " + rehearseInCluster + "\n" + recoverycmd.PaymentsAdvice
	}
	return advice
}

// howToKeep says how the pods get the blocks of spec.backup.
func (p *planner) howToKeep() string {
	lines := []string{"To keep them, adopt nothing yet."}
	if !p.state.restoresFromBackup() {
		lines = append(lines, "Let the empty pods restore them, with credentials that may get objects. "+
			"The survivors keep their volumes:")
		lines = append(lines, p.restoreCommands()...)
	}

	if p.state.isRestored() && !slices.ContainsFunc(p.reports, isOfValidator) {
		args := []string{"delete"}
		for _, v := range p.network.Status.Validators {
			args = append(args, "pvc/data-"+v.Pod, "pod/"+v.Pod)
		}
		lines = append(lines, "Make sure that the old chain has stopped. Then empty the restored pods, and they restore again:",
			"  "+p.cluster.kubectlCommand(args...))
	}

	lines = append(lines, "Plan again when the pods have the blocks. This shows how far spec.restore is, or what it needs:",
		"  "+p.cluster.hint("status", p.network.Metadata.Name))
	return strings.Join(lines, "\n")
}

// isOfValidator reports whether the node of a report has the account of one of the chain's validators.
func isOfValidator(r *recovery.Report) bool {
	return slices.ContainsFunc(r.Validators, func(v chain.RecoveryValidator) bool { return v.Address == r.Address })
}

// restoreCommands set spec.restore to the archive of spec.backup.
func (p *planner) restoreCommands() (lines []string) {
	name, backup := p.network.Metadata.Name, p.state.Spec.Backup
	restore := struct {
		backupPlace
		GenesisHash    string `json:"genesisHash"`
		IdentitySecret string `json:"identitySecret,omitempty"`
	}{backupPlace: backup.backupPlace, GenesisHash: p.network.Status.GenesisHash}

	if len(backup.Recipients) > 0 {
		restore.IdentitySecret = name + "-restore"
		lines = append(lines, "  "+p.cluster.kubectlCommand(
			"create", "secret", "generic", restore.IdentitySecret, "--from-file=identity=backup.key"))
	}

	value, _ := json.Marshal(restore) // it has only strings
	patch := fmt.Sprintf(`[{"op":"add","path":"/spec/restore","value":%s}]`, value)
	return append(lines, "  "+p.cluster.kubectlCommand("patch", "posnet", name, "--type", "json", "-p", patch))
}
