# examples/shop, reduced to what Docker Swarm can do without IPVS: a host port instead of a route, no
# service addresses, and a migration that waits for the database by itself.
version: "3.12"

x-app: &app
  image: ${WEB}
  environment:
    PGHOST: db
    PGUSER: shop
    PGPASSWORD_FILE: /run/secrets/password
  secrets: [password]

services:
  web:
    <<: *app
    ports:
      - { target: 8080, published: 8080, mode: host }
    deploy:
      replicas: 2
      endpoint_mode: dnsrr
      placement: { constraints: [node.role==worker] }

  migrate:
    <<: *app
    command: [sh, -c, "until nc -w 1 db 5432 </dev/null; do sleep 0.1; done; exec node migrate.js"]
    deploy:
      mode: replicated-job
      endpoint_mode: dnsrr
      restart_policy: { condition: on-failure }
      placement: { constraints: [node.hostname==w1] }

  db:
    image: ${DB}
    environment:
      POSTGRES_USER: shop
      POSTGRES_PASSWORD_FILE: /run/secrets/password
    secrets: [password]
    volumes:
      - db:/var/lib/postgresql
    healthcheck:
      test: [CMD, pg_isready, --host=127.0.0.1, --username=shop]
      start_period: 10m
      start_interval: 1s
    deploy:
      endpoint_mode: dnsrr
      placement: { constraints: [node.hostname==m2] }

volumes:
  db:

secrets:
  password: { file: password }
