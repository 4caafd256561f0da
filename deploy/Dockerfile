FROM node:24-slim AS build
WORKDIR /opt/lockstep
COPY . .
# The first npm ci builds Lockstep. The second removes the development dependencies.
RUN npm ci && npm ci --omit=dev && chmod +x dist/src/cli.js

FROM node:24-slim
# For ssh.client: openssh. tini reaps the proxy processes that ssh leaves behind, which Node.js as PID 1 would not.
RUN apt-get update && apt-get install -y --no-install-recommends openssh-client tini && rm -rf /var/lib/apt/lists/*
RUN useradd --uid 10001 --user-group --home-dir /var/lib/lockstep --shell /usr/sbin/nologin lockstep \
  && install -d -m 0700 -o lockstep -g lockstep /var/lib/lockstep \
  && ln -s /opt/lockstep/dist/src/cli.js /usr/local/bin/lockstep
COPY --from=build /opt/lockstep/package.json /opt/lockstep/LICENSE /opt/lockstep/.env.example /opt/lockstep/
COPY --from=build /opt/lockstep/deploy /opt/lockstep/deploy
COPY --from=build /opt/lockstep/node_modules /opt/lockstep/node_modules
COPY --from=build /opt/lockstep/dist /opt/lockstep/dist
# Each token is read from a file in /etc/lockstep that is named after its environment variable.
ENV CREDENTIALS_DIRECTORY=/etc/lockstep \
  LOCKSTEP_CONFIG=/etc/lockstep/clusters.yaml \
  LOCKSTEP_DATA=/var/lib/lockstep \
  LOCKSTEP_METRICS_PORT=9464
VOLUME /var/lib/lockstep
# Use a numeric ID so that Kubernetes can verify runAsNonRoot.
USER 10001:10001
# The database driver is an optional dependency, so npm succeeds without it. Fail the build if it is missing or does not load.
RUN ["node", "-e", "import('/opt/lockstep/dist/src/adapters/sqlite/driver.js').then(({ openDatabase }) => openDatabase(':memory:').close())"]
# The first start after an upgrade may have to migrate years of data. Lockstep does not respond during the migration.
HEALTHCHECK --interval=60s --timeout=10s --start-period=600s \
  CMD ["node", "-e", "fetch('http://127.0.0.1:9464/healthz').then(({ ok }) => process.exit(ok ? 0 : 1), () => process.exit(1))"]
ENTRYPOINT ["tini", "--", "lockstep"]
CMD ["start", "--wait"]
