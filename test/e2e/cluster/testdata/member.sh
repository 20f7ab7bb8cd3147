#!/bin/sh
# A member of a stand-in database. It is the primary while /shared/SLOT/primary exists.
own=/shared/$SLOT

# Names itself to a client, and then keeps the connection open and idle.
if [ "$1" = serve ]; then
  read -r _
  printf 'HTTP/1.0 200 OK\r\n\r\nmember %s\n' "$SLOT"
  exec cat >/dev/null
fi

trap 'mv "$own/primary" "/shared/$((SLOT % 3 + 1))/" && echo "$SLOT" >>/shared/handovers; exit 0' TERM
httpd -p 8008 -h "$own"
nc -ll -p 7000 -e sh "$0" serve &
wait
