# See docs/operate/one-server.md#container.

ARG BASE=debian:bookworm-slim

FROM node:26-bookworm-slim AS node

FROM rust:1.100-bookworm AS build
COPY --from=node /usr/local /opt/node
ENV PATH=/opt/node/bin:$PATH
WORKDIR /src
COPY . .
RUN cargo xtask build --lto

# `--build-context binary=FOLDER` replaces this stage, and packs FOLDER/inquest without compiling.
FROM scratch AS binary
COPY --from=build /src/target/release-lto/inquest /inquest

FROM ${BASE}
RUN apt-get update \
    && apt-get install --yes --no-install-recommends ca-certificates curl git openssh-client tini \
    && rm -rf /var/lib/apt/lists/* \
    && useradd --uid 10001 --user-group --home-dir /var/lib/inquest inquest \
    && install -d -o inquest -g inquest -m 700 /var/lib/inquest
COPY --from=binary /inquest /usr/local/bin/inquest
USER 10001:10001
WORKDIR /var/lib/inquest
VOLUME /var/lib/inquest
EXPOSE 3000
# The start period leaves time to migrate the data after an upgrade.
# /readyz would also fail during an outage of the database, which a restart of the container cannot repair.
HEALTHCHECK --interval=30s --timeout=10s --start-period=5m \
    CMD ["curl", "--fail", "--silent", "--show-error", "--noproxy", "*", "http://127.0.0.1:3000/healthz"]
# A failing git leaves its helper behind, which process 1 must reap. tini signals only the server, so running queries can finish.
ENTRYPOINT ["tini", "--", "inquest"]
CMD ["serve", "--listen", "0.0.0.0:3000", "--data", "/var/lib/inquest"]
