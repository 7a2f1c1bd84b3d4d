title: A replica falls behind
about: The lag of one node grows without end, although the node is up.
format: 4
steps:
  - show: metrics
    do: load 50
    expect: [all level within 60s, over 10 writes per second within 60s]
  - say: >-
      You will be paged: "One node is up, but it falls further behind every second." Note the healthy state first.
  - hidden: true
    do: fill follower
    expect:
      - alarm noSpace within 60s
      - lag over 1000ms on 1 node within 60s
  - expect: [no election for 2s, writes within 60s, drops in 0 directions, fsync over 250ms on 0 nodes within 60s]
  - say: Compare the nodes, the links and the charts with their normal state.
    ask: What is the cause?
    options:
      - One follower has a slow disk
      - A link is cut in one direction
      - One follower has a full disk
      - A record in its log is corrupt
    answer: 3
    because: >-
      The node has raised the noSpace alarm and stores no entries. With a slow disk, it would advance and show a long
      fsync time. A cut link would drop messages, and a node finds a corrupt record only when it starts.
  - ask: What is the remedy?
    options:
      - Free space on the disk
      - Restart the lagging node
      - Transfer the leadership
    answer: 1
    because: >-
      Neither a restart nor another leader frees space. A Quorumlab node continues by itself once it can write. An etcd
      member exits if it cannot write its log; its NOSPACE alarm refers to its quota, and must be disarmed by hand.
  - do: [kill follower, restart $dead]
    expect: [alarm noSpace within 60s]
    happened: The follower was restarted first, and its disk is still full.
  - say: The drill now frees the space.
    do: heal
    expect: [no alarm within 60s, all level within 60s, nothing lost within 60s]
    happened: The alarm has cleared, the follower has caught up, and no acknowledged write was lost.
