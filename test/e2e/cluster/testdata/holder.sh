#!/bin/sh
# holder.sh LOG HOST PORT: holds one idle connection without a timeout, and opens another when it ends.
mkfifo "$1.in"
while true; do
  exec 3<>"$1.in"
  printf 'GET / HTTP/1.0\r\nHost: db.test\r\n\r\n' >&3
  busybox nc "$2" "$3" <&3 >>"$1" 2>/dev/null
  exec 3>&-
  sleep 0.3
done
