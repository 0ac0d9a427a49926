# ecos with Docker Compose: one server, or with `--profile group` three replicas and Redis.
# docs/reference/running.md#in-a-container says how to use it.
#
# No secret belongs here. The App's key is in the volume `data`, and your model's settings and key are in .env.
name: ecos

x-container: &container
  cap_drop: [ALL]
  security_opt: ["no-new-privileges:true"]
  read_only: true
  logging:
    driver: json-file
    options: {max-size: 10m, max-file: "5"}

x-ecos: &ecos
  <<: *container
  build:
    context: .
    dockerfile: Containerfile
    args: {CREWS: "yes", ECOS_LLM: "${ECOS_LLM:-}"}
  env_file: [{path: .env, required: false}]
  init: true # collects the processes of a crew that was killed
  tmpfs: [/tmp] # crews work there

# The image's health check asks /readyz. Ports are published on loopback only, for a proxy on this machine.
x-server: &server
  <<: *ecos
  restart: unless-stopped
  stop_grace_period: 30s # ecos finishes a write to GitHub within ten seconds
  environment: &server-variables
    ECOS_DASHBOARD_HOST: 0.0.0.0
    ECOS_DASHBOARD_PORT: "8040"

x-member: &member
  <<: *server
  profiles: [group]
  environment:
    <<: *server-variables
    ECOS_REDIS_URL: unix:///redis/redis.sock
  depends_on:
    found-group: {condition: service_completed_successfully}
    redis: {condition: service_healthy}

# At each start, b and c copy the settings of a, so that there is one place to change them.
x-joining-member: &joining-member
  <<: *member
  entrypoint:
    - sh
    - -ec
    - |
      for file in ecos.env app.pem ecosystem.yml; do
        if [ -e "/first/$$file" ]; then cp -p "/first/$$file" .; fi
      done
      exec ecos "$$@"
    - ecos

services:
  # It runs unless a profile is chosen. It has the volume of a, so ecos refuses to start it once there is a group.
  ecos:
    <<: *server
    profiles: ["", single]
    ports: ["127.0.0.1:8000:8000", "127.0.0.1:8040:8040"]
    volumes: ["data:/data"]

  # `docker compose run --rm setup OPTIONS` makes the App. Its page is on this machine's loopback.
  setup:
    <<: *ecos
    profiles: [setup]
    entrypoint: [ecos, setup]
    healthcheck: {disable: true}
    network_mode: host
    volumes: ["data:/data"]

  # The ledger of the single server becomes that of a. This fails while that server runs, and no member starts.
  found-group:
    <<: *ecos
    profiles: [group]
    entrypoint: [sh, -ec, "[ -e ecos-group/a.yml ] || ecos group init a=a:7000 b=b:7000 c=c:7000"]
    healthcheck: {disable: true}
    network_mode: none
    volumes: ["data:/data"]

  a:
    <<: *member
    hostname: a
    command: [serve, --group, /data/ecos-group/a.yml]
    ports: ["127.0.0.1:8000:8000", "127.0.0.1:8040:8040"]
    volumes: ["data:/data", "redis:/redis:ro"]

  b:
    <<: *joining-member
    hostname: b
    command: [serve, --group, /first/ecos-group/b.yml]
    ports: ["127.0.0.1:8001:8000", "127.0.0.1:8041:8040"]
    volumes: ["data-b:/data", "data:/first:ro", "redis:/redis:ro"]

  c:
    <<: *joining-member
    hostname: c
    command: [serve, --group, /first/ecos-group/c.yml]
    ports: ["127.0.0.1:8002:8000", "127.0.0.1:8042:8040"]
    volumes: ["data-c:/data", "data:/first:ro", "redis:/redis:ro"]

  # It has no network, and so needs no password: only those who mount its volume reach its socket.
  redis:
    <<: *container
    profiles: [group]
    image: docker.io/library/redis:8.2-alpine
    user: redis
    command: [redis-server, --port, "0", --unixsocket, /data/redis.sock, --unixsocketperm, "666", --appendonly, "yes"]
    healthcheck:
      test: [CMD, redis-cli, -e, -s, /data/redis.sock, ping]
      interval: 5s
      start_period: 30s
    network_mode: none
    restart: unless-stopped
    volumes: ["redis:/data"]

volumes:
  data:
  data-b:
  data-c:
  redis:
