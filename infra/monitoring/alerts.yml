# Alerts for Prometheus. Those about the cluster drop the label "instance", so that they continue
# across a change of the leader.
groups:
  - name: shoal
    rules:
      # The problems of "shoal status", with their severity. The leader has already waited for each,
      # and lists no planned work. "root" is the "id" of the problem that one follows from.
      # The range bridges an election.
      - alert: ShoalProblem
        expr: >-
          max by (job, id, kind, severity, object_type, object, stack, root)
          (last_over_time(shoal_problem_start_timestamp_seconds[1m]))
        annotations:
          summary: '{{ $labels.kind }}: {{ $labels.object_type }} {{ $labels.object }}. Run "shoal status".'
      # The leader cannot judge what follows.
      - alert: ShoalNoLeader
        expr: max by (job) (shoal_raft_is_leader) == 0
        for: 1m
        labels: { severity: critical }
        annotations:
          summary: The cluster has no leader. Tasks keep running, but none is replaced.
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
      - alert: ShoalMetricsMissing
        expr: up{job=~"shoal.*"} == 0 or shoal_collector_success == 0
        for: 5m
        labels: { severity: warning }
        annotations:
          summary: Metrics of {{ $labels.instance }} are missing. See the log of its daemon.
      - alert: ShoalNetworkOutOfSync
        expr: shoal_network_in_sync == 0
        for: 5m
        labels: { severity: warning }
        annotations:
          summary: Run "shoal network verify {{ $labels.network }}" to see what {{ $labels.instance }} lacks.
      - alert: ShoalDaemonOverloaded
        expr: histogram_quantile(0.99, rate(shoal_event_loop_lag_seconds_bucket[5m])) > 0.25
        for: 10m
        labels: { severity: warning }
        annotations:
          summary: The daemon of {{ $labels.instance }} lacks CPU time.
