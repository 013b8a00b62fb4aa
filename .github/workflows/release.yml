# A tag such as v1.2.0 publishes the output of `make release` under the name of this repository. Signing is keyless: Sigstore and npm trust
# the identity of this workflow. See "Releases" in hack/README.md.
name: release
on:
  push:
    tags: ["v[0-9]+.[0-9]+.[0-9]+*"]

permissions: {}

jobs:
  build:
    runs-on: ubuntu-24.04 # has conda
    timeout-minutes: 60
    permissions:
      contents: read
    outputs:
      channel: ${{ steps.channel.outputs.name }}
    steps:
      - uses: actions/checkout@3d3c42e5aac5ba805825da76410c181273ba90b1 # v7.0.1
        with:
          persist-credentials: false
          fetch-depth: 0 # the channel depends on the other tags
      - uses: ./.github/actions/setup-go
        with:
          cache: false # nothing that another run left gets into a release
      - uses: actions/setup-node@820762786026740c76f36085b0efc47a31fe5020 # v7.0.0
        with:
          node-version: 26
          package-manager-cache: false
      - name: No known vulnerability is published
        run: make vuln
      - name: Choose the channel
        id: channel
        run: |
          channel="$(hack/scripts/release-channel.sh "$GITHUB_REF_NAME")"
          echo "name=$channel" >>"$GITHUB_OUTPUT"
      - run: make release
        env:
          REPOSITORY: ${{ github.repository }}
          RELEASE_TAG: ${{ github.ref_name }}
      - name: Check the TypeScript client against the test vectors
        working-directory: clients/typescript
        run: npm ci --ignore-scripts && npm run check && node --test test/vectors.test.ts
      - uses: actions/upload-artifact@043fb46d1a93c77aae656e7c1c64a875d1fc6a0a # v7.0.1
        with:
          name: release
          path: dist/release
          if-no-files-found: error

  # Only the jobs below have credentials. They have no checkout and run none of the project's code.
  publish:
    needs: build
    runs-on: ubuntu-24.04
    timeout-minutes: 20
    permissions:
      contents: write # the release
      packages: write # image and chart
      id-token: write # signatures
      attestations: write
    env:
      CHANNEL: ${{ needs.build.outputs.channel }}
      GH_TOKEN: ${{ github.token }}
      GH_REPO: ${{ github.repository }}
    steps:
      - uses: actions/download-artifact@3e5f45b2cfb9172054b4087a40e8e0b5a5461e7c # v8.0.1
        with:
          name: release
          path: release
      - run: echo "REGISTRY=ghcr.io/${GITHUB_REPOSITORY_OWNER,,}" >>"$GITHUB_ENV"
      - uses: sigstore/cosign-installer@6f9f17788090df1f26f669e9d70d6ae9567deba6 # v4.1.2
      - uses: imjasonh/setup-crane@6da1ae018866400525525ce74ff892880c099987 # v0.5
        with:
          version: v0.21.6
      - name: Image and chart
        id: push
        run: |
          echo "$GH_TOKEN" | crane auth login ghcr.io --username "$GITHUB_ACTOR" --password-stdin
          echo "$GH_TOKEN" | helm registry login ghcr.io --username "$GITHUB_ACTOR" --password-stdin
          image=$(crane push release/image "$REGISTRY/posnet:$GITHUB_REF_NAME")
          helm push "release/posnet-${GITHUB_REF_NAME#v}.tgz" "oci://$REGISTRY/charts"
          chart="$REGISTRY/charts/posnet@$(crane digest "$REGISTRY/charts/posnet:${GITHUB_REF_NAME#v}")"
          cosign sign --yes "$image" "$chart"
          if [[ "$CHANNEL" == latest ]]; then crane tag "$image" latest; fi
          echo "digest=${image#*@}" >>"$GITHUB_OUTPUT"
      - uses: actions/attest-build-provenance@a2bbfa25375fe432b6a289bc6b6cd05ecd0c4c32 # v4.1.0
        with:
          subject-name: ${{ env.REGISTRY }}/posnet
          subject-digest: ${{ steps.push.outputs.digest }}
          push-to-registry: true
          create-storage-record: false # it would need the permission artifact-metadata
      - uses: actions/attest-build-provenance@a2bbfa25375fe432b6a289bc6b6cd05ecd0c4c32 # v4.1.0
        with:
          subject-path: release/*.*
      - name: Release
        run: |
          cosign sign-blob --yes --bundle release/checksums.txt.sigstore.json release/checksums.txt
          flags=(--verify-tag --title "$GITHUB_REF_NAME" --notes-file release/notes.md)
          case "$GITHUB_REF_NAME" in *-*) flags+=(--prerelease) ;; esac
          if [[ "$CHANNEL" != latest ]]; then flags+=(--latest=false); fi
          gh release create "$GITHUB_REF_NAME" "${flags[@]}" release/*.*

  # A job of its own, so that it can be repeated alone.
  npm:
    needs: [build, publish]
    if: vars.PUBLISH_NPM == 'true' # owning the repository does not imply owning the npm scope
    runs-on: ubuntu-24.04
    timeout-minutes: 10
    permissions:
      id-token: write
    steps:
      - uses: actions/download-artifact@3e5f45b2cfb9172054b4087a40e8e0b5a5461e7c # v8.0.1
        with:
          name: release
          path: release
      - uses: actions/setup-node@820762786026740c76f36085b0efc47a31fe5020 # v7.0.0
        with:
          node-version: 26
      - name: npm # the trusted publisher must be allowed to publish directly, not only to stage
        env:
          CHANNEL: ${{ needs.build.outputs.channel }}
        run: npm publish ./release/posnet-client-*.tgz --ignore-scripts --access public --provenance --tag "$CHANNEL"
