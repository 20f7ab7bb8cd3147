# The database of examples/shop, and a client on another node that logs how long it is away.
version: "3.12"

services:
  db:
    image: ${DB}
    environment:
      POSTGRES_PASSWORD: open-sesame
    volumes:
      - db:/var/lib/postgresql
    stop_grace_period: 1m
    healthcheck:
      test: [CMD, pg_isready, --host=127.0.0.1, --username=postgres]
      start_period: 10m
      start_interval: 1s
    deploy:
      endpoint_mode: ${MODE}
      placement: { constraints: [node.hostname==w1] }

  client:
    image: ${CLIENT}
    command: [node, away.js]
    environment: { PGHOST: db, PGUSER: postgres, PGPASSWORD: open-sesame }
    configs:
      - { source: away, target: /app/away.js }
    deploy:
      endpoint_mode: dnsrr
      placement: { constraints: [node.hostname==w2] }

volumes:
  db:

configs:
  away: { file: away.js }
