# shellcheck shell=bash disable=SC2034
# The base of the Django application in ../../desk. A lab has no PyPI, so it has the libraries.
TAG=pybase:12
PACKAGES=(python3-django gunicorn celery python3-redis python3-psycopg2 mosquitto)
CONFIG='{"Cmd": ["python3"], "Env": ["PATH='$PATH_IN_IMAGE'"]}'

finish() {
  add_user app 1000 home/app
  add_user mosquitto 1883 mosquitto/data
}
