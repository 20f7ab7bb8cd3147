# Tasks that only answer the health checks of Docker.
version: "3.12"

services:
  web:
    image: ${WEB}
    command: [httpd, -f, -p, "8080", -h, /app]
    stop_signal: SIGKILL
    healthcheck:
      test: [CMD, wget, -q, -O, /dev/null, "http://127.0.0.1:8080/package.json"]
      interval: 10s
    deploy:
      replicas: ${REPLICAS}
      endpoint_mode: dnsrr
