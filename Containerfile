# See docs/deployment.md#container.

FROM node:22-bookworm-slim AS node

FROM rust:1.95-bookworm AS build
COPY --from=node /usr/local /opt/node
ENV PATH=/opt/node/bin:$PATH
WORKDIR /src
COPY . .
RUN cargo xtask build --lto

FROM debian:bookworm-slim
RUN apt-get update \
    && apt-get install --yes --no-install-recommends ca-certificates git openssh-client \
    && rm -rf /var/lib/apt/lists/* \
    && useradd --uid 10001 --user-group --home-dir /var/lib/inquest inquest \
    && install -d -o inquest -g inquest -m 700 /var/lib/inquest
COPY --from=build /src/target/release-lto/inquest /usr/local/bin/inquest
USER 10001:10001
WORKDIR /var/lib/inquest
VOLUME /var/lib/inquest
EXPOSE 3000
ENTRYPOINT ["inquest"]
CMD ["serve", "--listen", "0.0.0.0:3000", "--data", "/var/lib/inquest"]
