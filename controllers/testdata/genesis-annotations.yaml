# What the operator stores on the genesis ConfigMap. Add to these values, but change none: clusters and backups have them.
posnet.dev/announced: '{"0":"203.0.113.10:30010","1":"peer-1.acme.example:443"}'
posnet.dev/defaults: "2"
posnet.dev/last-replacement: >-
  {"time":"2026-01-05T10:00:00Z","ordinal":2,"address":"pos1xydntzxc9hty03mcnuxyyjta7zsq9m0c3vclpmsxrht5prwswawspkh8t9","claim":"claim-2"}
posnet.dev/signers: >-
  {"network":"network-1","validators":{"2":{"claim":"claim-2","pod":"pod-2","machine":"worker-2",
  "permission":{"above":102,"process":"process-2","time":"2026-01-05T10:00:00Z"}}}}
posnet.dev/validators: >-
  [{"ordinal":2,"address":"pos1xydntzxc9hty03mcnuxyyjta7zsq9m0c3vclpmsxrht5prwswawspkh8t9","claim":"claim-2","volume":"pv-2","lost":true,
  "refills":[{"time":1767607200,"nonce":3}]}]
posnet.dev/initial-protocol: "3"
posnet.dev/private: "true"
posnet.dev/begun: "true"
