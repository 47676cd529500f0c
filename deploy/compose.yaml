# Three nodes and a client on one machine.
#
#   ./mvnw -DskipTests package
#   docker compose -f deploy/compose.yaml up --build --wait
#   docker compose -f deploy/compose.yaml run --rm client members
#   docker compose -f deploy/compose.yaml down -v
#
# The first start creates the secret, the admin token and certificates in a volume. `down -v` deletes them and the nodes' data.

x-node: &node
  image: roster
  build:
    context: target/image
    args:
      BASE: ${BASE:-eclipse-temurin:25-jre}
  environment: &environment
    ROSTER_CLUSTER_NAME: compose
    ROSTER_CLUSTER_SEEDS: a:7001,b:7001,c:7001
    ROSTER_CLUSTER_SECRET_FILE: /etc/roster/secret
    ROSTER_ADMIN_BIND: 0.0.0.0
    ROSTER_ADMIN_TOKEN_FILE: /etc/roster/token
  depends_on:
    secret:
      condition: service_completed_successfully
  # The heap of a node is half of this limit.
  mem_limit: 1g
  # Longer than roster.stop.drain and roster.stop.rest together: workers move before the node exits.
  stop_grace_period: 40s
  restart: unless-stopped

services:
  secret:
    image: roster
    build:
      context: target/image
      args:
        BASE: ${BASE:-eclipse-temurin:25-jre}
    entrypoint:
      - /bin/bash
      - -c
      - |
        set -e
        umask 077
        cd /etc/roster
        for f in secret token; do [ -s $$f ] || head -c 32 /dev/urandom | base64 >$$f; done
        # The authority's key is deleted: nodes must not have it.
        [ -s certs/client/ca.crt ] || { rm -rf certs; roster certs a b c --client client; rm -rf certs/authority; }
        cp -r token certs/client /etc/roster-client/
    healthcheck:
      disable: true
    volumes:
      - secret:/etc/roster
      - client:/etc/roster-client

  a:
    <<: *node
    hostname: a
    volumes:
      - secret:/etc/roster
      - data-a:/var/lib/roster
    environment:
      <<: *environment
      ROSTER_NAME: a
      ROSTER_CLUSTER_CERTS: /etc/roster/certs/a
    ports:
      - "127.0.0.1:7101:7101"

  b:
    <<: *node
    hostname: b
    volumes:
      - secret:/etc/roster
      - data-b:/var/lib/roster
    environment:
      <<: *environment
      ROSTER_NAME: b
      ROSTER_CLUSTER_CERTS: /etc/roster/certs/b

  c:
    <<: *node
    hostname: c
    volumes:
      - secret:/etc/roster
      - data-c:/var/lib/roster
    environment:
      <<: *environment
      ROSTER_NAME: c
      ROSTER_CLUSTER_CERTS: /etc/roster/certs/c

  # Runs any command against node a: `run --rm client names`, `run --rm client whereis orders`.
  client:
    image: roster
    profiles: [client]
    entrypoint: [/bin/bash, -c, 'ROSTER_ADMIN_TOKEN=$$(</etc/roster-client/token) exec roster "$$@"', roster]
    command: [members]
    healthcheck:
      disable: true
    environment:
      ROSTER_ADMIN: a:7201
      ROSTER_CLUSTER_CERTS: /etc/roster-client/client
    volumes:
      - client:/etc/roster-client:ro
    depends_on:
      a:
        condition: service_healthy

volumes:
  secret:
  client:
  data-a:
  data-b:
  data-c:
