#!/bin/sh
# Sets up a Gitea with SQLite at the first start.
set -eu
settings=$GITEA_WORK_DIR/custom/conf/app.ini
if [ ! -e "$settings" ]; then
  mkdir -p "${settings%/*}"
  cat >"$settings" <<END
RUN_USER = git
[server]
DISABLE_SSH = true
OFFLINE_MODE = true
[database]
DB_TYPE = sqlite3
SQLITE_JOURNAL_MODE = WAL
SQLITE_TIMEOUT = 20000
[security]
INSTALL_LOCK = true
[cron.update_checker]
ENABLED = false
END
fi
exec "$@"
