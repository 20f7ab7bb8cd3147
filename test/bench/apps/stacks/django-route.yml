# Django behind nginx, as in test/e2e/apps/desk, without its workers. The docker client drops depends_on,
# so the labels have what `shoal stack deploy` makes of it.
version: "3.12"

services:
  nginx:
    image: ${NGINX}
    volumes:
      - ${DESK}/nginx/nginx.conf:/etc/nginx/nginx.conf:ro
    deploy:
      placement: { constraints: [node.hostname==w1] }
      labels:
        shoal.depends-on: ${STACK}_web
        shoal.route: site.test:80
        shoal.route.http: serve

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
      placement: { constraints: [node.hostname==w1] }
      labels:
        shoal.depends-on: ${STACK}_db

  db:
    image: ${POSTGRES}
    environment: { POSTGRES_USER: desk, POSTGRES_PASSWORD: password }
    volumes:
      - db:/var/lib/postgresql
    deploy:
      placement: { constraints: [node.hostname==w1] }

volumes:
  uploads:
  db:
