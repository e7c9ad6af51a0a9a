# An image of rsl-server, without the native addons for RDMA and persistent memory.
# From the root of the repository: docker build -f deploy/docker/Dockerfile -t rsl-server:local .
ARG NODE_VERSION=26

FROM node:${NODE_VERSION}-bookworm-slim AS build
WORKDIR /src
COPY . .
RUN sh deploy/install.sh /opt/rsl-server

FROM node:${NODE_VERSION}-bookworm-slim
RUN apt-get update \
  && apt-get install --yes --no-install-recommends tini \
  && rm -rf /var/lib/apt/lists/* \
  && groupadd --gid 10001 rsl \
  && useradd --uid 10001 --gid rsl --home-dir /var/lib/rsl --shell /usr/sbin/nologin rsl \
  && install -d -o rsl -g rsl -m 0700 /var/lib/rsl \
  && ln -s /opt/rsl-server/dist/production/main.js /usr/local/bin/rsl-server
COPY --from=build /opt/rsl-server /opt/rsl-server

# Kubernetes can enforce runAsNonRoot only for a numeric user.
USER 10001:10001
VOLUME /var/lib/rsl
# Redis clients, peers, and the admin port.
EXPOSE 6401 7401 8401
# The kernel drops signals that process 1 has no handler for, so without tini a server could not be
# stopped while it starts.
ENTRYPOINT ["tini", "--", "rsl-server"]
CMD ["start"]
