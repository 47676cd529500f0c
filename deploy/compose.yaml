# The example shop on three voters and PostgreSQL, with shoppers that keep it busy. docs/operations/deployment.md lists the steps.
#
#   docker compose -f deploy/compose.yaml up --build --wait
#   docker compose -f deploy/compose.yaml run --rm page
#
# The first start creates the secret, the admin and metrics tokens, the database password and certificates in volumes.
# `down` keeps them and the carts. `down -v` deletes everything.
# After a change, `up` would replace all voters at once. Use the script registry/update-voters.

x-shop: &shop
  type: bind
  source: ../examples/shop/target/shop.jar
  target: /modules/shop.jar
  read_only: true
  # Fails if the example has not been built, instead of creating an empty folder.
  bind:
    create_host_path: false

x-node: &node
  image: roster
  build:
    context: target/image
    args:
      BASE: ${BASE:-eclipse-temurin:25-jre}
  command: [node, --wait-for-quorum]
  environment: &environment
    ROSTER_CLUSTER_NAME: compose
    ROSTER_CLUSTER_SEEDS: a:7001,b:7001,c:7001
    ROSTER_QUORUM_VOTERS: a,b,c
    ROSTER_DATA_DIR: /var/lib/roster
    ROSTER_CLUSTER_SECRET_FILE: /etc/roster/secret
    ROSTER_ADMIN_BIND: 0.0.0.0
    ROSTER_ADMIN_TOKEN_FILE: /etc/roster/token
    ROSTER_ADMIN_METRICS_TOKEN_FILE: /etc/roster/metrics-token
    # A browser does not trust the cluster's authority. The admin ports are published on loopback only.
    ROSTER_ADMIN_ALLOW_HTTP: "true"
    ROSTER_MODULES: /modules/shop.jar
    ROSTER_STORE: jdbc:postgresql://postgres/roster
    ROSTER_STORE_USER: roster
    ROSTER_STORE_PASSWORD_FILE: /etc/roster-store/password
  depends_on:
    secret:
      condition: service_completed_successfully
    postgres:
      condition: service_healthy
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
        for f in secret token metrics-token /etc/roster-store/password; do [ -s $$f ] || head -c 32 /dev/urandom | base64 | tr -d +/= >$$f; done
        # The authority's key is deleted: nodes must not have it.
        [ -s certs/client/ca.crt ] || { rm -rf certs; roster certs a b c --client client; rm -rf certs/authority; }
        cp -r token certs/client /etc/roster-client/
    healthcheck:
      disable: true
    volumes:
      - secret:/etc/roster
      - client:/etc/roster-client
      - store-password:/etc/roster-store

  # One server without a replica or backups: see docs/workers/stores.md. Its port is not published.
  postgres:
    image: postgres:17
    environment:
      POSTGRES_DB: roster
      POSTGRES_USER: roster
      POSTGRES_PASSWORD_FILE: /etc/roster-store/password
    volumes:
      - store-password:/etc/roster-store:ro
      - postgres:/var/lib/postgresql/data
    healthcheck:
      # Over TCP, because the temporary server of the first start listens only on a Unix socket.
      test: [CMD, pg_isready, --host=127.0.0.1, --username=roster]
      interval: 2s
      retries: 30
    depends_on:
      secret:
        condition: service_completed_successfully
    restart: unless-stopped

  a:
    <<: *node
    hostname: a
    volumes:
      - secret:/etc/roster
      - store-password:/etc/roster-store:ro
      - data-a:/var/lib/roster
      - *shop
    environment:
      <<: *environment
      ROSTER_NAME: a
      ROSTER_CLUSTER_CERTS: /etc/roster/certs/a
    ports:
      - "127.0.0.1:7101:7101"
      - "127.0.0.1:7201:7201"

  b:
    <<: *node
    hostname: b
    volumes:
      - secret:/etc/roster
      - store-password:/etc/roster-store:ro
      - data-b:/var/lib/roster
      - *shop
    environment:
      <<: *environment
      ROSTER_NAME: b
      ROSTER_CLUSTER_CERTS: /etc/roster/certs/b
    ports:
      - "127.0.0.1:7202:7201"

  c:
    <<: *node
    hostname: c
    volumes:
      - secret:/etc/roster
      - store-password:/etc/roster-store:ro
      - data-c:/var/lib/roster
      - *shop
    environment:
      <<: *environment
      ROSTER_NAME: c
      ROSTER_CLUSTER_CERTS: /etc/roster/certs/c
    ports:
      - "127.0.0.1:7203:7201"

  # Adds about ten books a second to 30 carts, through the admin port of a random node.
  shoppers:
    image: roster
    pull_policy: never
    init: true
    entrypoint:
      - /bin/bash
      - -c
      - |
        token=$$(</etc/roster-client/token) nodes=(a b c) body='{"item":"book","count":1}'
        while sleep 0.1; do
          (
            exec 3<>"/dev/tcp/$${nodes[RANDOM % 3]}/7201"
            printf 'POST /names/cart%%2F%d/call?type=cart.Add HTTP/1.0\r\n' $$((RANDOM % 30)) >&3
            printf 'Authorization: Bearer %s\r\nContent-Length: %d\r\n\r\n%s' "$$token" $${#body} "$$body" >&3
            read -r -t 5 <&3
          ) 2>/dev/null &
        done
    healthcheck:
      test: [CMD, "true"]
      interval: 5s
    volumes:
      - client:/etc/roster-client:ro
    depends_on:
      a:
        condition: service_healthy

  # Prints the address of each node's page, with the token.
  page:
    image: roster
    pull_policy: never
    profiles: [client]
    entrypoint: [/bin/bash, -c, 'printf "http://localhost:%s/#token=$$(</etc/roster-client/token)\n" 7201 7202 7203']
    healthcheck:
      disable: true
    volumes:
      - client:/etc/roster-client:ro

  # Runs any command against node a: `run --rm client workers`, `run --rm client call cart/7 cart.Items`.
  client:
    image: roster
    pull_policy: never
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
  store-password:
  postgres:
  data-a:
  data-b:
  data-c:
