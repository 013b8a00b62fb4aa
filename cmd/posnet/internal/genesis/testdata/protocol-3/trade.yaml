# An invitation to a posnet chain. Check its fingerprint with: posnet genesis show FILE
apiVersion: v1
kind: ConfigMap
metadata:
  name: "trade"
data:
  protocol: "3"
  peers: |
    /dns/a.acme.example/tcp/8010/p2p/12D3KooWPkpUCLLY465dr2SVGiR3ypFuP5ni88BuEAaGtDvKQSZe
    /dns/b.acme.example/tcp/8010/p2p/12D3KooWR9aDsycr6Ndp3Kxkha6Js6QyzfJvixUZUv1xiGhwh5FF
    /dns/c.acme.example/tcp/8010/p2p/12D3KooWAz6Dwa772Fmfpj9fMApBpj5PoJ8ngmTWFM9j7Musj2P3
  genesis.json: |
    {
      "chainID": "trade",
      "time": 1767571200000,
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
          "address": "pos1xzsusfgfmkr8jv7fpvs7latfqyxajyjvct43wxrne285xv3dfnrqh005gx",
          "balance": 10000000
        },
        {
          "address": "pos1xydntzxc9hty03mcnuxyyjta7zsq9m0c3vclpmsxrht5prwswawspkh8t9",
          "balance": 10000000
        }
      ],
      "validators": [
        {
          "address": "pos1xydntzxc9hty03mcnuxyyjta7zsq9m0c3vclpmsxrht5prwswawspkh8t9",
          "keys": {
            "consensusKey": "40749b9075a9532583d6803e6145b1370c66117663d486fc35d8fdd1b8cb9937",
            "vrfKey": "bb25fd1b3f21cd73ff3f13b708d62300d0cf8df392c6f5aa056b8f12c1f41ac6",
            "peerKey": "cf1b084151c88671c46206e8789e0521cd6fc9acad800413f1cf00e679e48641"
          }
        },
        {
          "address": "pos15gsraw8r507hp925sda9a8da9kntve6kf2cemx4jvfc08rcdna8q9ctfny",
          "keys": {
            "consensusKey": "9dfd06459ce6d2da281dd8958e6f34208c55a2f4732f9aa5eebc97dbcdccf1a3",
            "vrfKey": "281c86898435c601fb7fcbeba87da67bb3f76a8b8e78fdb758b432eb054e40c2",
            "peerKey": "11597751a12b99664c6f89d355f4bcbdeb66683e3fc5ed39cb0ac694622e9452"
          }
        },
        {
          "address": "pos1hac4ecu4j87wagmrpa889qkf56dr9wc2fmwv2mr2ru49wyp5tnlqyg789e",
          "keys": {
            "consensusKey": "b4bb7f9d587a11f628e0636e8a2f19620528da48cd1227a0e79c3b1ef307fa20",
            "vrfKey": "8a262e3b0113c7dd7213fb85700cbe1c094d52236d4f6955d6714fad18ed627d",
            "peerKey": "e3caf8056a8d43833a58845bd43084af61d7802d9f5dc70b73037bfa4ae19faa"
          }
        }
      ],
      "bonds": [
        {
          "staker": "pos1xydntzxc9hty03mcnuxyyjta7zsq9m0c3vclpmsxrht5prwswawspkh8t9",
          "validator": "pos1xydntzxc9hty03mcnuxyyjta7zsq9m0c3vclpmsxrht5prwswawspkh8t9",
          "amount": 2000000000
        },
        {
          "staker": "pos1xzsusfgfmkr8jv7fpvs7latfqyxajyjvct43wxrne285xv3dfnrqh005gx",
          "validator": "pos15gsraw8r507hp925sda9a8da9kntve6kf2cemx4jvfc08rcdna8q9ctfny",
          "amount": 1000000000
        },
        {
          "staker": "pos1xzsusfgfmkr8jv7fpvs7latfqyxajyjvct43wxrne285xv3dfnrqh005gx",
          "validator": "pos1hac4ecu4j87wagmrpa889qkf56dr9wc2fmwv2mr2ru49wyp5tnlqyg789e",
          "amount": 1000000000
        }
      ]
    }
