# The settings that all members share. `with-member` adds each one's name and the passwords.
scope: shop
restapi:
  listen: 0.0.0.0:8008
# Do not use `etcd3` with Patroni 3.0.2: there, a primary that was cut off overwrites the lock of
# its successor when it returns, and the successor's writes are lost.
etcd:
  hosts: [etcd-1:2379, etcd-2:2379, etcd-3:2379]

# This part applies to a new database. Change `dcs` later with `patronictl edit-config`.
bootstrap:
  initdb: [encoding: UTF8, data-checksums]
  post_init: create-database
  dcs:
    # A lost primary is replaced after `ttl` seconds. Patroni supports no less.
    ttl: 20
    loop_wait: 2
    retry_timeout: 9
    # A commit waits until a second member has it, and only that member can become the primary.
    synchronous_mode: true
    synchronous_mode_strict: true
    postgresql:
      use_pg_rewind: true
      parameters:
        # Patroni drops the slot of a lost member. It catches up if it has missed less than this.
        wal_keep_size: 2GB

postgresql:
  listen: 0.0.0.0:5432
  data_dir: /data/postgres
  pgpass: /tmp/pgpass
  use_unix_socket: true
  use_unix_socket_repl: true
  basebackup: { checkpoint: fast }
  pg_hba:
    - local all all trust
    - local replication all trust
    - host all all all scram-sha-256
    - host replication all all scram-sha-256
  parameters:
    unix_socket_directories: /tmp
    # Commits wait this long for a lost replica, and then the other one takes its place.
    wal_sender_timeout: 5s
    wal_receiver_timeout: 5s
    # A new primary takes writes only once a replica follows it.
    wal_retrieve_retry_interval: 500ms
