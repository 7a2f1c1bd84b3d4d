title: A node reports no leader
about: One node fails its health check, although the cluster accepts writes.
format: 4
steps:
  - show: metrics
    do: load 50
    expect: [all level within 60s, over 10 writes per second within 60s]
  - say: >-
      You will be paged: "One node reports that there is no leader. The other two say that all is well." Note the
      healthy state first.
  - hidden: true
    do: cut leader follower --one-way
    expect:
      - drops in 1 direction within 60s
      - alarm noQuorum within 60s
      - lag over 1000ms on 1 node within 60s
  - expect: [no election for 2s, writes within 60s, drops in 1 direction, fsync over 250ms on 0 nodes within 60s]
  - say: Compare the nodes, the links and the charts with their normal state.
    ask: What is the cause?
    options:
      - The process of the leader hangs
      - A link loses some messages
      - The election timeout is too short
      - A link is cut in one direction
    answer: 4
    because: >-
      Every message from the leader to one follower is dropped, and none in the other direction. A lossy link would
      deliver some. The leader still commits, so it does not hang. Short timeouts would raise the term, which is
      unchanged.
  - ask: What is the remedy?
    options:
      - Fix the firewall rule or the route
      - Restart the node without a leader
      - Erase the data of that node
    answer: 1
    because: >-
      The node and its data are intact, so only a repair of the network helps. Pre-vote keeps the node from deposing the
      leader. etcd 3.4 has no pre-vote by default, so the node would force an election after the repair.
  - do: restart follower
    expect: [drops in 1 direction within 60s, lag over 1000ms on 1 node within 60s]
    happened: The node was restarted first, and the leader's messages to it are still dropped.
  - say: The drill now restores the link.
    do: heal
    expect: [all level within 60s, nothing lost within 60s]
    happened: The node follows the leader again, and no acknowledged write was lost.
