# promtool test rules alerts.test.yml
rule_files:
  - alerts.yml

evaluation_interval: 1m

tests:
  - name: a death is told until the console's alert ends
    interval: 1m
    input_series:
      - series: 'meshwork_console_alerts{code="M012",title="Node died",severity="error",node="mesh1.broker.aaaaaa",mesh="mesh1"}'
        values: "_x10 1x10 stale"
    alert_rule_test:
      - eval_time: 9m
        alertname: MeshworkMemberDead
      - eval_time: 12m
        alertname: MeshworkMemberDead
        exp_alerts:
          - exp_labels: { severity: warning, mesh: mesh1, node: mesh1.broker.aaaaaa }
            exp_annotations:
              summary: A member of mesh1 was declared dead
              description: "mesh1.broker.aaaaaa is gone without having left. `mesh status` and the console's events say who signed."
      - eval_time: 30m
        alertname: MeshworkMemberDead

  - name: a shop that is offline raises no alert
    interval: 1m
    input_series:
      - series: 'meshwork_console_outages{node="shop.hub.aaaaaa",mesh="shop"}'
        values: "_x1440 1x60"
      - series: 'meshwork_mesh_changes_total{mesh="shop",change="dead"}'
        values: "0x1460 1x40"
      - series: 'meshwork_mesh_live_nodes{mesh="shop"}'
        values: "4x1440 3x60"
      - series: 'meshwork_node_live{node="shop.hub.aaaaaa",mesh="shop",type="hub"}'
        values: "1x1440 0x60"
      - series: 'meshwork_node_active_peers{node="shop.hub.aaaaaa",mesh="shop",type="hub"}'
        values: "3x1440 0x60"
      - series: 'meshwork_node_report_age_seconds{node="shop.hub.aaaaaa",mesh="shop",type="hub"}'
        values: "30x1500"
      - series: 'meshwork_node_telemetry_dropped_spans_total{node="shop.hub.aaaaaa",mesh="shop",type="hub"}'
        values: "0x1440 1+1x60"
    alert_rule_test:
      - { eval_time: 24h25m, alertname: MeshworkMemberDead }
      - { eval_time: 24h25m, alertname: MeshworkMeshShrank }
      - { eval_time: 24h25m, alertname: MeshworkNodeCutOff }
      - { eval_time: 24h25m, alertname: MeshworkNodeWithoutPeers }
      - { eval_time: 24h25m, alertname: MeshworkTelemetryDropped }

  - name: a mesh smaller than yesterday, after a quarter of an hour; the other is as large as it was
    interval: 5m
    input_series:
      - series: 'meshwork_mesh_live_nodes{mesh="mesh1"}'
        values: "18x287 15x24"
      - series: 'meshwork_mesh_live_nodes{mesh="mesh2"}'
        values: "10x312"
    alert_rule_test:
      - eval_time: 24h10m
        alertname: MeshworkMeshShrank
      - eval_time: 24h45m
        alertname: MeshworkMeshShrank
        exp_alerts:
          - exp_labels: { severity: warning, mesh: mesh1 }
            exp_annotations:
              summary: mesh1 is smaller than yesterday
              description: "15 live nodes, below nine tenths of what it had a day ago."

  - name: a mesh without nodes
    interval: 1m
    input_series:
      - series: 'meshwork_mesh_live_nodes{mesh="mesh2"}'
        values: "3x5 0x20"
    alert_rule_test:
      - eval_time: 10m
        alertname: MeshworkMeshEmpty
      - eval_time: 15m
        alertname: MeshworkMeshEmpty
        exp_alerts:
          - exp_labels: { severity: critical, mesh: mesh2 }
            exp_annotations:
              summary: mesh2 has no live node left
              description: The console listed members of this mesh before and lists none now.

  - name: no peers counts only where the node itself says so now
    interval: 1m
    input_series:
      - series: 'meshwork_node_active_peers{node="mesh1.broker.aaaaaa",mesh="mesh1",type="broker"}'
        values: "0x20"
      - series: 'meshwork_node_report_age_seconds{node="mesh1.broker.aaaaaa",mesh="mesh1",type="broker"}'
        values: "30x20"
      - series: 'meshwork_node_active_peers{node="mesh1.broker.bbbbbb",mesh="mesh1",type="broker"}'
        values: "0x20"
      - series: 'meshwork_node_report_age_seconds{node="mesh1.broker.bbbbbb",mesh="mesh1",type="broker"}'
        values: "0+60x20"
      - series: 'meshwork_node_active_peers{node="mesh1.broker.cccccc",mesh="mesh1",type="broker"}'
        values: "0x20"
    alert_rule_test:
      - eval_time: 4m
        alertname: MeshworkNodeWithoutPeers
      - eval_time: 10m
        alertname: MeshworkNodeWithoutPeers
        exp_alerts:
          - exp_labels: { severity: warning, node: mesh1.broker.aaaaaa, mesh: mesh1, type: broker }
            exp_annotations:
              summary: mesh1.broker.aaaaaa has no peers
              description: "Its own reports say that its active views are empty: its seeds are down, of another mesh, or cut off."

  - name: a node that reports and is in no directory; one that ended stops reporting
    interval: 1m
    input_series:
      - series: 'meshwork_node_live{node="mesh1.broker.aaaaaa",mesh="mesh1",type="broker"}'
        values: "1x3 0x20"
      - series: 'meshwork_node_report_age_seconds{node="mesh1.broker.aaaaaa",mesh="mesh1",type="broker"}'
        values: "30x23"
      - series: 'meshwork_node_live{node="mesh1.broker.bbbbbb",mesh="mesh1",type="broker"}'
        values: "1x3 0x20"
      - series: 'meshwork_node_report_age_seconds{node="mesh1.broker.bbbbbb",mesh="mesh1",type="broker"}'
        values: "0x3 0+60x20"
    alert_rule_test:
      - eval_time: 12m
        alertname: MeshworkNodeCutOff
        exp_alerts:
          - exp_labels: { severity: warning, node: mesh1.broker.aaaaaa, mesh: mesh1, type: broker }
            exp_annotations:
              summary: mesh1.broker.aaaaaa runs and is in no directory
              description: "It reports to the console over HTTP, and the mesh does not list it: its mesh traffic does not get through."

  - name: over budget for ten minutes, and not for a peak
    interval: 1m
    input_series:
      - series: 'meshwork_node_cpu_used_cores{node="mesh1.compute.aaaaaa",mesh="mesh1",type="compute"}'
        values: "0.5 2.5x20"
      - series: 'meshwork_node_cpu_budget_cores{node="mesh1.compute.aaaaaa",mesh="mesh1",type="compute"}'
        values: "2x21"
      - series: 'meshwork_node_cpu_used_cores{node="mesh1.compute.bbbbbb",mesh="mesh1",type="compute"}'
        values: "0.5 2.5x5 0.5x15"
      - series: 'meshwork_node_cpu_budget_cores{node="mesh1.compute.bbbbbb",mesh="mesh1",type="compute"}'
        values: "2x21"
      - series: 'meshwork_node_memory_used_bytes{node="mesh1.compute.aaaaaa",mesh="mesh1",type="compute"}'
        values: "2147483648x21"
      - series: 'meshwork_node_memory_budget_bytes{node="mesh1.compute.aaaaaa",mesh="mesh1",type="compute"}'
        values: "1073741824x21"
    alert_rule_test:
      - eval_time: 8m
        alertname: MeshworkNodeOverCpuBudget
      - eval_time: 15m
        alertname: MeshworkNodeOverCpuBudget
        exp_alerts:
          - exp_labels: { severity: warning, node: mesh1.compute.aaaaaa, mesh: mesh1, type: compute }
            exp_annotations:
              summary: mesh1.compute.aaaaaa uses more CPU than it was granted
              description: "2.50 cores for ten minutes."
      - eval_time: 15m
        alertname: MeshworkNodeOverMemoryBudget
        exp_alerts:
          - exp_labels: { severity: warning, node: mesh1.compute.aaaaaa, mesh: mesh1, type: compute }
            exp_annotations:
              summary: mesh1.compute.aaaaaa uses more memory than it was granted
              description: "2GiB for ten minutes."

  - name: a connection storm is told by node, and a calm mesh is not
    interval: 1m
    input_series:
      - series: 'meshwork_mesh_connections_opened_total{mesh="mesh1",direction="inbound"}'
        values: "0+600x40"
      - series: 'meshwork_mesh_connections_opened_total{mesh="mesh1",direction="outbound"}'
        values: "0+600x40"
      - series: 'meshwork_mesh_reporting_nodes{mesh="mesh1"}'
        values: "10x40"
      - series: 'meshwork_mesh_connections_opened_total{mesh="mesh2",direction="inbound"}'
        values: "0+10x40"
      - series: 'meshwork_mesh_reporting_nodes{mesh="mesh2"}'
        values: "10x40"
    alert_rule_test:
      - eval_time: 30m
        alertname: MeshworkConnectionStorm
        exp_alerts:
          - exp_labels: { severity: warning, mesh: mesh1 }
            exp_annotations:
              summary: The nodes of mesh1 keep opening connections
              description: "2.00 a second and node for ten minutes; 0 is normal where nobody joins or leaves."

  - name: telemetry dropped, a console that lags, a store that keeps too little
    interval: 1m
    input_series:
      - series: 'meshwork_node_telemetry_dropped_spans_total{node="mesh1.broker.aaaaaa",mesh="mesh1",type="broker"}'
        values: "0+10x40"
      - series: 'meshwork_node_telemetry_dropped_spans_total{node="mesh1.broker.bbbbbb",mesh="mesh1",type="broker"}'
        values: "7x40"
      - series: 'meshwork_console_event_loop_active_seconds_total{instance="a"}'
        values: "0+57x40"
      - series: 'meshwork_console_event_loop_active_seconds_total{instance="b"}'
        values: "0+6x40"
      - series: 'meshwork_console_trace_store_spans{instance="a"}'
        values: "50000x40"
      - series: 'meshwork_console_trace_store_evicted_spans_total{instance="a"}'
        values: "0+12000x40"
      - series: 'meshwork_console_trace_store_spans{instance="b"}'
        values: "50000x40"
      - series: 'meshwork_console_trace_store_evicted_spans_total{instance="b"}'
        values: "0+600x40"
    alert_rule_test:
      - eval_time: 20m
        alertname: MeshworkTelemetryDropped
        exp_alerts:
          - exp_labels: { severity: warning, node: mesh1.broker.aaaaaa, mesh: mesh1, type: broker }
            exp_annotations:
              summary: mesh1.broker.aaaaaa loses telemetry
              description: "100 spans within ten minutes: a collector is slow or gone, or the node makes more than its queue holds."
      - eval_time: 20m
        alertname: MeshworkConsoleLagging
        exp_alerts:
          - exp_labels: { severity: warning, instance: a }
            exp_annotations:
              summary: The console at a does not keep up
              description: "Its event loop has no time left, it missed changes of the directory, or it refuses telemetry; what it shows is late."
      - eval_time: 35m
        alertname: MeshworkTraceStoreEvicting
        exp_alerts:
          - exp_labels: { severity: info, instance: a }
            exp_annotations:
              summary: The trace store keeps less than ten minutes
              description: "At this rate a span stays 4m 10s. Sample less (OTEL_TRACES_SAMPLER_ARG) or send traces to a collector as well."

  - name: restarts, a console that does not answer, nodes that do not report
    interval: 1m
    input_series:
      - series: 'meshwork_node_start_time_seconds{node="mesh1.broker.aaaaaa",mesh="mesh1",type="broker"}'
        values: "100x4 200x4 300x4 400x20"
      - series: 'up{job="meshwork",instance="127.0.0.1:19090"}'
        values: "1x5 0x30"
      - series: 'meshwork_mesh_live_nodes{mesh="mesh1"}'
        values: "10x35"
      - series: 'meshwork_mesh_reporting_nodes{mesh="mesh1"}'
        values: "8x35"
      - series: 'meshwork_node_report_age_seconds{node="mesh1.broker.aaaaaa",mesh="mesh1",type="broker"}'
        values: "30x35"
      # A mesh without telemetry, in which only the console's own node reports.
      - series: 'meshwork_mesh_live_nodes{mesh="shop"}'
        values: "3x35"
      - series: 'meshwork_mesh_reporting_nodes{mesh="shop"}'
        values: "1x35"
      - series: 'meshwork_node_report_age_seconds{node="shop.console.bbbbbb",mesh="shop",type="console"}'
        values: "30x35"
      - series: "meshwork_console_nodes_left_out"
        values: "3x35"
    alert_rule_test:
      - eval_time: 20m
        alertname: MeshworkNodeRestarting
        exp_alerts:
          - exp_labels: { severity: warning, node: mesh1.broker.aaaaaa, mesh: mesh1, type: broker }
            exp_annotations:
              summary: mesh1.broker.aaaaaa starts again and again
              description: "3 starts within half an hour."
      - eval_time: 10m
        alertname: MeshworkConsoleDown
        exp_alerts:
          - exp_labels: { severity: critical, job: meshwork, instance: "127.0.0.1:19090" }
            exp_annotations:
              summary: The console at 127.0.0.1:19090 does not answer
              description: "No node is harmed by that. `mesh up` starts it again within 5 s on the same port; 401 means that the token file is of an earlier run."
      - eval_time: 20m
        alertname: MeshworkNodesNotReporting
        exp_alerts:
          - exp_labels: { severity: info, mesh: mesh1 }
            exp_annotations:
              summary: Some nodes of mesh1 do not report to this console
              description: "2 live nodes: started elsewhere without this console as collector, frozen, or unable to reach it."
      - eval_time: 20m
        alertname: MeshworkNodesLeftOut
        exp_alerts:
          - exp_labels: { severity: info }
            exp_annotations:
              summary: 3 nodes have no series of their own
              description: "The mesh is larger than the console's cap on exported nodes; the series of whole meshes count all of them."

  - name: alerts of the page, without those that have a rule here
    interval: 1m
    input_series:
      - series: 'meshwork_console_alerts{code="M013",title="Calls fail",severity="error",node="",mesh="mesh1"}'
        values: "1x5 _x10"
      - series: 'meshwork_console_alerts{code="M017",title="Disk nearly full",severity="warn",node="mesh1.broker.a1",mesh=""}'
        values: "1x5 _x10"
      - series: 'meshwork_console_alerts{code="M012",title="Node died",severity="error",node="mesh1.broker.a1",mesh="mesh1"}'
        values: "1x5 _x10"
    alert_rule_test:
      - eval_time: 3m
        alertname: MeshworkAlert
        exp_alerts:
          - exp_labels: { severity: critical, code: M013, title: Calls fail, mesh: mesh1 }
            exp_annotations:
              summary: "Calls fail: mesh1"
              description: "M013 on the console's page, which says why and what to do. `mesh status` has the worst one."
          - exp_labels: { severity: warning, code: M017, title: Disk nearly full, node: mesh1.broker.a1 }
            exp_annotations:
              summary: "Disk nearly full: mesh1.broker.a1"
              description: "M017 on the console's page, which says why and what to do. `mesh status` has the worst one."
      - eval_time: 14m
        alertname: MeshworkAlert

  - name: an open problem of a node
    interval: 1m
    input_series:
      - series: 'meshwork_node_problems{node="shop.office.a1",kind="disk-full",severity="error"}'
        values: "1x7 stale"
    alert_rule_test:
      - eval_time: 6m
        alertname: MeshworkProblem
        exp_alerts:
          - exp_labels: { severity: info, problem_severity: error, node: shop.office.a1, kind: disk-full }
            exp_annotations:
              summary: shop.office.a1 has the problem disk-full
              description: "`mesh status` prints its message, and says what to do."
      - eval_time: 9m
        alertname: MeshworkProblem
