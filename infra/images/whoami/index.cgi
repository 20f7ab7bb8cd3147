#!/bin/sh
# Prints the container's hostname and version, and the client's address.
address=${REMOTE_ADDR#[}
address=${address%]}
if [ "$WHOAMI_VERSION" = 3 ] && [ $((RANDOM % 3)) = 0 ]; then
  printf 'Status: 500 Internal Server Error\r\n'
fi
printf 'Content-Type: text/plain\r\n\r\n'
printf 'hostname: %s\nversion: %s\nclient: %s\n' \
  "$(hostname)" "$WHOAMI_VERSION" "${address#::ffff:}"
