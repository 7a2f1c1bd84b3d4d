title: A rolling restart
about: Each node is restarted in turn while a client keeps writing.
format: 3
earlier-checksums: ["8a52e391", "1fb75fbb"]
steps:
  - show: stage
    say: The nodes are about to be restarted one at a time, as during an upgrade.
    do: restart n1
    expect: [writes within 60s, all level within 60s]
  - do: restart n2
    expect: [writes within 60s, all level within 60s]
  - do: restart n3
    expect: [writes within 60s, all level within 60s]
    happened: All three nodes have restarted and caught up.
  - ask: The leader, $leader, is about to restart again. It uses the leadership transfer extension before it stops. How long will writes be unavailable?
    options: [Until $leader is back, For an election timeout, For a few round trips]
    answer: 3
    because: >-
      The leader brings a follower up to date and asks it to start an election immediately (Raft dissertation §3.10).
      Without leadership transfer, the followers would first wait for an election timeout.
  - do: restart leader
    expect: [writes within 60s, all level within 60s, nothing lost within 60s]
  - say: Writes were unavailable for $gap. Of $acknowledged writes acknowledged since the lesson began, $lost were lost. $leader is the leader in term $term.
