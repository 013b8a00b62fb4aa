# A private network that keeps every block in a bucket, encrypted, and verifies that each week: see docs/backup.md.
# Create the bucket, and then:
#
#   posnet archive keygen --out backup.key    # keep it outside the cluster
#   posnet archive keygen --out verify.key
#   kubectl create secret generic web-verify --from-file=identity=verify.key
#   kubectl create secret generic web-bucket --from-literal=AWS_ACCESS_KEY_ID=… --from-literal=AWS_SECRET_ACCESS_KEY=…
#
# Fill in the bucket, its region and the two public keys, apply this file, and run `kubectl wait posnet/web --for=condition=BackedUp --timeout=5m`.
apiVersion: posnet.dev/v1alpha1
kind: PoSNetwork
metadata:
  name: web
spec:
  private: true
  backup:
    url: s3://BUCKET/web
    region: REGION
    # endpoint: https://minio.example.com:9000    # for a server other than Amazon's
    credentialsSecret: web-bucket
    recipients:
    - PUBLIC-KEY-OF-BACKUP
    - PUBLIC-KEY-OF-VERIFY
    verify:
      identitySecret: web-verify
      since: latest    # a run then takes no longer as the chain grows; verify all blocks by hand now and then
      # resources: {limits: {memory: 1Gi}}    # for a large state; by default it has the limit of a node
