# One node of a mesh (docs/how-to/deploy.md). `docker build -t meshwork .`
FROM node:24-slim AS build
WORKDIR /src
COPY . .
RUN npm ci --ignore-scripts --no-audit --no-fund && node scripts/pack.mjs --npm-only

FROM node:24-slim
COPY --from=build /src/out/meshwork-*.tgz /tmp/meshwork.tgz
RUN npm install --global --no-audit --no-fund /tmp/meshwork.tgz && rm -r /tmp/meshwork.tgz /root/.npm \
  && mkdir /data && chown node:node /data
USER 1000
WORKDIR /data
VOLUME /data
# In a container, loopback reaches nothing. Publish the port only to networks that you trust. Telemetry finds the console through the mesh.
ENV MESH_DATA_DIR=/data MESH_BIND_ADDR=0.0.0.0:4711,[::]:4711 MESH_HEALTH=127.0.0.1:8080 MESH_TELEMETRY_MESH=always
EXPOSE 4711/udp
HEALTHCHECK --interval=10s --start-period=30s \
  CMD ["node", "-e", "fetch('http://127.0.0.1:8080/livez').then(({ ok }) => process.exit(ok ? 0 : 1), () => process.exit(1))"]
ENTRYPOINT ["mesh", "node"]
