title: A warning after a restart
about: A node logged a warning when it started, and somebody wants to rebuild it.
format: 4
steps:
  - show: metrics
    do: load 50
    expect: [all level within 60s, over 10 writes per second within 60s]
  - say: >-
      You will be paged: "A node was restarted overnight and logged a warning. Should we rebuild it?" Note the healthy
      state first.
  - hidden: true
    do: [kill follower, corrupt $dead]
  - show: $dead
    do: restart $dead
    expect: [damage found, all level within 60s]
  - expect: [no alarm within 60s, no election for 2s, fsync over 250ms on 0 nodes within 60s]
  - say: Compare the nodes, the links and the charts with their normal state.
    ask: What is the cause?
    options:
      - The node has a full disk
      - A record in its log was corrupt
      - A link is cut in one direction
      - The node has a slow disk
    answer: 2
    because: >-
      The node's recovery reports a damaged record, and it fetched the lost entries from the leader. A full disk would
      keep an alarm active, and a slow disk would show in the fsync time. With a cut link, the node could not have
      caught up.
  - show: metrics
    ask: What is the remedy?
    options:
      - Erase the node and add it again
      - Restore the cluster from a backup
      - None, the node has repaired itself
    answer: 3
    because: >-
      The node did not vote until it had the entries again, so no data was at risk. Watch the disk in case the damage
      repeats. An etcd member with a corrupt log does not start, and must be removed and added again.
  - do: load stop
    expect: [keys equal within 60s, nothing lost within 60s]
    happened: Without any repair, all nodes store the same keys, and no acknowledged write was lost.
