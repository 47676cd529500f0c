# A registry of three voters, with TLS and without a database. docs/operations/deployment.md lists the steps.
#
#   docker compose -f deploy/registry/compose.yaml up --build --wait
#
# The first start creates the secrets and certificates in volumes. `down` keeps them and the voters' logs, and `down -v` deletes all.
# After a change, `up` would replace all voters at once. Use the script update-voters.

name: roster-registry

x-node: &node
  image: roster
  pull_policy: never
  command: [node, --wait-for-quorum]
  environment: &environment
    ROSTER_CLUSTER_SEEDS: a:7001,b:7001,c:7001
    ROSTER_QUORUM_VOTERS: a,b,c
    ROSTER_DATA_DIR: /var/lib/roster
    # The prefixes of the names and locks that clients with a certificate may own.
    ROSTER_CLUSTER_CLIENT_OWNS: "*"
    ROSTER_CLUSTER_SECRET_FILE: /etc/roster/secret
    ROSTER_HTTP_BIND: 0.0.0.0
    ROSTER_HTTP_PORT: "7401"
    ROSTER_HTTP_TOKENS_FILE: /etc/roster/http-tokens.jsonl
    ROSTER_ADMIN_BIND: 0.0.0.0
    ROSTER_ADMIN_TOKEN_FILE: /etc/roster/token
    ROSTER_ADMIN_METRICS_TOKEN_FILE: /etc/roster/metrics-token
    # A browser does not trust the cluster's authority. The admin ports are published on loopback only.
    ROSTER_ADMIN_ALLOW_HTTP: "true"
  depends_on:
    secret:
      condition: service_completed_successfully
  # The heap of a node is half of this limit.
  mem_limit: 1g
  # Longer than roster.stop.drain and roster.stop.rest together.
  stop_grace_period: 40s
  restart: unless-stopped

services:
  # Creates what is missing, and renews certificates that are older than 30 days.
  secret:
    image: roster
    build:
      context: ../target/image
      args:
        BASE: ${BASE:-eclipse-temurin:25-jre}
    entrypoint:
      - /bin/bash
      - -c
      - |
        set -e
        umask 077
        cd /etc/roster
        client=/etc/roster-client
        for f in secret token metrics-token; do [ -s $$f ] || head -c 32 /dev/urandom | base64 | tr -d +/= >$$f; done
        [ -s $$client/http-token ] || roster token app --verbs find,watch,register,lock --prefix '*' >$$client/http-token
        if [ -z "$$(find $$client -name tls.key -mtime -30)" ]; then
          # The authority's key stays in a volume that no node mounts.
          mkdir -p certs /var/lib/roster/authority
          ln -sfn /var/lib/roster/authority certs/authority
          roster certs a b c --client client
          cp certs/client/* $$client
        fi
    healthcheck:
      disable: true
    volumes: ["secret:/etc/roster", "client:/etc/roster-client", "authority:/var/lib/roster"]

  a:
    <<: *node
    hostname: a
    volumes: ["secret:/etc/roster", "data-a:/var/lib/roster"]
    environment:
      <<: *environment
      ROSTER_NAME: a
      ROSTER_CLUSTER_CERTS: /etc/roster/certs/a
    ports: ["127.0.0.1:7101:7101", "127.0.0.1:7201:7201", "127.0.0.1:7401:7401"]

  b:
    <<: *node
    hostname: b
    volumes: ["secret:/etc/roster", "data-b:/var/lib/roster"]
    environment:
      <<: *environment
      ROSTER_NAME: b
      ROSTER_CLUSTER_CERTS: /etc/roster/certs/b
    ports: ["127.0.0.1:7102:7101", "127.0.0.1:7202:7201", "127.0.0.1:7402:7401"]

  c:
    <<: *node
    hostname: c
    volumes: ["secret:/etc/roster", "data-c:/var/lib/roster"]
    environment:
      <<: *environment
      ROSTER_NAME: c
      ROSTER_CLUSTER_CERTS: /etc/roster/certs/c
    ports: ["127.0.0.1:7103:7101", "127.0.0.1:7203:7201", "127.0.0.1:7403:7401"]

  # Runs register, watch or lock: `run --rm client lock backup -- date`.
  client:
    image: roster
    pull_policy: never
    profiles: [client]
    init: true
    command: [watch, services/]
    healthcheck:
      disable: true
    environment:
      ROSTER_CONNECT: a:7101,b:7101,c:7101
      ROSTER_CLUSTER_CERTS: /etc/roster-client
    volumes: ["client:/etc/roster-client:ro"]

volumes:
  secret:
  client:
  authority:
  data-a:
  data-b:
  data-c:
