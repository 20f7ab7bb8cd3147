# The shop on three members of PostgreSQL, which outlives the loss of any one of three machines.
# README.md says how to deploy it.
name: shop

# Adds the services db, etcd and dump, and the secrets db-password and admin-password.
include: [shoal:postgres-17]

x-app: &app
  image: shop:${TAG:-latest}
  build: ../shop/app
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
      replicas: 3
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

  # Names the user and its database, which would otherwise be `app`.
  dump: { environment: { POSTGRES_USER: shop } }
  db: { environment: { POSTGRES_USER: shop } }
