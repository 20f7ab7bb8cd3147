# django-route.yml for Docker Swarm. Traefik asks for the tasks each second instead of every 15 s.
version: "3.12"

services:
  nginx:
    image: ${NGINX}
    volumes:
      - ./django-nginx.conf:/etc/nginx/nginx.conf:ro
    deploy:
      endpoint_mode: dnsrr
      placement: { constraints: [node.hostname==w1] }
      labels:
        traefik.http.routers.web.rule: PathPrefix(`/`)
        traefik.http.services.web.loadbalancer.server.port: 80

  web:
    image: ${PYBASE}
    working_dir: /app
    command: [sh, -c, "python3 manage.py migrate && exec gunicorn -b 0.0.0.0:8000 -w 2 site_.wsgi"]
    environment:
      { ROUND: "${ROUND}", SECRET_KEY: key, POSTGRES_PASSWORD: password, ALLOWED_HOSTS: site.test }
    volumes:
      - ${DESK}/app:/app:ro
      - uploads:/uploads
    deploy:
      endpoint_mode: dnsrr
      placement: { constraints: [node.hostname==w1] }
      labels: { traefik.enable: "false" }

  db:
    image: ${POSTGRES}
    environment: { POSTGRES_USER: desk, POSTGRES_PASSWORD: password }
    volumes:
      - db:/var/lib/postgresql
    deploy:
      endpoint_mode: dnsrr
      placement: { constraints: [node.hostname==w1] }
      labels: { traefik.enable: "false" }

  proxy:
    image: ${NGINX}
    stop_signal: SIGTERM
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
  uploads:
  db:
