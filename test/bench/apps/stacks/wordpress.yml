# examples/wordpress, reduced to what Docker Swarm can do without IPVS: a host port instead of a
# route, and no service addresses.
version: "3.12"

services:
  web:
    image: ${WEB}
    environment:
      WORDPRESS_DB_HOST: db
      WORDPRESS_DB_NAME: wordpress
      WORDPRESS_DB_USER: wordpress
      WORDPRESS_DB_PASSWORD_FILE: /run/secrets/password
    secrets: [password]
    volumes:
      - files:/var/www/html
    ports:
      - { target: 80, published: 8080, mode: host }
    deploy:
      endpoint_mode: dnsrr
      placement: { constraints: [node.hostname==w1] }

  db:
    image: ${DB}
    environment:
      MARIADB_DATABASE: wordpress
      MARIADB_USER: wordpress
      MARIADB_PASSWORD_FILE: /run/secrets/password
      MARIADB_RANDOM_ROOT_PASSWORD: "1"
    secrets: [password]
    volumes:
      - db:/var/lib/mysql
    healthcheck:
      test: MYSQL_PWD=$$(cat /run/secrets/password) mariadb -h 127.0.0.1 -u wordpress -e 'do 1'
      start_period: 10m
      start_interval: 1s
    deploy:
      endpoint_mode: dnsrr
      placement: { constraints: [node.hostname==w2] }

volumes:
  files:
  db:

secrets:
  password: { file: password }
