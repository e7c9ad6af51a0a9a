# Three members on one machine, with Prometheus and Grafana, for development and evaluation:
#   docker compose -f deploy/docker/compose.yaml up --build --detach
#   docker compose -f deploy/docker/compose.yaml exec rsl-1 rsl-server create-group   # the first time only
# Before you restart a member, run `rsl-server can-stop --wait 60` in it in the same way.
# There is no TLS and no authentication, so the ports are published only on the loopback address.
name: rsl

x-settings: &settings
  RSL_MEMBERS: 1=rsl-1:7401,2=rsl-2:7401,3=rsl-3:7401
  RSL_RENEW_LOST_STORES: 'true'
  RSL_DATA: /var/lib/rsl
  RSL_LISTEN: 0.0.0.0:7401
  RSL_ADDRESS: 127.0.0.1:7401
  RSL_CLIENT: 0.0.0.0:6401
  RSL_ADMIN: 0.0.0.0:8401
  RSL_ALLOW_PLAINTEXT: 'true'

x-member: &member
  build:
    context: ../..
    dockerfile: deploy/docker/Dockerfile
  restart: unless-stopped
  # The server gives up on a graceful stop after 15 s.
  stop_grace_period: 30s
  # The server derives its limit on keys from this.
  mem_limit: 2g
  ulimits:
    nofile: 65536
  read_only: true
  cap_drop: [ALL]
  security_opt: ['no-new-privileges:true']
  logging:
    driver: local
  # A member is healthy only with a quorum, so no member may wait for the health of another.
  healthcheck:
    test:
      - CMD
      - node
      - --eval
      - 'fetch("http://127.0.0.1:8401/readyz").then(({ ok }) => process.exit(ok ? 0 : 1))'
    interval: 10s
    # /readyz waits out a failover: for 2.4 s, or up to 20 s if links or disks are slow.
    timeout: 25s
    start_period: 1m

services:
  rsl-1:
    <<: *member
    environment:
      <<: *settings
      RSL_ID: '1'
    ports: ['127.0.0.1:6401:6401', '127.0.0.1:8401:8401']
    volumes: ['data-1:/var/lib/rsl']

  rsl-2:
    <<: *member
    environment:
      <<: *settings
      RSL_ID: '2'
    ports: ['127.0.0.1:6402:6401', '127.0.0.1:8402:8401']
    volumes: ['data-2:/var/lib/rsl']

  rsl-3:
    <<: *member
    environment:
      <<: *settings
      RSL_ID: '3'
    ports: ['127.0.0.1:6403:6401', '127.0.0.1:8403:8401']
    volumes: ['data-3:/var/lib/rsl']

  prometheus:
    image: prom/prometheus:v3.5.0
    restart: unless-stopped
    ports: ['127.0.0.1:9090:9090']
    volumes:
      - ./prometheus.yaml:/etc/prometheus/prometheus.yml:ro
      - ../prometheus/alerts.yaml:/etc/prometheus/alerts.yaml:ro
      - prometheus:/prometheus

  grafana:
    image: grafana/grafana:12.1.0
    restart: unless-stopped
    environment:
      GF_AUTH_ANONYMOUS_ENABLED: 'true'
      GF_DASHBOARDS_DEFAULT_HOME_DASHBOARD_PATH: /etc/grafana/dashboards/rsl.json
    ports: ['127.0.0.1:3000:3000']
    volumes:
      - ./grafana-datasources.yaml:/etc/grafana/provisioning/datasources/rsl.yaml:ro
      - ./grafana-dashboards.yaml:/etc/grafana/provisioning/dashboards/rsl.yaml:ro
      - ../grafana/dashboard.json:/etc/grafana/dashboards/rsl.json:ro

volumes:
  data-1:
  data-2:
  data-3:
  prometheus:
