#!/bin/sh
# A database under load: adds rows to SQLite, and logs each row after its commit in /shared/NAME.acks.
# No two rows have the same id, so a later row never hides the loss of an earlier one.
name=$1

# A test holds up the stop with the file /shared/NAME.hold. The last copy then has something to do.
stop() {
  if [ -e "/shared/$name.hold" ]; then
    head -c 20000000 /dev/urandom >/data/farewell
    touch "/shared/$name.held"
  fi
  while [ -e "/shared/$name.hold" ]; do sleep 0.05; done
  exit 0
}

statements() {
  # With FULL, a power cut can bring the deleted journal back, which undoes the last commit.
  echo 'PRAGMA busy_timeout = 10000; PRAGMA synchronous = EXTRA;'
  echo 'CREATE TABLE IF NOT EXISTS rows (id TEXT PRIMARY KEY, padding BLOB);'
  run=$(cat /proc/sys/kernel/random/uuid)
  row=0
  while sleep 0.05; do
    row=$((row + 1))
    echo "INSERT INTO rows VALUES ('$run/$row', randomblob(500)); SELECT 'ack $run/$row';"
  done
}

trap stop TERM
statements | sqlite3 -bail /data/ledger.db >>"/shared/$name.acks" &
wait
