version: "3.9"
x-common: &common
  image: busybox:latest
  command: sh -c 'echo $$ROW >>/data/rows; trap exit TERM; sleep 9999 & wait'
  environment:
    ROW: ${ROW}
services:
  start:
    <<: *common
    volumes: ["start:/data"]
    deploy:
      placement: { constraints: [node.hostname==m1] }
      update_config: { order: start-first, monitor: 100ms }
      rollback_config: { order: start-first, monitor: 100ms }
  stop:
    <<: *common
    volumes: ["stop:/data"]
    deploy:
      placement: { constraints: [node.hostname==m1] }
      update_config: { order: stop-first, monitor: 100ms }
      rollback_config: { order: stop-first, monitor: 100ms }
volumes:
  start:
  stop:
