package controllers

import (
	"strings"

	"github.com/posnet/posnet/controllers/internal/diagnose"
	"github.com/posnet/posnet/controllers/internal/view"
)

func (c Config) domains() view.Domains {
	return view.Domains{Configured: strings.TrimSuffix(c.ClusterDomain, "."), Detected: c.DetectedDomain}
}

func (c Config) installation() diagnose.Installation {
	return diagnose.Installation{Domains: c.domains(), HelmRelease: c.HelmRelease, Namespace: c.Namespace}
}
