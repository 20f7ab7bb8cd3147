<?php
// Takes the database from the environment, and the protocol from the proxy.
foreach (['HOST', 'NAME', 'USER'] as $key) define("DB_$key", getenv("WORDPRESS_DB_$key"));
define('DB_PASSWORD', trim(file_get_contents(getenv('WORDPRESS_DB_PASSWORD_FILE'))));
define('WP_HTTP_BLOCK_EXTERNAL', true);
$table_prefix = 'wp_';
if (($_SERVER['HTTP_X_FORWARDED_PROTO'] ?? '') === 'https') $_SERVER['HTTPS'] = 'on';
require_once ABSPATH . 'wp-settings.php';
