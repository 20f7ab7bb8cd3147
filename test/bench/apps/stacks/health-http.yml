# The tasks of health-wget.yml, with the HTTP check of Shoal.
version: "3.12"

services:
  web:
    image: ${WEB}
    command: [httpd, -f, -p, "8080", -h, /app]
    stop_signal: SIGKILL
    labels:
      shoal.health-http: ":8080/package.json"
    healthcheck:
      interval: 10s
    deploy:
      replicas: ${REPLICAS}
      endpoint_mode: dnsrr
