# Alerts for Prometheus. Those about the cluster drop the label "instance", so that they continue
# across a change of the leader.
groups:
  - name: shoal
    rules:
      - alert: ShoalNoLeader
        expr: max by (job) (shoal_raft_is_leader) == 0
        for: 1m
        labels: { severity: critical }
        annotations:
          summary: The cluster has no leader. Tasks keep running, but none is replaced.
      - alert: ShoalManagerUnreachable
        expr: max by (job, node_id) (shoal_raft_peer_reachable) == 0
        for: 2m
        labels: { severity: warning }
        annotations:
          summary: The leader does not hear from manager {{ $labels.node_id }}.
      - alert: ShoalFrequentElections
        expr: max by (job) (changes(shoal_raft_term[15m])) > 3
        for: 1m
        labels: { severity: warning }
        annotations:
          summary: Managers keep electing leaders. Check their disks, load and network.
      - alert: ShoalSlowDisk
        expr: histogram_quantile(0.99, rate(shoal_raft_wal_write_duration_seconds_bucket[5m])) > 0.25
        for: 10m
        labels: { severity: warning }
        annotations:
          summary: Manager {{ $labels.instance }} writes its log slowly.
      - alert: ShoalNodeNotReady
        expr: max by (job, node_id, hostname) (shoal_node_ready) == 0
        for: 5m
        labels: { severity: warning }
        annotations:
          summary: Node {{ $labels.hostname }} has no session with the leader.
      - alert: ShoalMetricsMissing
        expr: up{job=~"shoal.*"} == 0 or shoal_collector_success == 0
        for: 5m
        labels: { severity: warning }
        annotations:
          summary: Metrics of {{ $labels.instance }} are missing. See the log of its daemon.
      - alert: ShoalReplicasMissing
        expr: >-
          max by (job, stack, service) (shoal_service_replicas_desired
          - shoal_service_replicas_running unless shoal_service_tasks_completed) > 0
        for: 10m
        labels: { severity: warning }
        annotations:
          summary: Replicas are missing. Run "shoal service explain {{ $labels.service }}".
      - alert: ShoalTasksFailing
        expr: sum by (job, stack, service) (increase(shoal_service_task_failures_total[10m])) > 5
        for: 1m
        labels: { severity: warning }
        annotations:
          summary: Tasks of {{ $labels.service }} keep failing.
      - alert: ShoalUpdatePaused
        expr: max by (job, stack, service) (shoal_service_update_state{state=~".*paused"})
        for: 1m
        labels: { severity: warning }
        annotations:
          summary: The update of {{ $labels.service }} has paused after a failure.
      - alert: ShoalReleaseUndecided
        expr: max by (job, stack, service) (shoal_service_release_verdict{result="undecided"})
        for: 1h
        labels: { severity: warning }
        annotations:
          summary: A release gets no verdict. Run "shoal service explain {{ $labels.service }}".
      # Ends by itself after an hour.
      - alert: ShoalReleaseAborted
        expr: >-
          max by (job, stack, service) (shoal_service_release_state{state="aborted"}) unless
          count by (job, stack, service) (shoal_service_release_state{state="aborted"} offset 1h)
        labels: { severity: warning }
        annotations:
          summary: A release was aborted. Run "shoal service history {{ $labels.service }}".
      - alert: ShoalTagNotFollowed
        expr: max by (job, stack, service) (shoal_service_follow_failing) == 1
        for: 1h
        labels: { severity: warning }
        annotations:
          summary: A service does not follow its tag. Run "shoal service explain {{ $labels.service }}".
      - alert: ShoalEdgeDown
        expr: shoal_edge_up == 0
        for: 1m
        labels: { severity: critical }
        annotations:
          summary: Node {{ $labels.instance }} does not serve its routes. Run "shoal route ls".
      # The second condition keeps single errors of a quiet route from alerting.
      - alert: ShoalRouteErrors
        expr: >-
          sum by (job, route, service) (rate(shoal_route_errors_total[5m]))
          / sum by (job, route, service) (rate(shoal_route_requests_total[5m])) > 0.05
          and sum by (job, route, service) (increase(shoal_route_errors_total[5m])) >= 5
        for: 5m
        labels: { severity: critical }
        annotations:
          summary: Over 5% of the requests for {{ $labels.route }} fail.
      - alert: ShoalRouteCertificateFailing
        expr: max by (job, host) (shoal_route_certificate_failing) == 1
        for: 1h
        labels: { severity: warning }
        annotations:
          summary: The swarm cannot get a certificate for {{ $labels.host }}. Run "shoal route ls".
      # Lifetimes range from days to a year, and renewal is due when a third is left.
      - alert: ShoalRouteCertificateExpires
        expr: >-
          max by (job, host) ((shoal_route_certificate_expiry_timestamp_seconds - time())
          / (shoal_route_certificate_expiry_timestamp_seconds
          - shoal_route_certificate_start_timestamp_seconds)) < 0.1
        for: 10m
        labels: { severity: critical }
        annotations:
          summary: The certificate of {{ $labels.host }} is about to expire, or has. Run "shoal route ls".
      # A failed backup is tried again, which often succeeds.
      - alert: ShoalVolumeBackupFailing
        expr: max by (job, volume, hostname) (shoal_volume_backup_warning) == 1
        for: 30m
        labels: { severity: warning }
        annotations:
          summary: The backups of {{ $labels.volume }} on {{ $labels.hostname }} fail or are overdue. Run "shoal backup status".
      - alert: ShoalBackupTargetFailing
        expr: max by (job, target) (shoal_backup_target_warning) == 1
        for: 30m
        labels: { severity: warning }
        annotations:
          summary: The backup target {{ $labels.target }} needs attention. Run "shoal backup target ls".
      - alert: ShoalNetworkOutOfSync
        expr: shoal_network_in_sync == 0
        for: 5m
        labels: { severity: warning }
        annotations:
          summary: Run "shoal network verify {{ $labels.network }}" to see what {{ $labels.instance }} lacks.
      # For the default lifetime of 90 days. Lower it together with --cert-expiry.
      - alert: ShoalCertificateExpires
        expr: shoal_node_certificate_expiry_timestamp_seconds - time() < 7 * 86400
        for: 1h
        labels: { severity: warning }
        annotations:
          summary: Node {{ $labels.instance }} has not renewed its certificate.
      - alert: ShoalDaemonOverloaded
        expr: histogram_quantile(0.99, rate(shoal_event_loop_lag_seconds_bucket[5m])) > 0.25
        for: 10m
        labels: { severity: warning }
        annotations:
          summary: The daemon of {{ $labels.instance }} lacks CPU time.
