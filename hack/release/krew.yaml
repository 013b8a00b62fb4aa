apiVersion: krew.googlecontainertools.github.com/v1alpha2
kind: Plugin
metadata:
  name: posnet
spec:
  version: v@VERSION@
@public@  homepage: https://github.com/@REPOSITORY@
  shortDescription: Inspect proof-of-stake networks
  description: Shows the status, logs and diagnostics of networks that the posnet operator manages.
  platforms:
