# Prometheus alert rules for Roster. docs/operations/troubleshooting.md lists causes and remedies.
# A rolling restart triggers none of them.
groups:
  - name: roster
    rules:
      # The most nodes that a cluster has had for ten minutes during the last day, and at least three.
      # If you know the number, replace this expression: see docs/operations/commands-and-metrics.md.
      - record: roster:members:expected
        expr: clamp_min(max_over_time(min_over_time(max by (job) (roster_members_up)[10m:1m])[1d:1m]), 3)

      # A deleted or pending pod is no scrape target, so RosterNodeDown does not report it.
      - alert: RosterMembersMissing
        expr: |
          max by (job) (roster:members:expected)
            - (max by (job) (roster_members_up) or 0 * max by (job) (roster:members:expected)) > 0
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.job }} lacks {{ $value }} of its nodes"
          description: "Look for pods that are deleted or pending, and for stopped machines. roster members lists the rest."

      # The nodes have already waited and voted, so this needs no delay.
      - alert: RosterNodeSick
        expr: max by (job, member, symptom) (roster_member_sick) > 0
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.member }} is sick: {{ $labels.symptom }}"
          description: "Check its network, processor and clock. roster doctor says whether it is set aside."

      - alert: RosterNodeDown
        expr: up{job=~"roster.*"} == 0
        for: 2m
        labels: {severity: warning}
        annotations:
          summary: "Prometheus cannot scrape {{ $labels.instance }}"
          description: "Check that the node runs, and the scheme and token of the scrape job."

      - alert: RosterNoNodes
        expr: absent(roster_ready)
        for: 2m
        labels: {severity: critical}
        annotations:
          summary: "No Roster node reports metrics"
          description: "Check that the nodes run, and the targets of the scrape job."

      - alert: RosterNodeNotReady
        expr: roster_ready == 0
        for: 2m
        labels: {severity: warning}
        annotations:
          summary: "Node {{ $labels.node }} is not ready"
          description: "GET /health/ready on the node lists the failed checks."

      - alert: RosterClusterSplit
        expr: min by (job) (roster_members_up) < count by (job) (roster_members_up)
        for: 1m
        labels: {severity: critical}
        annotations:
          summary: "The nodes of {{ $labels.job }} do not all see each other"
          description: "Without a database, both sides may run the same workers. Compare roster members on each node."

      - alert: RosterNoQuorum
        expr: roster_quorum_held == 0
        for: 1m
        labels: {severity: critical}
        annotations:
          summary: "Node {{ $labels.node }} has no quorum"
          description: "It refuses names and locks. roster doctor lists the voters that it misses."

      - alert: RosterNoMajority
        expr: roster_majority_held == 0
        for: 1m
        labels: {severity: critical}
        annotations:
          summary: "Node {{ $labels.node }} has no majority"
          description: "It refuses locks. roster doctor names the nodes that it misses, and the remedy."

      - alert: RosterNoLeader
        expr: max by (job) (roster_quorum_leader) == 0
        for: 1m
        labels: {severity: critical}
        annotations:
          summary: "The voters of {{ $labels.job }} have no leader"
          description: "Grants and renewals fail. roster doctor says for whom the voters wait."

      - alert: RosterVoterTrouble
        expr: max by (job, voter) (roster_quorum_voter_trouble) == 1
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "Voter {{ $labels.voter }} has a fault of its disk or its log"
          description: "Repair it before you stop another voter. roster doctor names the fault."

      # Until a majority has reported its digest, the healthy voters can seem to differ too.
      - alert: RosterVoterDiverged
        expr: max by (job, voter) (roster_quorum_voter_diverged) == 1
        for: 1m
        labels: {severity: critical}
        annotations:
          summary: "The state of voter {{ $labels.voter }} differs from that of other voters"
          description: "It may have given wrong replies. Keep all logs. roster doctor gives the remedy."

      - alert: RosterQuorumAtRisk
        expr: |
          max by (job) (
            roster_quorum_held == 1
              and roster_quorum_voters_reachable < roster_quorum_voters
              and 2 * (roster_quorum_voters_reachable - 1) <= roster_quorum_voters)
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "The loss of one more voter ends the quorum of {{ $labels.job }}"
          description: "Start the missing voters before you stop another. roster doctor lists them."

      - alert: RosterLinkRelayed
        expr: roster_links{state="relayed"} > 0
        for: 10m
        labels: {severity: warning}
        annotations:
          summary: "Node {{ $labels.node }} reaches another node only through a relay"
          description: "roster nodes shows the link. Check the link port between the two."

      - alert: RosterStoreDisagrees
        expr: roster_views_disagree_seconds > 60
        for: 1m
        labels: {severity: warning}
        annotations:
          summary: "Gossip and Hazelcast list different members on {{ $labels.node }}"
          description: "Check the Hazelcast port between the nodes."

      - alert: RosterDatabaseUnreachable
        expr: roster_store_up == 0
        for: 1m
        labels: {severity: critical}
        annotations:
          summary: "Node {{ $labels.node }} cannot reach its database"
          description: "roster doctor gives the reason. If no node reaches the database, calls to workers fail."

      - alert: RosterNodeNotWorking
        expr: roster_store_working == 0 and roster_store_up == 1
        for: 2m
        labels: {severity: warning}
        annotations:
          summary: "Node {{ $labels.node }} is not on the working side"
          description: "It runs no workers. Check the network between it and the other nodes."

      - alert: RosterDatabaseGoneBack
        expr: max by (job) (roster_store_gone_back) > 0
        labels: {severity: critical}
        annotations:
          summary: "The database of {{ $labels.job }} has gone back and lost writes"
          description: "It was restored, or a lagging standby was promoted. All workers have reloaded. Check what callers were told before that."

      - alert: RosterDatabaseUnsafe
        expr: max by (job) (roster_store_warnings) > 0
        for: 10m
        labels: {severity: warning}
        annotations:
          summary: "The database of {{ $labels.job }} may lose acknowledged writes"
          description: "roster doctor names the setting."

      - alert: RosterMemoryStoreFilling
        expr: max by (job) (roster_memory_store_fill_ratio) >= 0.8
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "The memory store of {{ $labels.job }} uses {{ $value | humanizePercentage }} of its limit"
          description: "At the limit it refuses new ids and growth. Delete workers, or add heap or nodes."

      - alert: RosterMemoryStoreFull
        expr: max by (job) (roster_memory_store_fill_ratio) >= 1
        for: 1m
        labels: {severity: critical}
        annotations:
          summary: "The memory store of {{ $labels.job }} refuses new ids and growth"
          description: "Delete workers, or add heap or nodes."

      - alert: RosterCopiesMissing
        expr: min by (job) (roster_memory_store_copies) < clamp_max(max by (job) (roster:members:expected), 3)
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "Some states of {{ $labels.job }} are on only {{ $value }} of its nodes"
          description: "Further failures can lose them. Start the missing nodes, and stop no other. If all run, check the Hazelcast port."

      - alert: RosterStatesWithoutCopy
        expr: max by (job) (roster_memory_store_unreachable_ratio) > 0
        for: 1m
        labels: {severity: critical}
        annotations:
          summary: "{{ $value | humanizePercentage }} of the ids of {{ $labels.job }} have no reachable copy"
          description: "Heal the split if there is one. Otherwise roster workers accept-loss lets them start empty."

      - alert: RosterStatesLost
        expr: max by (job) (roster_memory_store_lost_states) > 0
        labels: {severity: critical}
        annotations:
          summary: "{{ $value }} states of {{ $labels.job }} are missing from the memory store since a restart"
          description: "If other nodes still run, restore the connection. Otherwise import a backup if there is one, and run roster workers accept-loss."

      - alert: RosterStatesSetAside
        expr: max by (job) (roster_kept_states) > 0
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "{{ $value }} states of {{ $labels.job }} could not be merged"
          description: "They hold writes that their workers lack. Read or discard them with roster conflicts."

      - alert: RosterDeadLetters
        expr: max by (job) (roster_dead_letter_workers) > 0
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "{{ $value }} workers of {{ $labels.job }} have dead letters"
          description: "Reliable sends or timers have failed too often. Retry or discard them with roster dead-letters."

      - alert: RosterZombies
        expr: roster_zombies > 0
        for: 1m
        labels: {severity: warning}
        annotations:
          summary: "Code on {{ $labels.node }} has outlived its name, lock or term ({{ $labels.kind }})"
          description: "It can act beside its successor. roster ps on that node shows the stack."

      - alert: RosterNodePauses
        expr: rate(roster_gossip_paused_seconds_total[5m]) > 0.01
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "Node {{ $labels.node }} is paused for more than 1% of the time"
          description: "Check garbage collection, the CPU limit and the load of the machine."

      - alert: RosterWorkersMissing
        expr: max by (job) (roster_workers{state="missing"}) > 0
        for: 2m
        labels: {severity: critical}
        annotations:
          summary: "{{ $value }} workers of {{ $labels.job }} run nowhere"
          description: "roster workers shows the reason for each."

      - alert: RosterWorkerStateUnreachable
        expr: max by (job) (roster_workers{state="unreachable"}) > 0
        for: 1m
        labels: {severity: critical}
        annotations:
          summary: "{{ $value }} workers of {{ $labels.job }} cannot reach their state"
          description: "The network is split, or all nodes with a copy have failed."

      - alert: RosterWorkersCrashing
        expr: rate(roster_worker_restarts_total[5m]) > 0.02
        for: 10m
        labels: {severity: warning}
        annotations:
          summary: "Workers on {{ $labels.node }} keep restarting"
          description: "The log of the node has the exception."

      - alert: RosterCallsSlow
        expr: histogram_quantile(0.99, sum by (job, type, le) (rate(roster_worker_call_duration_seconds_bucket[5m]))) > 1
        for: 10m
        labels: {severity: warning}
        annotations:
          summary: "More than 1% of the calls to {{ $labels.type }} take longer than a second"
          description: "The handler is slow, or storing the state is. The time in the mailbox is not included."

      - alert: RosterMailboxLong
        expr: roster_mailbox_messages_max > 10000
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "A mailbox on {{ $labels.node }} holds {{ $value }} messages"
          description: "roster ps shows the process. By default, a mailbox refuses messages above 100,000."

      - alert: RosterMessagesRefused
        expr: rate(roster_messages_refused_total[2m]) > 0
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "Full mailboxes on {{ $labels.node }} refuse messages"
          description: "Callers get Overloaded. roster ps shows the process."

      - alert: RosterMessagesDropped
        expr: increase(roster_budget_dropped_total[5m]) > 0
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.node }} is overloaded and drops casts or publications"
          description: "Their senders are not told. roster doctor shows the largest backlogs."

      - alert: RosterBudgetShort
        expr: roster_budget_used_bytes / roster_budget_limit_bytes > 0.6
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "Waiting messages fill the budget of {{ $labels.node }}"
          description: "The largest backlog is refused from 70%. roster doctor shows it."

      - alert: RosterCallsExpiring
        expr: rate(roster_calls_expired_total[2m]) > 0
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "Calls on {{ $labels.node }} time out before they are handled"
          description: "A worker is too slow for its callers. roster ps shows the mailboxes."
