# A web application with PostgreSQL, a migration job, HTTPS, nightly backups and a weekly drill.
# Create a backup target first (docs/guides/backups.md), or remove `drill` and the `shoal.backup` labels.
#
#   openssl rand -hex 16 | shoal secret create shop_db-password -
#   DOMAIN=shop.example.com shoal stack deploy --build -c compose.yml shop
#   curl --insecure -d teapot https://shop.example.com/orders
#
# Replace the directory `app` with your application, and repeat the deployment after each change.
# The migration runs first, while the old version still serves, so it must suit both versions.

x-app: &app
  image: shop:${TAG:-latest}
  build: app
  environment:
    PGHOST: db
    PGUSER: shop
    PGPASSWORD_FILE: /run/secrets/db-password
  secrets: [db-password]

services:
  web:
    <<: *app
    depends_on:
      migrate: { condition: service_completed_successfully }
    deploy:
      replicas: 2
      labels:
        shoal.route: ${DOMAIN:?set DOMAIN to the name of the site}:8080

  migrate:
    <<: *app
    command: [node, migrate.js]
    depends_on:
      db: { condition: service_healthy }
    deploy:
      mode: replicated-job
      restart_policy: { condition: on-failure, max_attempts: 3 }

  # Runs only in a weekly copy of the stack, which has the data of the newest backup.
  drill:
    <<: *app
    command: [node, drill.js]
    deploy:
      mode: replicated-job
      labels:
        shoal.drill: "@weekly"

  db:
    image: postgres:19
    environment:
      POSTGRES_USER: shop
      POSTGRES_PASSWORD_FILE: /run/secrets/db-password
    secrets: [db-password]
    volumes:
      # PostgreSQL 17 and older need /var/lib/postgresql/data.
      - db:/var/lib/postgresql
    shm_size: 256m
    # The last checkpoint can take longer than the default of 10 s.
    stop_grace_period: 1m
    healthcheck:
      # Asks over TCP, because the server that sets up a new database has only a unix socket.
      test: [CMD, pg_isready, --host=127.0.0.1, --username=shop]
      start_period: 10m
      start_interval: 1s

volumes:
  db:
    labels:
      shoal.backup.schedule: "0 3 * * *"
      shoal.backup.keep: last=3,daily=7,weekly=4

secrets:
  db-password: { name: shop_db-password, external: true }
