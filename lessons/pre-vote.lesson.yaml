title: Pre-vote
about: An isolated follower deposes a healthy leader, unless it asks first (Ongaro's Raft dissertation §9.6).
format: 3
sandbox: paper
earlier-checksums: ["b4b538ee"]
steps:
  - show: stage
    introduce: [nodes, roles, terms, controls, messages, votes]
    say: n1 is elected. Then n3 is partitioned from the other nodes, and its election timer expires twice.
    do: [timeout n1, settle, partition n3, timeout n3, settle, timeout n3, settle]
    expect: [n1 leads, n1 n2 have term 1, n3 campaigns, n3 has term 3]
    happened: n3 received no votes, but each attempt raised its term. It is in term 3, while n1 still leads term 1.
  - say: The network recovers, and n1 sends a heartbeat.
    do: [heal, timeout n1, deliver all]
    expect: [n1 leads, n3 campaigns, n3 has term 3, n3 sends AppendEntriesResponse to n1]
    happened: n3 rejected the heartbeat of term 1. Its reply carries term 3.
  - ask: What will happen when this reply reaches n1?
    options: [n1 ignores it, n1 steps down, n3 becomes the leader]
    answer: 2
    because: >-
      A node that sees a higher term becomes a follower (§5.1). No data is lost, but the cluster accepts no writes until
      the next election.
    do: deliver all
    expect: [no leader, n1 follows, n1 has term 3, no violation]
    happened: n1 stepped down, although a majority still followed it. The cluster has no leader.
  - say: n1 is elected on a new cluster with pre-vote, and n3 is partitioned again.
    do: [sandbox reset, rule pre-vote on, timeout n1, settle, partition n3]
    expect: [n1 leads, n1 n2 n3 have term 1]
    happened: >-
      n1 leads term 1. With pre-vote, a node first asks whether the others would vote for it, and starts an election
      only if a majority would.
  - ask: The election timer of n3 is about to expire twice. What will its term be?
    options: [Term 1, Term 2, Term 3]
    answer: 1
    because: A node increments its term only after a majority has granted its pre-vote (dissertation §9.6).
    do: [timeout n3, settle, timeout n3, settle]
    expect: n3 has term 1
    happened: The PreVote requests were lost, so n3 started no election and stayed in term 1.
  - say: The network recovers. The timer of n3 expires once more, and this time its requests arrive.
    do: [heal, timeout n3, deliver all, deliver all]
    expect: [n1 leads, n1 n2 n3 have term 1]
    happened: "Both nodes rejected the pre-vote: n1 is the leader, and n2 has heard from it recently."
  - say: n1 sends a heartbeat.
    do: [timeout n1, settle]
    expect: [n1 leads, n3 follows, n1 n2 n3 have term 1, no violation]
    happened: n3 is a follower again, and n1 was never interrupted.
