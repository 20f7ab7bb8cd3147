# WordPress with PHP-FPM behind nginx, in the layout of many tutorials: no health checks, and the short
# form of depends_on. Only the route is for Shoal. Do not improve this file.
services:
  nginx:
    image: nginx
    restart: unless-stopped
    depends_on: [wordpress]
    volumes:
      - ./nginx.conf:/etc/nginx/nginx.conf:ro
      - files:/var/www/html
    deploy:
      labels:
        shoal.route: site.test:80
  wordpress:
    image: wordpress:7-fpm
    restart: unless-stopped
    depends_on: [db]
    environment:
      WORDPRESS_DB_HOST: db
      WORDPRESS_DB_NAME: wordpress
      WORDPRESS_DB_USER: wordpress
      WORDPRESS_DB_PASSWORD_FILE: /run/secrets/password
      ROUND: "0"
    secrets: [password]
    volumes:
      - files:/var/www/html
  db:
    image: mariadb:11.4
    restart: unless-stopped
    environment:
      MARIADB_DATABASE: wordpress
      MARIADB_USER: wordpress
      MARIADB_PASSWORD_FILE: /run/secrets/password
      MARIADB_ROOT_PASSWORD_FILE: /run/secrets/password
    secrets: [password]
    volumes:
      - db:/var/lib/mysql

volumes:
  files:
  db:

secrets:
  password: { name: blog_password, external: true }
