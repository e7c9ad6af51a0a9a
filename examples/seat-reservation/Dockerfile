# Run `npm install` first, which writes package-lock.json.
FROM node:26-bookworm-slim AS build
WORKDIR /app
# The tarballs are those of RSL, until it is published.
COPY package.json package-lock.json *.tgz ./
RUN npm ci --ignore-scripts
COPY . .
# Keep the optional dependencies: a node needs esbuild's binary to copy the machine's code.
RUN npm run build && npm prune --omit=dev --ignore-scripts

FROM node:26-bookworm-slim
RUN apt-get update \
  && apt-get install --yes --no-install-recommends tini \
  && rm -rf /var/lib/apt/lists/*
WORKDIR /app
COPY --from=build /app/node_modules node_modules
COPY --from=build /app/dist dist
COPY --from=build /app/package.json /app/index.html ./
RUN install -d -o 10001 -g 10001 -m 0700 /var/lib/seats
# Both ports accept IPv4 and IPv6.
ENV DATA_DIR=/var/lib/seats LISTEN=[::]:7001 HTTP_HOST="" HTTP_PORT=8000
# For the `rsl` command.
ENV PATH=/app/node_modules/.bin:$PATH

# Kubernetes can enforce runAsNonRoot only for a numeric user.
USER 10001:10001
VOLUME /var/lib/seats
EXPOSE 7001 8000
# Node must not be process 1, which the watchdog cannot kill if a command hangs. Unlike npm or a
# shell, tini passes SIGTERM on.
ENTRYPOINT ["tini", "--", "node", "dist/server.js"]
