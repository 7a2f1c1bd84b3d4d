title: A split vote
about: Two followers time out together, and the cluster must break the tie.
timeouts: { n1: 200, n2: 200, n3: 200 }
steps:
  - show: stage
    say: In this lesson, all three nodes have the same election timeout of 200 ms, and every message is delayed by 40 ms. $leader is the leader in term $term.
    do: [slow n1 n2 40, slow n2 n3 40, slow n1 n3 40]
    expect: writes within 5s
  - ask: The leader dies, and both followers time out together. Each votes for itself, so neither wins. How does the Raft paper break this tie?
    options: [The lower node ID wins, Randomized election timeouts, The clients decide]
    answer: 2
    because: >-
      With random timeouts, one node usually wins before the other times out (Raft paper §5.2). Here the timeouts were
      fixed, yet $leader won term $term, because Quorumlab adds a tie-break to pre-vote: the node with the more
      up-to-date log goes first, or else the node with the lower ID.
  - show: messages
    do: kill leader
    expect: [new leader within 20s, writes within 20s]
  - expect: nothing lost
  - do: heal
    expect: all level within 15s
