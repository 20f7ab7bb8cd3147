# The shop on three members of PostgreSQL, which outlives the loss of any one of three machines.
# Patroni elects the primary through etcd, and the name `db` follows it.
# README.md says how to deploy it, replace a machine, and restore a backup.

x-login: &login
  PGHOST: db
  PGUSER: shop
  PGPASSWORD_FILE: /run/secrets/db-password

x-app: &app
  image: shop:${TAG:-latest}
  build: ../shop/app
  environment: *login
  secrets: [db-password]

x-database: &database
  image: postgres-ha:15
  build: image

x-one-per-node: &one-per-node
  replicas: 3
  placement: { max_replicas_per_node: 1 }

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

  db:
    <<: *database
    command: [with-member, patroni, /etc/patroni.yml]
    hostname: "db-{{.Task.Slot}}"
    networks: [default, election]
    secrets: [db-password, admin-password]
    configs:
      - { source: patroni, target: /etc/patroni.yml }
    volumes:
      - db:/data
    shm_size: 256m
    stop_grace_period: 1m
    labels:
      shoal.primary-http: :8008/primary
      shoal.health-http: :8008/health
    # Updates and reboots wait for this check. The limits are generous, because a member repairs
    # itself, and may have to copy all data for that.
    healthcheck: &patient
      interval: 10s
      retries: 360
      start_period: 1h
      start_interval: 1s
    deploy: *one-per-node

  etcd:
    <<: *database
    command: [start-etcd]
    hostname: "etcd-{{.Task.Slot}}"
    networks: [election]
    init: true
    stop_grace_period: 30s
    volumes:
      - etcd:/data
    labels:
      shoal.health-http: :2379/health
    healthcheck: *patient
    deploy: *one-per-node

  # Holds the nightly dump. A backup of a member's volume would freeze that member.
  dump:
    <<: *database
    command: [sleep, infinity]
    init: true
    environment: *login
    secrets: [db-password]
    volumes:
      - dump:/data
    deploy:
      labels:
        shoal.volumes.away: move

networks:
  # etcd asks for no login, so only the database reaches it.
  election: { internal: true }

volumes:
  db:
    name: "{{.Service.Name}}-{{.Task.Slot}}"
  etcd:
    name: "{{.Service.Name}}-{{.Task.Slot}}"
  dump:
    labels:
      shoal.backup.schedule: "0 3 * * *"
      shoal.backup.quiesce: none
      shoal.backup.before: with-login pg_dump -Fc -f /data/new && mv /data/new /data/shop.dump

configs:
  patroni: { file: patroni.yml }

secrets:
  db-password: { name: shop_db-password, external: true }
  admin-password: { name: shop_admin-password, external: true }
