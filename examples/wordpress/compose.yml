# WordPress with MariaDB, HTTPS and nightly backups of its files and its database.
# Create a backup target first (docs/guides/backups.md), or remove the `shoal.backup` labels.
#
#   openssl rand -hex 16 | shoal secret create blog_db-password -
#   openssl rand -hex 16 | shoal secret create blog_root-password -
#   DOMAIN=blog.example.com shoal stack deploy -c compose.yml blog
#
# Open the site at once: its first visitor chooses the administrator's password. WordPress keeps
# uploads and plugins in a volume, so it has one replica, and requests wait during an update.

services:
  wordpress:
    image: wordpress:7-apache
    environment:
      WORDPRESS_DB_HOST: db
      WORDPRESS_DB_NAME: wordpress
      WORDPRESS_DB_USER: wordpress
      WORDPRESS_DB_PASSWORD_FILE: /run/secrets/db-password
    secrets: [db-password]
    volumes:
      - files:/var/www/html
    depends_on:
      db: { condition: service_healthy }
    deploy:
      labels:
        shoal.route: ${DOMAIN:?set DOMAIN to the name of the site}:80

  db:
    image: mariadb:11.4
    environment:
      MARIADB_DATABASE: wordpress
      MARIADB_USER: wordpress
      MARIADB_PASSWORD_FILE: /run/secrets/db-password
      # The image would print a random password into its log, and let root in from every host.
      MARIADB_ROOT_PASSWORD_FILE: /run/secrets/root-password
      MARIADB_ROOT_HOST: localhost
    secrets: [db-password, root-password]
    volumes:
      - db:/var/lib/mysql
    stop_grace_period: 1m
    healthcheck:
      # Asks over TCP, because the server that sets up a new database has only a unix socket.
      test: MYSQL_PWD=$$(cat /run/secrets/db-password) mariadb -h 127.0.0.1 -u wordpress -e 'do 1'
      start_period: 10m
      start_interval: 1s

volumes:
  files:
    labels:
      shoal.backup.schedule: "0 3 * * *"
  db:
    labels:
      shoal.backup.schedule: "0 3 * * *"

secrets:
  db-password: { name: blog_db-password, external: true }
  root-password: { name: blog_root-password, external: true }
