# shellcheck shell=bash disable=SC2034
TAG=wordpress:7-fpm
PACKAGES=(wordpress wordpress-theme-twentytwentythree php-fpm php-xml)
CONFIG='{
  "Entrypoint": ["docker-entrypoint.sh"], "Cmd": ["php-fpm"],
  "StopSignal": "SIGQUIT", "WorkingDir": "/var/www/html", "Env": ["PATH='$PATH_IN_IMAGE'"],
  "ExposedPorts": {"9000/tcp": {}}, "Volumes": {"/var/www/html": {}}
}'
APACHE=$HERE/wordpress
INPUTS+=("$APACHE")

finish() {
  add_user www-data 33 var/www/html
  install -D "$APACHE/entrypoint.sh" usr/local/bin/docker-entrypoint.sh
  # Debian links parts of WordPress to other packages, and to files that an installation makes.
  mkdir -p usr/src
  rm usr/share/wordpress/{.htaccess,wp-config.php,wp-includes/certificates/*}
  chroot . cp -rL /usr/share/wordpress /usr/src/
  rm -rf usr/share/wordpress usr/bin/{maria,mysql}*
  cp "$APACHE/wp-config.php" usr/src/wordpress/
  ln -s php-fpm8.2 usr/sbin/php-fpm
  cp "$RECIPE/php-fpm.conf" etc/php/8.2/fpm/
  printf 'extension=%s\n' mysqlnd mysqli ctype fileinfo xml dom >etc/php/8.2/fpm/php.ini
  echo zend_extension=opcache >>etc/php/8.2/fpm/php.ini
}
