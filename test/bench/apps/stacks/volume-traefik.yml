# volume-route.yml for Docker Swarm. Traefik asks for the tasks each second instead of every 15 s.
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
      endpoint_mode: dnsrr
      placement: { constraints: [node.hostname==w1] }
      labels:
        traefik.http.routers.web.rule: PathPrefix(`/`)
        traefik.http.services.web.loadbalancer.server.port: 8080

  proxy:
    image: ${WEB}
    user: root
    entrypoint: [/traefik, --providers.swarm.refreshSeconds=1, --global.checkNewVersion=false]
    volumes:
      - ${TRAEFIK}:/traefik:ro
      - ${SOCKET}:/var/run/docker.sock
    ports:
      - { target: 80, published: 80, mode: host }
    deploy:
      endpoint_mode: dnsrr
      placement: { constraints: [node.hostname==m1] }
      labels: { traefik.enable: "false" }

volumes:
  data:
