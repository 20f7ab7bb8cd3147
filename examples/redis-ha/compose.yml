# Redis with Sentinel on three nodes. README.md explains it.
#
#   shoal stack deploy -c compose.yml cache

x-member: &member
  image: redis:7.2
  user: redis
  init: true
  configs:
    - { source: start, target: /start.sh }
  volumes:
    - data:/data
  healthcheck:
    test: redis-cli ping | grep -E 'PONG|LOADING'
    interval: 10s
    timeout: 5s
    # A member waits for the others before it starts.
    start_period: 1h
    start_interval: 1s
    retries: 4
  deploy:
    replicas: 3
    placement: { max_replicas_per_node: 1 }

services:
  redis:
    <<: *member
    hostname: redis-{{.Task.Slot}}
    command: [bash, /start.sh, redis]
    stop_grace_period: 1m
    labels:
      # A member cannot pass alone: a replica must follow it.
      shoal.primary-cmd: >-
        redis-cli info replication | grep -cE '^role:master|good_slaves:[1-9]' | grep -qx 2
      shoal.ready-cmd: >-
        redis-cli info replication | grep -qE '^master_link_status:up|good_slaves:[1-9]'

  sentinel:
    <<: *member
    hostname: sentinel-{{.Task.Slot}}
    command: [bash, /start.sh, sentinel]
    labels:
      # It can take part in a failover once it knows a majority and both replicas.
      shoal.ready-cmd: >-
        redis-cli sentinel ckquorum main | grep ^OK &&
        redis-cli info sentinel | grep -q 'slaves=[2-9]'

configs:
  start:
    file: start.sh

volumes:
  data:
    name: "{{.Service.Name}}-{{.Task.Slot}}"
