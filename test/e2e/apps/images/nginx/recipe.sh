# shellcheck shell=bash disable=SC2034
TAG=nginx:latest
PACKAGES=(nginx)
CONFIG='{
  "Cmd": ["nginx", "-g", "daemon off;"], "StopSignal": "SIGQUIT",
  "Env": ["PATH='$PATH_IN_IMAGE'"], "ExposedPorts": {"80/tcp": {}}
}'

finish() {
  add_user nginx 101 var/lib/nginx
  cp "$RECIPE/nginx.conf" etc/nginx/
}
