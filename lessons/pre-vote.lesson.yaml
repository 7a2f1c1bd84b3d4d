title: Pre-vote
about: An isolated follower deposes a healthy leader, unless it asks first (dissertation §9.6).
sandbox: true
steps:
  - show: stage
    say: n1 leads term 1. Then n3 is isolated. Its election timer expires twice, and its requests are lost.
    do: [timeout n1, settle, timeout n3, drop all, timeout n3, drop all]
    expect: [n1 leads, n1 n2 have term 1, n3 campaigns, n3 has term 3]
  - ask: The network recovers, and a heartbeat from n1 reaches n3. What happens in Raft as Figure 2 defines it?
    options: [n3 returns to term 1, n1 steps down, n3 becomes the leader]
    answer: 2
    because: >-
      n3 rejects the heartbeat, and its reply carries term 3. A node that sees a higher term becomes a follower (§5.1).
      No data is lost, but the cluster accepts no writes until the next election.
  - do: [timeout n1, settle]
    expect: [no leader, n1 follows, n1 has term 3, no violation]
  - say: >-
      The same schedule now runs on a new cluster with pre-vote, an extension from the Raft dissertation. A node first
      asks whether the others would vote for it, and starts an election only if a majority agrees.
    do: [sandbox reset, rule pre-vote on, timeout n1, settle]
    expect: [n1 leads, n1 n2 n3 have term 1]
  - ask: n3 is isolated again, and its timer expires twice. What is its term with pre-vote?
    options: [1, 2, 3]
    answer: 1
    because: A pre-vote changes no term and no vote. n3 received no replies, so it never started an election.
  - do: [timeout n3, drop all, timeout n3, drop all]
    expect: n3 has term 1
  - say: The network recovers. n3 accepts the heartbeat, and n1 remains the leader.
    do: [timeout n1, settle]
    expect: [n1 leads, n3 follows, n1 n2 n3 have term 1]
  - say: >-
      A pre-vote that does arrive is harmless too. n1 is the leader and n2 has heard from it recently, so both reject the
      request.
    do: [timeout n3, settle]
    expect: [n1 leads, n1 n2 n3 have term 1, no violation]
