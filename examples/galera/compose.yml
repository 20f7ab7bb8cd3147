# A MariaDB Galera cluster on three nodes. It takes writes while one member is updated or lost.
#
#   openssl rand -hex 16 | shoal secret create galera_password -
#   openssl rand -hex 16 | shoal secret create galera_root-password -
#   shoal stack deploy -c compose.yml galera
#
# Clients join the network galera_default, and connect to the host `db` as the user `app`.
#
# If all members stop at once, they wait until you choose the one with the newest data. Compare the
# positions in `shoal service logs galera_db`, and mark the member with the highest, here the second:
#
#   shoal service exec galera_db.2 sed -i '/^safe_to_bootstrap/s/0/1/' /var/lib/mysql/grastate.dat

services:
  db:
    image: mariadb:11.4
    entrypoint: [bash, /start.sh]
    environment:
      SLOT: "{{.Task.Slot}}"
      MARIADB_DATABASE: app
      MARIADB_USER: app
      MARIADB_PASSWORD_FILE: /run/secrets/password
      # The image would print a random password into its log, and let root in from every host.
      MARIADB_ROOT_PASSWORD_FILE: /run/secrets/root-password
      MARIADB_ROOT_HOST: localhost
    secrets: [password, root-password]
    configs:
      - { source: start, target: /start.sh }
      - { source: settings, target: /etc/mysql/conf.d/galera.cnf }
    volumes:
      - data:/var/lib/mysql
    stop_grace_period: 2m
    healthcheck:
      test: >-
        MYSQL_PWD=$$(cat /run/secrets/password) mariadb -h 127.0.0.1 -u app
        -e "show status like 'wsrep_local_state_comment'" | grep -E 'Synced|Donor'
      # A new member first copies all data from another one.
      start_period: 1h
      start_interval: 2s
    deploy:
      replicas: 3
      placement: { max_replicas_per_node: 1 }

configs:
  settings:
    content: |
      [mariadbd]
      wsrep_on = ON
      wsrep_provider = /usr/lib/galera/libgalera_smm.so
      binlog_format = ROW
      innodb_autoinc_lock_mode = 2
  start:
    content: |
      # Joins the cluster once a healthy member answers at `db`. Without one, the member that
      # stopped last starts the cluster, or the first member of a new stack.
      trap 'exit 0' TERM
      state=/var/lib/mysql/grastate.dat
      [[ ! -e $$state ]] ||
        mariadbd --user=mysql --wsrep-recover --wsrep-cluster-address=gcomm:// 2>&1 |
        grep -o 'Recovered position.*'
      until (: </dev/tcp/db/3306) 2>/dev/null; do
        if [[ $$SLOT == 1 && ! -e $$state ]] || grep -qs '^safe_to_bootstrap: 1' $$state; then
          exec docker-entrypoint.sh mariadbd --wsrep-cluster-address=gcomm://
        fi
        sleep 1
      done
      members=$$(getent ahostsv4 tasks.db | cut -d ' ' -f 1 | sort -u | paste -s -d ,)
      exec docker-entrypoint.sh mariadbd --wsrep-cluster-address="gcomm://$${members:?}"

volumes:
  data:
    name: "{{.Service.Name}}-{{.Task.Slot}}"

secrets:
  password: { name: galera_password, external: true }
  root-password: { name: galera_root-password, external: true }
