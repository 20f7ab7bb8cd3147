# Two equal pairs of server and client: one on an overlay network, and one on the nodes' own network.
version: "3.12"

x-server: &server
  image: ${DB}
  environment: { POSTGRES_PASSWORD: open-sesame }

x-client: &client
  image: ${DB}
  command: [sleep, 1d]
  stop_grace_period: 1s
  deploy:
    endpoint_mode: dnsrr
    placement: { constraints: [node.hostname==w2] }

services:
  db:
    <<: *server
    deploy:
      endpoint_mode: ${MODE}
      placement: { constraints: [node.hostname==w1] }

  client:
    <<: *client
    environment: { PGHOST: db, PGUSER: postgres, PGPASSWORD: open-sesame }

  direct:
    <<: *server
    networks: [host]
    deploy:
      endpoint_mode: dnsrr
      placement: { constraints: [node.hostname==w1] }

  direct-client:
    <<: *client
    networks: [host]
    environment: { PGHOST: "${ADDRESS}", PGUSER: postgres, PGPASSWORD: open-sesame }

networks:
  host: { name: host, external: true }
