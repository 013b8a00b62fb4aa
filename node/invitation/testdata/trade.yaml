# An invitation to a posnet chain. Check its fingerprint with: posnet genesis show FILE
apiVersion: v1
kind: ConfigMap
metadata:
  name: "trade"
data:
  trusted-block: 120000 496aca80e4d8f29fb8e8cd816c3afb48d3f103970b3a2ee1600c08ca67326dee
  peers: |
    /dns/0.trade.acme.example/tcp/8010/p2p/12D3KooWD3eckifWpRn9wQpMG9R9hX3sD158z7EqHWmweQAJU5SA
    /ip6/2001:db8::7/tcp/8010/p2p/12D3KooWD3eckifWpRn9wQpMG9R9hX3sD158z7EqHWmweQAJU5SA
    [2001:db8::8]:8050
  genesis.json: |
    {
      "chainID": "trade.acme",
      "time": 1767603600000,
      "params": {
        "minTxs": 1,
        "maxTxs": 5000,
        "maxIdleMs": 10000,
        "maxBytes": 1048576,
        "minFee": 1000,
        "blockReward": 0,
        "setDelay": 8,
        "clockDriftMs": 5000,
        "proposeTimeoutMs": 500,
        "proposeTimeoutStepMs": 250,
        "prevoteTimeoutMs": 250,
        "prevoteTimeoutStepMs": 125,
        "precommitTimeoutMs": 250,
        "precommitTimeoutStepMs": 125,
        "slashPermille": 50,
        "evidenceMaxAge": 1000,
        "authority": "pos1qqqqqqqqqqqqqqqqqqqqqqqqqqqqqqqqqqqqqqqqqqqqqqqqqqqq5sfrp3",
        "staking": {
          "minStake": 1000000,
          "commissionPermille": 100,
          "absentLimit": 1000,
          "closed": 0,
          "unbondingMs": 604800000
        }
      },
      "accounts": [
        {
          "address": "pos1wr279ujfhf3uylf0gfk5m6jzwwcrsnrs5glavca8k4xx3hrx85dspkkes9",
          "balance": 9007199254740993
        }
      ],
      "validators": [
        {
          "address": "pos1wr279ujfhf3uylf0gfk5m6jzwwcrsnrs5glavca8k4xx3hrx85dspkkes9",
          "keys": {
            "consensusKey": "28b58250045ef27f4e68e6820d7333d2b291365f51a788da22d01300d355400a",
            "vrfKey": "97e561c4a0357b10d9ba0a4e1d6679e533288e9f81388d84fca96414a3bfa540",
            "peerKey": "93f7eadc3de00b98c30fbf86a7f53c9da59b1da9ccd40e8d1727bdb6b7004f0d"
          }
        }
      ],
      "bonds": [
        {
          "staker": "pos1wr279ujfhf3uylf0gfk5m6jzwwcrsnrs5glavca8k4xx3hrx85dspkkes9",
          "validator": "pos1wr279ujfhf3uylf0gfk5m6jzwwcrsnrs5glavca8k4xx3hrx85dspkkes9",
          "amount": 1000000000
        }
      ]
    }
