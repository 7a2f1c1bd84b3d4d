title: Flapping leaders
about: One broken link causes election after election, in a model of Cloudflare's incident of November 2020 (dissertation §9.6).
format: 3
sandbox: paper
earlier-checksums: ["528e7608"]
steps:
  - show: stage
    expect: no leader
    happened: >-
      In November 2020, a faulty switch at Cloudflare disrupted the link between an etcd leader and one follower, and
      repeated elections blocked writes. This lesson is a model of that incident in basic Raft; etcd's actual behavior
      differed.
  - say: n1 is elected. Then the link between n1 and n3 breaks, and n1 sends a heartbeat.
    do: [timeout n1, settle, cut n1 n3, timeout n1, settle]
    expect: [n1 leads, n1 n2 n3 have term 1]
    happened: The heartbeat reached only n2. n1 and n2 are a majority, and n2 can still reach both other nodes.
  - ask: The election timer of n3 is about to expire. n2 has a working leader. Will it vote for n3?
    options: ["Yes, n3 will have a higher term", "No, it has just heard from n1"]
    answer: 1
    because: >-
      In Figure 2, a voter checks only the term, its own vote and the candidate's log. The term is new, and the logs are
      equal.
    do: [timeout n3, deliver all, deliver all]
    expect: [n3 leads, n2 n3 have term 2, n2 voted for n3, n1 leads, n1 has term 1]
    happened: n3 won term 2 with the vote of n2. n1 has not seen that term yet.
  - say: n1 sends its next heartbeat, and n2 replies.
    do: [settle, timeout n1, deliver all, deliver all]
    expect: [n1 follows, n1 has term 2, n3 leads]
    happened: The reply carried term 2, so n1 stepped down.
  - ask: The heartbeats of n3 cannot reach n1. What will happen next?
    options: [n3 remains the leader, n2 forwards the heartbeats, n1 times out and is elected]
    answer: 3
    because: n1 is now in the position that n3 was in. It receives no heartbeats, but it can reach a voter.
    do: [timeout n1, deliver all, deliver all]
    expect: [n1 leads, n1 n2 have term 3, n2 voted for n1]
    happened: n1 won term 3 with the vote of n2.
  - say: n3 learns of term 3 from n2 and steps down. Then its election timer expires again.
    do: [settle, timeout n3, settle, timeout n3, deliver all, deliver all]
    expect: [n3 leads, n2 n3 have term 4, no violation]
    happened: >-
      n3 won term 4. Safety holds, but while the logs stay equal, the leadership can move back and forth indefinitely.
  - say: The same link breaks on a new cluster with pre-vote.
    do: [sandbox reset, rule pre-vote on, timeout n1, settle, cut n1 n3, timeout n1, settle]
    expect: [n1 leads, n1 n2 n3 have term 1]
    happened: As before, n1 leads term 1, and its heartbeat reached only n2.
  - ask: n3 is about to time out and ask n2 for a pre-vote. What will n2 do?
    options: ["Grant it, as the logs are equal", "Reject it, as n1 is active"]
    answer: 2
    because: >-
      A node grants a pre-vote only if it has not heard from a leader for an election timeout (dissertation §9.6).
    do: [timeout n3, deliver all, deliver all]
    expect: [n1 leads, n1 n2 n3 have term 1]
    happened: n2 rejected the pre-vote, and no term changed.
  - say: A client sends n1 a write.
    do: [at n1 set x 1, settle]
    expect: [
      n1 leads, n1 has term 1, n1 has commit index 1, nothing pending, n1 n2 have log 1, n3 has an empty log,
      no violation
      ]
    happened: n1 committed the write with n2. n3 stays behind until the link is repaired, but the cluster is available.
  - say: >-
      The network gets worse: messages from n2 to n1 are lost too. n1 receives another write, and n3 times out again.
    do: [cut n2 n1 --one-way, at n1 set x 2, settle, timeout n1, settle, timeout n3, settle]
    expect: [n1 leads, n1 n2 n3 have term 1, n1 has commit index 1, pending]
    happened: >-
      n1 receives no replies, so it cannot commit. Its heartbeats still reach n2, so n2 rejected the pre-vote of n3. The
      cluster is stuck.
  - say: >-
      Check quorum is turned on: a leader steps down if no majority replies for an election timeout (dissertation §6.2).
      That time passes on n1.
    do: [rule check-quorum on, timeout n1, settle, timeout n1, settle, timeout n1, settle, timeout n1, settle]
    expect: [n1 follows, no leader]
    happened: n1 stepped down, so its heartbeats have stopped.
  - say: The election timer of n2 expires, and n2 receives a write after the election.
    do: [timeout n2, settle, at n2 set x 3, settle]
    expect: [n2 leads, n2 has term 2, n3 voted for n2, n2 stores x = 3, no violation]
    happened: >-
      n3 elected n2, and the two nodes commit writes again. Pre-vote protects a working leader, and check quorum removes
      a leader that has lost its majority.
