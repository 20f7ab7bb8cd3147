# The settings that all members share. settings.py adds names, passwords and the user's parameters.
scope: postgres
restapi:
  listen: 0.0.0.0:8008
etcd3:
  hosts: [etcd-1:2379, etcd-2:2379, etcd-3:2379]
watchdog:
  mode: "off"

# This applies to a new database. `patronictl edit-config` changes `dcs` later.
bootstrap:
  initdb: [encoding: UTF8, locale: en_US.utf8, data-checksums]
  post_init: create-database
  dcs:
    # A lost primary is replaced after `ttl` seconds. Patroni supports no less.
    ttl: 20
    loop_wait: 2
    retry_timeout: 9
    primary_start_timeout: 20
    # Without etcd, the primary stays as long as it reaches both replicas.
    failsafe_mode: true
    # A commit waits until a second member has it, and only that member can become the primary.
    synchronous_mode: true
    synchronous_mode_strict: true
    postgresql:
      use_pg_rewind: true
      # The slot of a lost member would fill the disks of the others.
      use_slots: false

postgresql:
  listen: 0.0.0.0:5432
  data_dir: /data/postgres
  pgpass: /tmp/pgpass
  use_unix_socket: true
  use_unix_socket_repl: true
  bin_name: { pg_basebackup: atomic-basebackup, pg_rewind: atomic-rewind }
  basebackup: { checkpoint: fast }
  pg_hba:
    - local all all trust
    - local replication all trust
    - host all all all scram-sha-256
    - host replication all all scram-sha-256
  parameters:
    unix_socket_directories: /tmp
    jit: "off"
    # A member that has missed more than this copies all data again.
    wal_keep_size: 2GB
    # Commits wait this long for a lost replica, and then the other one takes its place.
    wal_sender_timeout: 5s
    wal_receiver_timeout: 5s
    # A new primary takes writes only once a replica follows it.
    wal_retrieve_retry_interval: 500ms
