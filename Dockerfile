# The image holds the static binary, its licences and an empty directory for its state. It has
# no shell and no package manager.
#
#   docker build -t fingerpost .
#   docker run -p 9876:9876 -v fingerpost:/data fingerpost
#
# Brokers and clients can use port 9876 at once. docs/install.md shows how to open the dashboard
# and the REST API, which need a token.

# Go compiles for other platforms itself, which is much faster than emulating them.
FROM --platform=$BUILDPLATFORM golang:1.27 AS build
# A mirror for Go modules, such as https://mirror.example.com,direct.
ARG GOPROXY
WORKDIR /src
COPY go.mod go.sum ./
RUN --mount=type=cache,target=/go/pkg/mod go mod download
COPY . .
# `make image` sets both. Without a version, the program reports a development build of the next release.
ARG VERSION
ARG COMMIT=unknown
ARG TARGETARCH
RUN --mount=type=cache,target=/go/pkg/mod --mount=type=cache,target=/cache \
    export CGO_ENABLED=0 GOCACHE=/cache GOARCH=${TARGETARCH} && \
    go build -trimpath -buildvcs=false \
      -ldflags "-s -w -X main.version=${VERSION} -X main.commit=${COMMIT}" \
      -o /out/fingerpost ./cmd/fingerpost && \
    bash deploy/licenses.sh >/out/THIRD-PARTY-LICENSES && \
    mkdir /out/bin && ln -s /fingerpost /out/bin/sh && ln -s /fingerpost /out/bin/bash && \
    ln -s /fingerpost /out/mqnamesrv && \
    mkdir -m 1777 /out/data

# The binary is static, and anything else in the image would need updates.
FROM scratch
ARG VERSION
ARG COMMIT=unknown
LABEL org.opencontainers.image.title="Fingerpost" \
      org.opencontainers.image.description="A name server compatible with Apache RocketMQ: remoting, REST and a live dashboard on one registry" \
      org.opencontainers.image.licenses="Apache-2.0" \
      org.opencontainers.image.version="${VERSION}" \
      org.opencontainers.image.revision="${COMMIT}"
COPY LICENSE NOTICE /
# The program answers to "sh mqnamesrv", "bash mqnamesrv" and "./mqnamesrv", so that this image can replace RocketMQ's.
# Any user may write to /data, because manifests for those images choose their own.
COPY --from=build /out /
# One volume holds the files shared with the Java NameServer (below HOME) and Fingerpost's own state.
ENV HOME=/data XDG_STATE_HOME=/data
USER 65532:65532
VOLUME /data
# 9876 is for brokers, clients and tools; 8876 for REST, the dashboard, probes, metrics.
EXPOSE 9876 8876
# A warm-up counts as healthy: it is the time when brokers must reach the server.
HEALTHCHECK --interval=10s --timeout=3s --start-period=5s CMD ["/fingerpost", "health", "--live"]
STOPSIGNAL SIGTERM
ENTRYPOINT ["/fingerpost"]
