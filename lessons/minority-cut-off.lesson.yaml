title: A partitioned follower rejoins
about: Pre-vote keeps a returning node from disrupting the leader.
format: 3
earlier-checksums: ["63bdef47", "bf7a1ddd"]
steps:
  - show: stage
    say: >-
      One follower is about to be partitioned from the leader, $leader, and from the other follower. This cluster
      uses the pre-vote extension: a node starts an election only if a majority would vote for it.
    do: partition follower
    expect: [writes within 60s, no election for 2s]
    happened: One follower is partitioned. $leader still leads term $term and accepts writes.
  - ask: The partitioned node's election timer expires repeatedly. With pre-vote, what happens to its term before it rejoins?
    options: [It stays the same, It increases with each attempt, It is reset to zero]
    answer: 1
    because: >-
      No node received its PreVote requests, so it stayed in term $term and did not disrupt $leader when it rejoined.
      Without pre-vote, its term would increase with each attempt, and its return would force the leader to step down
      (Raft dissertation §9.6).
  - do: heal
    expect: [all level within 60s, no election for 2s, nothing lost within 60s]
  - say: The node has caught up and follows $leader, still in term $term. No election took place.
