# A web server in front of a database that only it can reach. Both are busybox's httpd.
services:
  web:
    image: busybox
    # Listens only on the address of its hostname, as many servers do.
    command: sh -c 'echo web is up; exec httpd -f -h /etc -p $$(hostname -i):80'
    hostname: shop
    ports: ["8480:80"]
    networks: [front, back]
    depends_on: [db]
    stop_signal: SIGKILL
  db:
    image: busybox
    command: httpd -f -h /data -p 5432
    volumes: ["data:/data"]
    networks:
      back:
        aliases: [store]
        ipv4_address: 10.123.0.50
    stop_signal: SIGKILL
networks:
  front:
  back:
    internal: true
    ipam:
      config:
        - subnet: 10.123.0.0/24
volumes:
  data:
