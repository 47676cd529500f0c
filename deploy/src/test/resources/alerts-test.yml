# Input for `promtool test rules`. One sample a minute.
rule_files:
  - ../../../monitoring/alerts.yml

tests:
  - name: a rolling restart triggers no alert
    interval: 1m
    input_series:
      - {series: 'up{job="roster", instance="a"}', values: 1 1 0 1 1 1 1 1}
      - {series: 'roster_ready{job="roster", node="a"}', values: 1 1 stale 0 1 1 1 1}
      - {series: 'roster_ready{job="roster", node="b"}', values: 1 1 1 1 stale 0 1 1}
      - {series: 'roster_members_up{job="roster", node="a"}', values: 3 3 stale 1 2 3 3 3}
      - {series: 'roster_members_up{job="roster", node="b"}', values: 3 3 2 3 stale 3 3 3}
      - {series: 'roster_members_up{job="roster", node="c"}', values: 3 3 2 3 2 3 3 3}
      - {series: 'roster_workers{job="roster", node="c", state="missing"}', values: 0 0 4 0 2 0 0 0}
      - {series: 'roster_workers{job="roster", node="c", state="idle"}', values: 9x7}
      - {series: 'roster_memory_store_copies{job="roster", node="c"}', values: 3 3 2 2 2 2 3 3}
      - {series: 'roster_store_up{job="roster", node="a"}', values: 1 1 stale 1 1 1 1 1}
      - {series: 'roster_store_working{job="roster", node="a"}', values: 1 1 stale 0 1 1 1 1}
    promql_expr_test:
      - expr: count_over_time(ALERTS{alertstate="firing"}[10m])
        eval_time: 7m
        exp_samples: []

  - name: a sick node is named once, however many nodes report it, until it is well
    interval: 1m
    input_series:
      - {series: 'roster_member_sick{job="roster", node="a", member="c", symptom="flapping"}', values: _ 1 1 stale}
      - {series: 'roster_member_sick{job="roster", node="b", member="c", symptom="flapping"}', values: _ 1 1 stale}
    alert_rule_test:
      - alertname: RosterNodeSick
        eval_time: 1m
        exp_alerts:
          - exp_labels: {job: roster, member: c, symptom: flapping, severity: warning}
            exp_annotations:
              summary: "c is sick: flapping"
              description: Check its network, processor and clock. roster doctor says whether it is set aside.
      - {alertname: RosterNodeSick, eval_time: 3m, exp_alerts: []}

  - name: a deleted pod, whose series just end, is reported with its copies until it is back
    interval: 1m
    input_series:
      - {series: 'roster_ready{job="roster", node="a"}', values: 1x70}
      - {series: 'roster_members_up{job="roster", node="a"}', values: 3x4 2x59 3x5}
      - {series: 'roster_members_up{job="roster", node="b"}', values: 3x4 2x59 3x5}
      - {series: 'roster_members_up{job="roster", node="c"}', values: 3x4 stale _x59 3x5}
      - {series: 'roster_memory_store_copies{job="roster", node="a"}', values: 3x4 2x59 3x5}
      - {series: 'roster_memory_store_copies{job="roster", node="b"}', values: _x57 NaN NaN NaN NaN stale}
    alert_rule_test:
      - alertname: RosterMembersMissing
        eval_time: 11m
        exp_alerts:
          - exp_labels: {job: roster, severity: warning}
            exp_annotations:
              summary: roster lacks 1 of its nodes
              description: Look for pods that are deleted or pending, and for stopped machines. roster members lists the rest.
    promql_expr_test:
      - expr: sum by (alertname, job) (ALERTS{alertstate="firing"})
        eval_time: 60m
        exp_samples:
          - {labels: '{alertname="RosterMembersMissing", job="roster"}', value: 1}
          - {labels: '{alertname="RosterCopiesMissing", job="roster"}', value: 1}
      - expr: ALERTS
        eval_time: 66m
        exp_samples: []

  - name: each cluster is compared with its own size, which a short surge does not raise
    interval: 1m
    input_series:
      - {series: 'roster_ready{job="roster-surge", node="a"}', values: 1x40}
      - {series: 'roster_members_up{job="roster-surge", node="a"}', values: 3x14 4x4 3x20}
      - {series: 'roster_members_up{job="roster-five", node="a"}', values: 3 4 5x17 4x20}
      - {series: 'roster_memory_store_copies{job="roster-five", node="a"}', values: 3x19 2 3x19}
      - {series: 'roster_members_up{job="roster-never-complete", node="a"}', values: 2x40}
      - {series: 'roster_members_up{job="roster-gone", node="a"}', values: 3x19 stale}
      - {series: 'roster_members_up{job="roster-stuck", node="a"}', values: 3x40}
      - {series: 'roster_memory_store_copies{job="roster-stuck", node="a"}', values: 2x40}
    promql_expr_test:
      - expr: sum by (alertname, job) (ALERTS{alertstate="firing"})
        eval_time: 40m
        exp_samples:
          - {labels: '{alertname="RosterMembersMissing", job="roster-five"}', value: 1}
          - {labels: '{alertname="RosterMembersMissing", job="roster-never-complete"}', value: 1}
          - {labels: '{alertname="RosterMembersMissing", job="roster-gone"}', value: 1}
          - {labels: '{alertname="RosterCopiesMissing", job="roster-stuck"}', value: 1}

  - name: a split is reported once for its cluster
    interval: 1m
    input_series:
      - {series: 'roster_ready{job="roster", node="a"}', values: 1x5}
      - {series: 'roster_members_up{job="roster", node="a"}', values: 3 2x4}
      - {series: 'roster_members_up{job="roster", node="b"}', values: 3 2x4}
      - {series: 'roster_members_up{job="roster", node="c"}', values: 3 1x4}
      - {series: 'roster_members_up{job="roster-other", node="a"}', values: 1x5}
      - {series: 'roster_workers{job="roster", node="c", state="unreachable"}', values: 0 7x4}
    promql_expr_test:
      - expr: sum by (alertname, job) (ALERTS{alertstate="firing"})
        eval_time: 4m
        exp_samples:
          - {labels: '{alertname="RosterClusterSplit", job="roster"}', value: 1}
          - {labels: '{alertname="RosterWorkerStateUnreachable", job="roster"}', value: 1}

  - name: a node that has lost the database is not also reported as cut off
    interval: 1m
    input_series:
      - {series: 'roster_ready{job="roster", node="a"}', values: 1x5}
      - {series: 'roster_store_up{job="roster", node="a"}', values: 1x5}
      - {series: 'roster_store_working{job="roster", node="a"}', values: 1x5}
      - {series: 'roster_store_up{job="roster", node="b"}', values: 1 0x4}
      - {series: 'roster_store_working{job="roster", node="b"}', values: 1 0x4}
      - {series: 'roster_store_up{job="roster", node="c"}', values: 1x5}
      - {series: 'roster_store_working{job="roster", node="c"}', values: 1 0x4}
    promql_expr_test:
      - expr: sum by (alertname, node) (ALERTS{alertstate="firing"})
        eval_time: 4m
        exp_samples:
          - {labels: '{alertname="RosterDatabaseUnreachable", node="b"}', value: 1}
          - {labels: '{alertname="RosterNodeNotWorking", node="c"}', value: 1}

  - name: a database that has gone back is reported at once
    interval: 1m
    input_series:
      - {series: 'roster_ready{job="roster", node="a"}', values: 1x2}
      - {series: 'roster_store_gone_back{job="roster", node="a"}', values: 0 1 1}
      - {series: 'roster_store_gone_back{job="roster-other", node="a"}', values: 0x2}
    promql_expr_test:
      - expr: sum by (alertname, job) (ALERTS{alertstate="firing"})
        eval_time: 1m
        exp_samples:
          - {labels: '{alertname="RosterDatabaseGoneBack", job="roster"}', value: 1}

  - name: an unsafe database is reported once for its cluster
    interval: 1m
    input_series:
      - {series: 'roster_ready{job="roster", node="a"}', values: 1x12}
      - {series: 'roster_store_warnings{job="roster", node="a"}', values: 1x12}
      - {series: 'roster_store_warnings{job="roster", node="b"}', values: 1x12}
      - {series: 'roster_store_warnings{job="roster-other", node="a"}', values: 0x12}
    promql_expr_test:
      - expr: sum by (alertname, job) (ALERTS{alertstate="firing"})
        eval_time: 11m
        exp_samples:
          - {labels: '{alertname="RosterDatabaseUnsafe", job="roster"}', value: 1}

  - name: the memory store warns from 80 % of its limit, and is critical when it is full
    interval: 1m
    input_series:
      - {series: 'roster_ready{job="roster", node="a"}', values: 1x20}
      - {series: 'roster_memory_store_fill_ratio{job="roster", node="a"}', values: 0.79x6 0.8x6 1x6}
      - {series: 'roster_memory_store_fill_ratio{job="roster", node="b"}', values: NaN 0.79x5 0.8x6 1x6}
    promql_expr_test:
      - expr: ALERTS
        eval_time: 6m
        exp_samples: []
      - expr: sum by (alertname, job) (ALERTS{alertstate="firing"})
        eval_time: 13m
        exp_samples:
          - {labels: '{alertname="RosterMemoryStoreFilling", job="roster"}', value: 1}
      - expr: sum by (alertname, job) (ALERTS{alertstate="firing", severity="critical"})
        eval_time: 16m
        exp_samples:
          - {labels: '{alertname="RosterMemoryStoreFull", job="roster"}', value: 1}

  - name: lost states and states that are set aside are reported until an operator has acted
    interval: 1m
    input_series:
      - {series: 'roster_ready{job="roster", node="a"}', values: 1x10}
      - {series: 'roster_memory_store_unreachable_ratio{job="roster", node="a"}', values: 0.02x7 0x2}
      - {series: 'roster_memory_store_lost_states{job="roster", node="a"}', values: 60x7 0x2}
      - {series: 'roster_kept_states{job="roster", node="a"}', values: 57x7 0x2}
      - {series: 'roster_kept_states{job="roster", node="b"}', values: 57x7 0x2}
    promql_expr_test:
      - expr: sum by (alertname, job) (ALERTS{alertstate="firing"})
        eval_time: 6m
        exp_samples:
          - {labels: '{alertname="RosterStatesWithoutCopy", job="roster"}', value: 1}
          - {labels: '{alertname="RosterStatesLost", job="roster"}', value: 1}
          - {labels: '{alertname="RosterStatesSetAside", job="roster"}', value: 1}
      - expr: ALERTS
        eval_time: 9m
        exp_samples: []

  - name: a zombie is reported unless it ends within a minute
    interval: 1m
    input_series:
      - {series: 'roster_ready{job="roster", node="a"}', values: 1x10}
      - {series: 'roster_zombies{job="roster", node="a", kind="process"}', values: 0 1 0x8}
      - {series: 'roster_zombies{job="roster", node="a", kind="leader"}', values: 0x2 1x3 0x3}
    promql_expr_test:
      - expr: ALERTS{alertstate="firing"}
        eval_time: 2m
        exp_samples: []
      - expr: sum by (alertname, kind) (ALERTS{alertstate="firing"})
        eval_time: 5m
        exp_samples:
          - {labels: '{alertname="RosterZombies", kind="leader"}', value: 1}
      - expr: ALERTS
        eval_time: 9m
        exp_samples: []

  - name: dead letters are reported once for the cluster until an operator has acted
    interval: 1m
    input_series:
      - {series: 'roster_ready{job="roster", node="a"}', values: 1x10}
      - {series: 'roster_dead_letter_workers{job="roster", node="a"}', values: 3x7 0x2}
      - {series: 'roster_dead_letter_workers{job="roster", node="b"}', values: 3x7 0x2}
    promql_expr_test:
      - expr: ALERTS{alertstate="firing"}
        eval_time: 4m
        exp_samples: []
      - expr: sum by (alertname, job) (ALERTS{alertstate="firing"})
        eval_time: 6m
        exp_samples:
          - {labels: '{alertname="RosterDeadLetters", job="roster"}', value: 1}
      - expr: ALERTS
        eval_time: 9m
        exp_samples: []

  - name: slow calls are reported by worker type
    interval: 1m
    input_series:
      - {series: 'roster_ready{job="roster", node="a"}', values: 1x20}
      - {series: 'roster_worker_call_duration_seconds_bucket{job="roster", type="cart", le="1"}', values: 0+90x20}
      - {series: 'roster_worker_call_duration_seconds_bucket{job="roster", type="cart", le="5"}', values: 0+100x20}
      - {series: 'roster_worker_call_duration_seconds_bucket{job="roster", type="cart", le="+Inf"}', values: 0+100x20}
      - {series: 'roster_worker_call_duration_seconds_bucket{job="roster", type="stock", le="1"}', values: 0+100x20}
      - {series: 'roster_worker_call_duration_seconds_bucket{job="roster", type="stock", le="+Inf"}', values: 0+100x20}
    promql_expr_test:
      - expr: sum by (alertname, type) (ALERTS{alertstate="firing"})
        eval_time: 15m
        exp_samples:
          - {labels: '{alertname="RosterCallsSlow", type="cart"}', value: 1}

  - name: a split reports the side without the quorum, and that the other has no voter to spare
    interval: 1m
    input_series:
      - {series: 'roster_ready{job="roster", node="a"}', values: 1x12}
      - {series: 'roster_quorum_held{job="roster", node="a"}', values: 1x12}
      - {series: 'roster_quorum_voters{job="roster", node="a"}', values: 3x12}
      - {series: 'roster_quorum_voters_reachable{job="roster", node="a"}', values: 3 2x8 3x2}
      - {series: 'roster_quorum_held{job="roster", node="c"}', values: 1 0x8 1x2}
      - {series: 'roster_majority_held{job="roster", node="d"}', values: 1 0x8 1x2}
      - {series: 'roster_quorum_voters{job="roster", node="c"}', values: 3x12}
      - {series: 'roster_quorum_voters_reachable{job="roster", node="c"}', values: 3 1x8 3x2}
    promql_expr_test:
      - expr: sum by (alertname, node) (ALERTS{alertstate="firing"})
        eval_time: 8m
        exp_samples:
          - {labels: '{alertname="RosterNoQuorum", node="c"}', value: 1}
          - {labels: '{alertname="RosterNoMajority", node="d"}', value: 1}
          - {labels: '{alertname="RosterQuorumAtRisk"}', value: 1}
      - expr: ALERTS
        eval_time: 11m
        exp_samples: []

  - name: voters without a leader and a failed disk are reported, but a change of the leader is not
    interval: 1m
    input_series:
      - {series: 'roster_ready{job="roster", node="a"}', values: 1x12}
      - {series: 'roster_quorum_leader{job="roster", node="a", voter="a"}', values: 1 0x11}
      - {series: 'roster_quorum_leader{job="roster", node="a", voter="b"}', values: 0 0 1 1 0x8}
      - {series: 'roster_quorum_voter_trouble{job="roster", node="a", voter="b"}', values: 0x3 1x8}
    promql_expr_test:
      - expr: ALERTS
        eval_time: 3m
        exp_samples: []
      - expr: sum by (alertname, voter) (ALERTS{alertstate="firing"})
        eval_time: 11m
        exp_samples:
          - {labels: '{alertname="RosterNoLeader"}', value: 1}
          - {labels: '{alertname="RosterVoterTrouble", voter="b"}', value: 1}

  - name: a voter that has diverged is named, but not one that only awaited the majority's digest
    interval: 1m
    input_series:
      - {series: 'roster_ready{job="roster", node="a"}', values: 1x5}
      - {series: 'roster_quorum_voter_diverged{job="roster", node="a", voter="a"}', values: 0 1 0x3}
      - {series: 'roster_quorum_voter_diverged{job="roster", node="a", voter="b"}', values: 0 1x4}
    promql_expr_test:
      - expr: ALERTS{alertstate="firing"}
        eval_time: 1m
        exp_samples: []
      - expr: sum by (alertname, voter) (ALERTS{alertstate="firing"})
        eval_time: 2m
        exp_samples:
          - {labels: '{alertname="RosterVoterDiverged", voter="b"}', value: 1}

  - name: a lasting backlog and a single drop are reported, but a burst is not
    interval: 1m
    input_series:
      - {series: 'roster_budget_limit_bytes{job="roster", node="a"}', values: 100x8}
      - {series: 'roster_budget_limit_bytes{job="roster", node="b"}', values: 100x8}
      - {series: 'roster_budget_used_bytes{job="roster", node="a"}', values: 70x8}
      - {series: 'roster_budget_used_bytes{job="roster", node="b"}', values: 0x5 70 70 70}
      - {series: 'roster_budget_dropped_total{job="roster", node="a"}', values: 0x5 1 1 1}
    promql_expr_test:
      - expr: count by (alertname, node) (ALERTS{alertstate="firing", node!=""})
        eval_time: 8m
        exp_samples:
          - {labels: '{alertname="RosterBudgetShort", node="a"}', value: 1}
          - {labels: '{alertname="RosterMessagesDropped", node="a"}', value: 1}
