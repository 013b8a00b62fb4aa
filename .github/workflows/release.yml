# A tag such as v1.2.0 publishes the output of `make release` under the name of this repository. Signing is keyless: Sigstore and npm trust
# the identity of this workflow. See "Releases" in CONTRIBUTING.md.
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
    steps:
      - uses: actions/checkout@11bd71901bbe5b1630ceea73d27597364c9af683 # v4.2.2
        with:
          persist-credentials: false
      - uses: actions/setup-go@d35c59abb061a4a6fb18e82ac0862c26744d6ab5 # v5.5.0
        with:
          go-version: 1.26.8
          cache: false # nothing that another run left gets into a release
      - uses: actions/setup-node@49933ea5288caeca8642d1e84afbd3f7d6820020 # v4.4.0
        with:
          node-version: 24
      - run: make release
        env:
          REPOSITORY: ${{ github.repository }}
          RELEASE_TAG: ${{ github.ref_name }}
      - name: Check the TypeScript client against the test vectors
        working-directory: clients/typescript
        run: npm ci --ignore-scripts && npm run check && node --test dist-test/vectors.test.js
      - uses: actions/upload-artifact@ea165f8d65b6e75b540449e92b4886f43607fa02 # v4.6.2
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
      GH_TOKEN: ${{ github.token }}
      GH_REPO: ${{ github.repository }}
    steps:
      - uses: actions/download-artifact@d3f86a106a0bac45b974a628896c90dbdf5c8093 # v4.3.0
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
          case "$GITHUB_REF_NAME" in *-*) ;; *) crane tag "$image" latest ;; esac
          echo "digest=${image#*@}" >>"$GITHUB_OUTPUT"
      - uses: actions/attest-build-provenance@a2bbfa25375fe432b6a289bc6b6cd05ecd0c4c32 # v4.1.0
        with:
          subject-name: ${{ env.REGISTRY }}/posnet
          subject-digest: ${{ steps.push.outputs.digest }}
          push-to-registry: true
      - uses: actions/attest-build-provenance@a2bbfa25375fe432b6a289bc6b6cd05ecd0c4c32 # v4.1.0
        with:
          subject-path: release/*.*
      - name: Release
        run: |
          cosign sign-blob --yes --bundle release/checksums.txt.sigstore.json release/checksums.txt
          flags=(--verify-tag --title "$GITHUB_REF_NAME" --notes-file release/notes.md)
          case "$GITHUB_REF_NAME" in *-*) flags+=(--prerelease) ;; esac
          gh release create "$GITHUB_REF_NAME" "${flags[@]}" release/*.*

  # A job of its own, so that it can be repeated alone.
  npm:
    needs: publish
    if: vars.PUBLISH_NPM == 'true' # owning the repository does not imply owning the npm scope
    runs-on: ubuntu-24.04
    timeout-minutes: 10
    permissions:
      id-token: write
    steps:
      - uses: actions/download-artifact@d3f86a106a0bac45b974a628896c90dbdf5c8093 # v4.3.0
        with:
          name: release
          path: release
      - uses: actions/setup-node@49933ea5288caeca8642d1e84afbd3f7d6820020 # v4.4.0
        with:
          node-version: 24
      - name: npm
        run: |
          case "$GITHUB_REF_NAME" in *-*) channel=next ;; *) channel=latest ;; esac
          npm publish ./release/posnet-client-*.tgz --ignore-scripts --access public --provenance --tag "$channel"
