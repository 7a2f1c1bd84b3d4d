title: A replica trails the others
about: One node is always a little behind, although writes are as fast as ever.
format: 4
steps:
  - show: metrics
    do: load 50
    expect: [all level within 60s, over 10 writes per second within 60s]
  - say: >-
      You will be paged: "The lag alert for one node has been firing all morning. Writes seem fine." Note the healthy
      state first.
  - hidden: true
    do: fault follower sync-delay 400
    expect:
      - fsync over 250ms on 1 node within 60s
      - lag over 200ms on 1 node within 60s
      - write latency under 200ms within 60s
  - expect: [no election for 3s, no alarm, drops in 0 directions]
  - say: Compare the nodes, the links and the charts with their normal state.
    ask: What is the cause?
    options:
      - A link loses some messages
      - One follower has a slow disk
      - Most nodes have slow disks
      - One follower has a full disk
    answer: 2
    because: >-
      One follower needs 400 ms for an fsync, and only that node lags. Slow disks on a majority would show on two cards
      and slow down the writes. A full disk would raise an alarm, and a lossy link would show dropped messages.
  - ask: What is the remedy?
    options:
      - Restart the lagging node
      - Replace the disk of that node
      - Raise the election timeout
    answer: 2
    because: >-
      The delay is in the disk, so it outlasts a restart, and no election timer has fired. An etcd follower on a slow
      disk also answers heartbeats late. Its metric is etcd_disk_wal_fsync_duration_seconds.
  - show: fsync
    do: restart follower
    expect: [fsync over 250ms on 1 node within 60s]
    happened: The follower was restarted first, and its fsync is as slow as before.
  - show: metrics
    say: The drill now removes the delay, as a new disk would.
    do: heal
    expect: [fsync over 250ms on 0 nodes within 60s, all level within 60s, nothing lost within 60s]
    happened: The follower has caught up, and no acknowledged write was lost.
