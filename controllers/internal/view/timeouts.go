package view

import "time"

// CreationTimeout is how long creating pods and volumes may take before the reason is looked up.
const CreationTimeout = 5 * time.Second

// TerminationTimeout is how long after its grace period a pod may still exist.
const TerminationTimeout = time.Minute

// InstallTimeout is how long after a new network the objects that it refers to may arrive, as from External Secrets.
const InstallTimeout = time.Minute

// HeightInterval is how often status is written when the only change is empty blocks.
const HeightInterval = 5 * time.Minute

// ProgressDeadline is how long a wait may make no progress before that is a problem.
const ProgressDeadline = 5 * time.Minute
