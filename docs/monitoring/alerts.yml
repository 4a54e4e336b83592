# Alerts on a mesh, from the console's GET /metrics (metrics.md). Tested with alerts.test.yml.
# Figures of nodes have ages: CPU, memory and traffic come once a minute where the node reports to this console, else with its record.
groups:
  - name: meshwork-members
    rules:
      - alert: MeshworkMemberDead
        # The console's alert "Node died" leaves out sites with an allowance, which are only offline.
        expr: max by (mesh, node, instance) (meshwork_console_alerts{code="M012"}) > 0
        labels:
          severity: warning
        annotations:
          summary: "A member of {{ $labels.mesh }} was declared dead"
          description: "{{ $labels.node }} is gone without having left. `mesh status` and the console's events say who signed."

      - alert: MeshworkMeshShrank
        # Sites that are offline still count.
        expr: >-
          meshwork_mesh_live_nodes < 0.9 * (meshwork_mesh_live_nodes offset 1d)
          unless on (mesh, instance)
          meshwork_mesh_live_nodes + on (mesh, instance) sum by (mesh, instance) (meshwork_console_outages)
          >= on (mesh, instance) 0.9 * (meshwork_mesh_live_nodes offset 1d)
        for: 15m
        labels:
          severity: warning
        annotations:
          summary: "{{ $labels.mesh }} is smaller than yesterday"
          description: "{{ $value }} live nodes, below nine tenths of what it had a day ago."

      - alert: MeshworkMeshEmpty
        expr: meshwork_mesh_live_nodes == 0
        for: 5m
        labels:
          severity: critical
        annotations:
          summary: "{{ $labels.mesh }} has no live node left"
          description: "The console listed members of this mesh before and lists none now."

      - alert: MeshworkNodeWithoutPeers
        expr: >-
          (meshwork_node_active_peers == 0) and on (node, instance) (meshwork_node_report_age_seconds < 180)
          unless on (node, instance) meshwork_console_outages
        for: 5m
        labels:
          severity: warning
        annotations:
          summary: "{{ $labels.node }} has no peers"
          description: "Its own reports say that its active views are empty: its seeds are down, of another mesh, or cut off."

      - alert: MeshworkNodeCutOff
        expr: >-
          (meshwork_node_live == 0) and on (node, instance) (meshwork_node_report_age_seconds < 120)
          unless on (node, instance) meshwork_console_outages
        for: 5m
        labels:
          severity: warning
        annotations:
          summary: "{{ $labels.node }} runs and is in no directory"
          description: "It reports to the console over HTTP, and the mesh does not list it: its mesh traffic does not get through."

      - alert: MeshworkNodeRestarting
        expr: changes(meshwork_node_start_time_seconds[30m]) > 2
        labels:
          severity: warning
        annotations:
          summary: "{{ $labels.node }} starts again and again"
          description: "{{ printf \"%.0f\" $value }} starts within half an hour."

  - name: meshwork-load
    rules:
      - alert: MeshworkNodeOverCpuBudget
        expr: meshwork_node_cpu_used_cores > meshwork_node_cpu_budget_cores
        for: 10m
        labels:
          severity: warning
        annotations:
          summary: "{{ $labels.node }} uses more CPU than it was granted"
          description: "{{ printf \"%.2f\" $value }} cores for ten minutes."

      - alert: MeshworkNodeOverMemoryBudget
        expr: meshwork_node_memory_used_bytes > meshwork_node_memory_budget_bytes
        for: 10m
        labels:
          severity: warning
        annotations:
          summary: "{{ $labels.node }} uses more memory than it was granted"
          description: "{{ humanize1024 $value }}B for ten minutes."

      - alert: MeshworkConnectionStorm
        # Idle, a node opens no connections but the shuffle's.
        expr: >-
          sum by (mesh, instance) (rate(meshwork_mesh_connections_opened_total[10m]))
          / on (mesh, instance) clamp_min(meshwork_mesh_reporting_nodes, 1) > 0.5
        for: 10m
        labels:
          severity: warning
        annotations:
          summary: "The nodes of {{ $labels.mesh }} keep opening connections"
          description: "{{ printf \"%.2f\" $value }} a second and node for ten minutes; 0 is normal where nobody joins or leaves."

  - name: meshwork-page
    rules:
      - alert: MeshworkAlert
        # The alerts of the console's page that have no rule of their own in this file: the same conditions and limits.
        expr: meshwork_console_alerts{code=~"M005|M006|M008|M009|M01[3-9]|M0[2-9][0-9]"} > 0
        labels:
          severity: '{{ if eq $labels.severity "error" }}critical{{ else }}warning{{ end }}'
        annotations:
          summary: "{{ $labels.title }}: {{ or $labels.node $labels.mesh }}"
          description: "{{ $labels.code }} on the console's page, which says why and what to do. `mesh status` has the worst one."

      - alert: MeshworkProblem
        # MeshworkAlert calls a person for errors and conditions. This rule names each node and kind, also of other problems.
        expr: meshwork_node_problems > 0
        for: 5m
        labels:
          severity: info
          problem_severity: "{{ $labels.severity }}"
        annotations:
          summary: "{{ $labels.node }} has the problem {{ $labels.kind }}"
          description: "`mesh status` prints its message, and says what to do."

  - name: meshwork-telemetry
    rules:
      - alert: MeshworkTelemetryDropped
        expr: >-
          increase(meshwork_node_telemetry_dropped_spans_total[10m]) > 0
          unless on (node, instance) meshwork_console_outages
        for: 5m
        labels:
          severity: warning
        annotations:
          summary: "{{ $labels.node }} loses telemetry"
          description: "{{ printf \"%.0f\" $value }} spans within ten minutes: a collector is slow or gone, or the node makes more than its queue holds."

      - alert: MeshworkNodesNotReporting
        # The console's own node always reports, so a mesh uses telemetry only if another node reports too.
        expr: >-
          meshwork_mesh_live_nodes - meshwork_mesh_reporting_nodes > 0
          and on (mesh, instance) (meshwork_node_report_age_seconds{type!="console"} < 180)
        for: 15m
        labels:
          severity: info
        annotations:
          summary: "Some nodes of {{ $labels.mesh }} do not report to this console"
          description: "{{ $value }} live nodes: started elsewhere without this console as collector, frozen, or unable to reach it."

  - name: meshwork-console
    rules:
      - alert: MeshworkConsoleDown
        expr: up{job="meshwork"} == 0
        for: 2m
        labels:
          severity: critical
        annotations:
          summary: "The console at {{ $labels.instance }} does not answer"
          description: "No node is harmed by that. `mesh up` starts it again within 5 s on the same port; 401 means that the token file is of an earlier run."

      - alert: MeshworkConsoleLagging
        expr: >-
          rate(meshwork_console_event_loop_active_seconds_total[5m]) > 0.9
          or increase(meshwork_console_directory_missed_changes_total[5m]) > 0
          or increase(meshwork_console_intake_requests_total{result="refused"}[5m]) > 10
        for: 5m
        labels:
          severity: warning
        annotations:
          summary: "The console at {{ $labels.instance }} does not keep up"
          description: "Its event loop has no time left, it missed changes of the directory, or it refuses telemetry; what it shows is late."

      - alert: MeshworkTraceStoreEvicting
        # A bounded store evicts in steady traffic; it is worth a word when what it keeps is too short to look at.
        expr: >-
          meshwork_console_trace_store_spans
          / rate(meshwork_console_trace_store_evicted_spans_total[15m]) < 600
        for: 15m
        labels:
          severity: info
        annotations:
          summary: "The trace store keeps less than ten minutes"
          description: "At this rate a span stays {{ humanizeDuration $value }}. Sample less (OTEL_TRACES_SAMPLER_ARG) or send traces to a collector as well."

      - alert: MeshworkNodesLeftOut
        expr: meshwork_console_nodes_left_out > 0
        for: 15m
        labels:
          severity: info
        annotations:
          summary: "{{ $value }} nodes have no series of their own"
          description: "The mesh is larger than the console's cap on exported nodes; the series of whole meshes count all of them."
