#!/usr/bin/env bash
# Prints the version to release, without the leading v: the tag of HEAD, or a snapshot of the version in Chart.yaml.
# RELEASE_TAG selects one of several tags of HEAD; the default is the highest.
source "$(dirname "${BASH_SOURCE[0]}")/lib.sh"

chart="$(sed -n 's/^version: //p' charts/posnet/Chart.yaml)"
changes="$(git status --porcelain)"
tag="$(git -c versionsort.suffix=- tag --points-at HEAD --sort=version:refname --list "${RELEASE_TAG:-v[0-9]*}" | tail -n 1)"
if [[ -z "$tag" || -n "$changes" ]]; then
  [[ -z "${RELEASE_TAG:-}" ]] || die "this is not a clean checkout of $RELEASE_TAG: see git status"
  # Without the g, a hash such as 01234567 would be a number with a leading zero, which SemVer forbids.
  echo "$chart-dev.g$(git rev-parse HEAD | cut -c 1-8)${changes:+.dirty}"
  exit
fi
[[ "$tag" =~ ^v[0-9]+\.[0-9]+\.[0-9]+(-[0-9A-Za-z.-]+)?$ ]] || die "tag $tag is not a version such as v1.2.0 or v1.2.0-rc.1"
if [[ "$tag" != *-* ]]; then
  [[ "$tag" == "v$chart" ]] || die "Chart.yaml has version $chart: set it to ${tag#v} before tagging"
  grep -qE "^## $chart( |$)" CHANGELOG.md || die "CHANGELOG.md has no section '## $chart': write it before tagging"
  newest="$(grep -m 1 '^## ' CHANGELOG.md | cut -d ' ' -f 2)"
  [[ "$newest" == "$chart" ]] || die "CHANGELOG.md lists changes after $chart: give them a new version before tagging"
fi
echo "${tag#v}"
