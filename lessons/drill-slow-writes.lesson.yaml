title: Every write is slow
about: Write latency has risen sharply, although all nodes are up.
format: 4
steps:
  - show: metrics
    do: load 50
    expect: [all level within 60s, over 10 writes per second within 60s]
  - say: >-
      You will be paged: "Every write takes hundreds of milliseconds. No request fails, and no node is down." Note the
      healthy state first.
  - hidden: true
    do: [fault leader sync-delay 300, fault follower sync-delay 300]
    expect:
      - fsync over 250ms on 2 nodes within 60s
      - write latency over 250ms within 60s
  - expect: [no election for 3s, no alarm, drops in 0 directions]
  - say: Compare the nodes, the links and the charts with their normal state.
    ask: What is the cause?
    options:
      - One follower has a slow disk
      - The election timeout is too short
      - Most nodes have slow disks
      - A link loses some messages
    answer: 3
    because: >-
      Two of three cards show a slow fsync, so every majority includes a slow disk. One slow follower would not delay a
      commit. The term is unchanged, which excludes elections, and no link drops messages.
  - ask: What is the remedy?
    options:
      - Restart one of the slow nodes
      - Make the fast node the leader
      - Move the nodes to faster disks
    answer: 3
    because: >-
      A commit needs two disks, whichever node leads, and a restart does not change a disk. In etcd, a slow disk also
      delays the leader's heartbeats, so the same fault can cause elections.
  - show: fsync
    do: restart follower
    expect: [fsync over 250ms on 2 nodes within 60s, write latency over 250ms within 60s]
    happened: A slow node was restarted first. Its fsync and the writes are as slow as before.
  - show: metrics
    say: The drill now removes the delays, as faster disks would.
    do: heal
    expect: [fsync over 250ms on 0 nodes within 60s, write latency under 250ms within 60s, all level within 60s, nothing lost within 60s]
    happened: Writes are fast again, and no acknowledged write was lost.
