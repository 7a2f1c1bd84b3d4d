title: A slow follower
about: One of three nodes has a high network latency to the leader.
format: 3
earlier-checksums: ["a0682d31", "b6d12d9c"]
steps:
  - show: stage
    ask: Every message between the leader and one follower is about to be delayed by 200 ms. The pre-vote extension keeps that follower from starting an election. How much will write latency increase?
    options: [Not at all, By 200 ms, By 400 ms]
    answer: 1
    because: >-
      A write is committed as soon as a majority has stored it, and the leader and the other follower are a majority.
      The slow follower receives the same entries later (Raft paper §5.3).
  - show: metrics
    do: [load 200, slow leader follower 200]
    expect: [writes within 60s, no election for 3s]
    happened: Writes continue without an election. The slow follower lags, but the leader pipelines AppendEntries requests to it instead of waiting for each reply.
  - say: The load and the delay are about to end.
    do: [load stop, heal]
    expect: [all level within 60s, nothing lost within 60s]
    happened: The follower has caught up, and no acknowledged write was lost.
