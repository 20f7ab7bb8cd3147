#!/bin/sh
# Copies WordPress into an empty volume, and then becomes the server.
set -eu
if [ ! -e index.php ]; then
  cp -r /usr/src/wordpress/. .
  chown -R www-data:www-data .
fi
exec "$@"
