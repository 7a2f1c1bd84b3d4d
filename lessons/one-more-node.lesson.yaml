title: Adding a node
about: The old and new majorities must overlap during a membership change.
format: 3
earlier-checksums: ["a32a9300", "7dbfee60"]
steps:
  - show: members
    ask: Suppose that a cluster switched directly from three nodes to five, and each node learned of it at a different time. What could go wrong?
    options: [A term could have two leaders, Nothing could go wrong, Entries could be applied twice]
    answer: 1
    because: >-
      Two nodes are a majority of the old configuration, and the other three are a majority of the new one, so each
      group could elect a leader. Joint consensus prevents this by requiring a majority of both configurations during
      the change (Raft paper §6). Quorumlab uses it for every change of voters.
  - say: One node is about to be added. It joins as a learner, which does not vote, and becomes a voter after it has caught up.
    do: member add
    expect: [writes within 60s, all level within 60s, nothing lost within 60s]
    happened: $newest is now a voter. Four nodes tolerate one failure, as three do; five would tolerate two.
  - say: $newest is about to be removed again.
    do: member remove $newest --delete
    expect: [writes within 60s, all level within 60s]
    happened: The cluster has its original members again and accepts writes.
