# A web application with uploads, a worker, a scheduled job and PostgreSQL. One file serves staging
# and production: docs/guides/environments.md.
#
#   openssl rand -hex 16 | shoal secret create staging_db-password -
#   shoal stack deploy --build --prune --env-file staging.env staging
#   curl --insecure --data-binary @photo.jpg https://staging.example.com/uploads

x-shoal:
  rollback_on_failure: true

x-app: &app
  build: app
  environment:
    PGHOST: db
    PGUSER: album
    PGPASSWORD_FILE: /run/secrets/db-password
  secrets: [db-password]
  depends_on:
    migrate: { condition: service_completed_successfully }

services:
  web:
    <<: *app
    volumes:
      - uploads:/uploads
    deploy:
      replicas: ${REPLICAS:-1}
      labels:
        shoal.route: ${DOMAIN:?give --env-file staging.env or production.env}:8080
        # A volume is on one node, so all replicas must run there.
        shoal.volumes.together: "true"

  worker:
    <<: *app
    command: [node, worker.js]
    volumes:
      - uploads:/uploads:ro

  report:
    <<: *app
    command: [node, report.js]
    deploy:
      mode: replicated-job
      labels:
        shoal.schedule: "@hourly"

  migrate:
    <<: *app
    command: [node, migrate.js]
    depends_on:
      db: { condition: service_healthy }
    deploy:
      mode: replicated-job
      restart_policy: { condition: on-failure, max_attempts: 3 }

  db:
    image: postgres:19
    environment:
      POSTGRES_USER: album
      POSTGRES_PASSWORD_FILE: /run/secrets/db-password
    secrets: [db-password]
    volumes:
      # PostgreSQL 17 and older need /var/lib/postgresql/data.
      - rows:/var/lib/postgresql
    stop_grace_period: 1m
    healthcheck:
      # Asks over TCP, because the server that sets up a new database has only a unix socket.
      test: [CMD, pg_isready, --host=127.0.0.1, --username=album]
      start_period: 10m
      start_interval: 1s

volumes:
  rows:
  uploads:

secrets:
  db-password: { name: "${COMPOSE_PROJECT_NAME?}_db-password", external: true }
