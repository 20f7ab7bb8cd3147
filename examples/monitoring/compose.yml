# Prometheus with the metrics of every machine, and a collector for the logs of your services.
#
#   shoal stack deploy -c compose.yml monitoring
#   shoal service exec monitoring_prometheus promtool query instant http://localhost:9090 node_load1
#   shoal service exec monitoring_logs grep -r prometheus /logs
#
# Copy the `logging` block of prometheus to each service whose output you want to keep for a week.
# The stack publishes no port, because Prometheus has no login. Grafana can join its network.

services:
  prometheus:
    image: prom/prometheus:v3.13.2
    configs:
      - { source: prometheus, target: /etc/prometheus/prometheus.yml }
    volumes:
      - metrics:/prometheus
    stop_grace_period: 1m
    # Prometheus answers here while it still reads its data after a start.
    healthcheck: { http: ":9090/-/healthy", interval: 10s }
    logging:
      driver: syslog
      options:
        syslog-address: unixgram:///run/log-relay/syslog.sock
        tag: "{{.Name}}"

  node-exporter:
    image: prom/node-exporter:v1.12.1
    # The label `nodename` of node_uname_info then names the node.
    hostname: "{{.Node.Hostname}}"
    command: [--path.rootfs=/host, --path.procfs=/host/proc, --path.sysfs=/host/sys]
    volumes:
      - /:/host:ro,rslave
    deploy:
      mode: global

  # Takes the lines of its node on a unix socket, so that the collector needs no published port.
  log-relay:
    image: balabit/syslog-ng:4.11.0
    hostname: "{{.Node.Hostname}}"
    # The image's own start script ignores the stop signal, and a kill loses the queued lines.
    entrypoint: &syslog-ng [/usr/sbin/syslog-ng, -F, --no-caps]
    configs:
      - { source: log-relay, target: /etc/syslog-ng/syslog-ng.conf }
    volumes:
      - {
          type: bind,
          source: /run/log-relay,
          target: /run/log-relay,
          bind: { create_host_path: true },
        }
    deploy:
      mode: global

  logs:
    image: balabit/syslog-ng:4.11.0
    entrypoint: *syslog-ng
    configs:
      - { source: logs, target: /etc/syslog-ng/syslog-ng.conf }
    volumes:
      - logs:/logs

configs:
  prometheus:
    content: |
      global:
        scrape_interval: 15s
      scrape_configs:
        - job_name: node
          dns_sd_configs:
            - {names: [tasks.node-exporter], type: A, port: 9100, refresh_interval: 15s}
  log-relay:
    content: |
      @version: current
      log {
        source { unix-dgram("/run/log-relay/syslog.sock"); };
        destination { syslog("logs" port(601) time-reopen(1)); };
        flags(flow-control);
      };
  logs:
    content: |
      @version: current
      # Each day overwrites the file of the same day of last week.
      log {
        source { syslog(port(601) max-connections(100) keep-hostname(yes) log-iw-size(10000)); };
        destination { file("/logs/$${R_WEEK_DAY_ABBREV}.log" overwrite-if-older(172800)); };
        flags(flow-control);
      };

volumes:
  metrics:
  logs:
