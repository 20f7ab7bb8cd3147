# One replica with a volume, whose program takes 2 s to start.
version: "3.12"

services:
  web:
    image: ${WEB}
    command: [sh, -c, "sleep 2; exec node server.js"]
    environment: { ROUND: "${ROUND}" }
    volumes:
      - data:/data
    healthcheck:
      test: [CMD, wget, -qO-, "http://127.0.0.1:8080/"]
      start_period: 1m
      start_interval: 1s
    deploy:
      placement: { constraints: [node.hostname==w1] }
      labels:
        shoal.route: site.test:8080
        shoal.route.http: serve

volumes:
  data:
