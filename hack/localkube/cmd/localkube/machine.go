package main

import (
	"context"

	"github.com/spf13/cobra"

	"github.com/posnet/posnet/hack/localkube/internal/cluster"
)

func machine(o *options) *cobra.Command {
	action := func(verb, short string, do func(*cluster.Cluster, context.Context, string) error) *cobra.Command {
		return &cobra.Command{
			Use:   verb + " NAME",
			Short: short,
			Args:  cobra.ExactArgs(1),
			RunE: func(cmd *cobra.Command, args []string) error {
				c, err := o.open()
				if err != nil {
					return err
				}
				return do(c, cmd.Context(), args[0])
			},
		}
	}

	var disk bool
	kill := action("kill", "Take its power: no process cleans up, and its addresses stop answering",
		func(c *cluster.Cluster, ctx context.Context, name string) error { return c.Kill(ctx, name, disk) })
	kill.Flags().BoolVar(&disk, "disk", false, "also delete its volumes")

	cmd := &cobra.Command{
		Use:     "machine",
		Short:   "Break or repair a worker of a cluster with several machines",
		Example: "  localkube up --machines 4\n  localkube machine kill machine-2\n  localkube machine start machine-2",
		// Without these two, a mistyped command would print the help and succeed.
		Args: cobra.NoArgs,
		RunE: func(cmd *cobra.Command, _ []string) error { return cmd.Help() },
	}
	cmd.AddCommand(kill,
		action("start", "Boot it again; does nothing if it runs", (*cluster.Cluster).Start),
		action("isolate", "Drop all its traffic, while its processes continue", (*cluster.Cluster).Isolate),
		action("reconnect", "Let its traffic pass again", (*cluster.Cluster).Reconnect))
	return cmd
}
