title: An alert that comes and goes
about: The lag of one node rises and falls, and clients notice nothing.
format: 4
steps:
  - show: metrics
    do: load 50
    expect: [all level within 60s, over 10 writes per second within 60s]
  - say: >-
      You will be paged: "The lag alert for one node keeps firing and clearing. No client has complained." Note the
      healthy state first.
  - hidden: true
    do: lose leader follower 40
    expect:
      - drops in 2 directions within 60s
      - lag over 100ms on 1 node within 60s
  - expect: [no election for 3s, writes within 60s, no alarm, fsync over 250ms on 0 nodes within 60s]
  - say: Compare the nodes, the links and the charts with their normal state.
    ask: What is the cause?
    options:
      - A link loses some messages
      - One follower has a slow disk
      - A link is cut in one direction
      - One follower has a full disk
    answer: 1
    because: >-
      One link drops some of its messages in both directions, and the follower catches up between the losses. A cut
      would drop all messages in one direction. A slow disk would show in the fsync time, and a full one would raise an
      alarm.
  - ask: What is the remedy?
    options:
      - Restart the lagging node
      - Raise the election timeout
      - Repair the network path
    answer: 3
    because: >-
      The losses outlast a restart, and no election has taken place. This drill drops whole messages. Between etcd
      members, TCP resends lost packets, so look for a rising etcd_network_peer_round_trip_time_seconds instead.
  - do: restart follower
    expect: [drops in 2 directions within 60s]
    happened: The follower was restarted first, and its link still drops messages.
  - say: The drill now restores the link.
    do: heal
    expect: [drops in 0 directions, all level within 60s, nothing lost within 60s]
    happened: The follower keeps up again, and no acknowledged write was lost.
