package node

import "github.com/posnet/posnet/node/internal/livesettings"

// newLiveSettings reads the settings that may change during a run, with the API's tokens and certificate.
func newLiveSettings(cfg *Config) (*livesettings.Settings, error) {
	flags, err := cfg.liveConfig()
	if err != nil {
		return nil, err
	}
	live, err := livesettings.New(flags, &cfg.liveMemory)
	if err != nil {
		return nil, err
	}

	if cfg.PrivateChain && !cfg.liveMemory.Restarted {
		if err := cfg.useOwnAPITokens(); err != nil {
			return nil, err
		}
	}
	if cfg.API.TokenFile != "" {
		if err := live.AddTokenFile(cfg.API.TokenFile); err != nil {
			return nil, err
		}
	}
	if cfg.API.TLSCert != "" {
		if err := live.AddCertificate(cfg.API.TLSCert, cfg.API.TLSKey); err != nil {
			return nil, err
		}
	}
	return live, nil
}

// liveConfig returns the values with which the live settings begin.
func (c *Config) liveConfig() (*livesettings.Config, error) {
	trust, err := c.trust()
	if err != nil {
		return nil, err
	}
	upgrade, err := ParseUpgrade(c.Upgrade)
	if err != nil {
		return nil, err
	}
	plainHTTP, err := c.API.plainHTTP()
	if err != nil {
		return nil, err
	}

	return &livesettings.Config{
		Dir:               c.LiveDir,
		AccountNamesFile:  c.AccountNamesFile,
		Ordinal:           c.Ordinal,
		Log:               c.Log,
		KeepBlocks:        c.KeepBlocks,
		DiskBytes:         c.DiskBytes,
		Announce:          c.Announce,
		Owner:             c.Owner,
		TrustedBlock:      trust,
		InvitedRecoveries: c.InvitedRecoveries,
		Upgrade:           upgrade,
		Register:          c.Register,
		PlainHTTP:         *plainHTTP,
		ChainBegun:        c.ChainBegun,
		Guests:            c.Guests,
		WatchedAccounts:   c.WatchedAccounts,
	}, nil
}

// KnowsChainBegun reports whether these settings would keep a validator with an empty data directory from starting a
// second chain.
func (c *Config) KnowsChainBegun() bool {
	if c.ChainBegun || c.TrustHeight > 0 {
		return true
	}
	return c.LiveDir != "" && livesettings.ChainBegunIn(c.LiveDir)
}

// ExpectsKeys reports whether the settings are those of a node that has run before: its owner has stated that the chain has
// begun. The operator states that for new pods too.
func (c *Config) ExpectsKeys() bool {
	return c.NetworkUID == "" && (c.ChainBegun || (c.LiveDir != "" && livesettings.ChainBegunIn(c.LiveDir)))
}
