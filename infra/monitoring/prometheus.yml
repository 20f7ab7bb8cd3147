# Scrapes every node of a cluster whose daemons run with --metrics-addr :9323. Run Prometheus on a
# manager, as a user who may open the API socket. See docs/reference/metrics.md.
global:
  scrape_interval: 15s
  evaluation_interval: 15s

rule_files:
  - alerts.yml

scrape_configs:
  # One job for each cluster. The alerts expect that its name begins with "shoal".
  - job_name: shoal
    dockerswarm_sd_configs:
      - host: unix:///run/shoal/docker.sock
        role: nodes
        port: 9323
    relabel_configs:
      - source_labels: [__meta_dockerswarm_node_hostname]
        target_label: instance
