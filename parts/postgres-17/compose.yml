# PostgreSQL 17 on three machines, of which any one may fail: see docs/guides/postgres.md.
# Patroni elects the primary through etcd, and the name `db` follows it.
#
# After a release, a change of this file would restart databases at their next deployment, with the
# image that they already have. Make changes in the image, or in a part with another name.

# Shoal refuses these settings of the image `postgres`, and prints the advice.
x-unsupported:
  environment:
    PGDATA: The data is in the part's own volume
    POSTGRES_DB: The database has the name of POSTGRES_USER
    POSTGRES_HOST_AUTH_METHOD: Clients always log in with a password
    POSTGRES_INITDB_ARGS: A new database has UTF-8, the locale en_US.utf8 and checksums
    POSTGRES_PASSWORD: The secret db-password has the password
    POSTGRES_PASSWORD_FILE: The secret db-password has the password
  volumes:
    /docker-entrypoint-initdb.d: Run such scripts as a migration
    /var/lib/postgresql: The data is in the part's own volume
    /var/lib/postgresql/data: The data is in the part's own volume

x-image: &image
  image: shoal-postgres:17
  build: image

x-member: &member
  <<: *image
  stop_grace_period: 1m
  # This restarts a member that hangs within two minutes. A member that starts does not answer
  # until etcd has a majority.
  healthcheck: { interval: 10s, timeout: 10s, retries: 3, start_period: 5m, start_interval: 1s }
  deploy:
    replicas: 3
    # After the loss of all machines, the members start empty and get the dump.
    labels: { shoal.volumes.disposable: "true" }
    placement: { max_replicas_per_node: 1 }
    update_config: { failure_action: rollback, monitor: 10s }

services:
  db:
    <<: *member
    command: [/opt/member/run_postgres.py]
    hostname: "db-{{.Task.Slot}}"
    networks: [default, election]
    secrets: [db-password, admin-password]
    volumes:
      - db:/data
    tmpfs: ["/tmp:mode=1777"]
    shm_size: 256m
    labels:
      shoal.primary-http: :8008/primary
      shoal.health-http: :8008/liveness
      shoal.ready-http: :8009/ready

  etcd:
    <<: *member
    command: [/opt/member/run_etcd.py]
    hostname: "etcd-{{.Task.Slot}}"
    networks: [election]
    volumes:
      - etcd:/data
    labels:
      shoal.health-http: :2379/livez
      shoal.ready-http: :2379/readyz

  # Holds the nightly dump. A backup of a member's volume would freeze that member.
  dump:
    <<: *image
    command: [sleep, infinity]
    secrets: [db-password, admin-password]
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
      shoal.backup.before: write-dump
      shoal.backup.load: restore-dump /data/db.dump

secrets:
  db-password: { name: "${COMPOSE_PROJECT_NAME?}_db-password", external: true }
  admin-password: { name: "${COMPOSE_PROJECT_NAME?}_admin-password", external: true }
