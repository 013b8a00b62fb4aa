# One image for the node and the operator. The final stage holds three static programs and nothing else: no shell, no package
# manager, no user but 65532. The root file system can be read-only: a node writes to its volume and /tmp only.

# The workflows take their version of Go from this line.
FROM --platform=$BUILDPLATFORM golang:1.27.5-bookworm AS toolchain

FROM toolchain AS build
ARG GOPROXY
WORKDIR /src
COPY go.mod go.sum ./
RUN --mount=type=cache,target=/go/pkg/mod go mod download
COPY api ./api
COPY cmd ./cmd
COPY config ./config
COPY controllers ./controllers
COPY internal ./internal
COPY node ./node
COPY pkg ./pkg
ARG TARGETOS TARGETARCH
ARG VERSION=dev
ARG REVISION=
# The settings of hack/scripts/go.sh, which says why.
ENV CGO_ENABLED=0 GOFLAGS="-trimpath -buildvcs=false -gcflags=all=-dwarf=false" GOGC=off GOMEMLIMIT=1GiB \
    LDFLAGS="-s -w -X github.com/posnet/posnet/pkg/telemetry.Version=$VERSION -X github.com/posnet/posnet/pkg/telemetry.Revision=$REVISION"

# 'make up' shows the progress of a build from the count of its packages and the names that -v prints.
FROM build AS posnet
RUN --mount=type=cache,target=/go/pkg/mod --mount=type=cache,target=/root/.cache/go-build \
    export GOOS=$TARGETOS GOARCH=$TARGETARCH && \
    echo "packages to compile: $(go build -n ./cmd/posnet ./cmd/posnet-lab 2>&1 | grep -c '/compile ')" && \
    go build -v -ldflags "$LDFLAGS" -o /out/ ./cmd/posnet ./cmd/posnet-lab

FROM build AS operator
RUN --mount=type=cache,target=/go/pkg/mod --mount=type=cache,target=/root/.cache/go-build \
    export GOOS=$TARGETOS GOARCH=$TARGETARCH && \
    echo "packages to compile: $(go build -n ./cmd/posnet-operator 2>&1 | grep -c '/compile ')" && \
    go build -v -ldflags "$LDFLAGS" -o /out/posnet-operator ./cmd/posnet-operator

FROM toolchain AS files
RUN mkdir -p /out/etc/ssl/certs /out/tmp && chmod 1777 /out/tmp && \
    printf 'root:x:0:0:root:/:/sbin/nologin\nposnet:x:65532:65532:posnet:/:/sbin/nologin\n' > /out/etc/passwd && \
    printf 'root:x:0:\nposnet:x:65532:\n' > /out/etc/group && \
    cp /etc/ssl/certs/ca-certificates.crt /out/etc/ssl/certs/ && mkdir /data

# The command line alone, for the machine that asks: docker build --target cli --platform darwin/arm64 --output bin .
FROM scratch AS cli
COPY --from=posnet /out/ /

FROM scratch
ARG VERSION=dev
ARG REVISION=
LABEL org.opencontainers.image.title="posnet" \
      org.opencontainers.image.description="Proof-of-stake networks on Kubernetes: node, CLI and operator" \
      org.opencontainers.image.licenses="Apache-2.0" \
      org.opencontainers.image.version="$VERSION" \
      org.opencontainers.image.revision="$REVISION"
COPY --from=files /out/ /
COPY --from=posnet /out/ /usr/local/bin/
COPY --from=operator /out/posnet-operator /usr/local/bin/
# A new volume takes its owner from the directory that it is mounted on.
COPY --from=files --chown=65532:65532 /data /var/lib/posnet
ENV PATH=/usr/local/bin
USER 65532:65532
WORKDIR /var/lib/posnet
# 8050 API, 8010 peers (TCP and UDP), 9464 metrics and health
EXPOSE 8050 8010/tcp 8010/udp 9464
ENTRYPOINT ["/usr/local/bin/posnet"]
