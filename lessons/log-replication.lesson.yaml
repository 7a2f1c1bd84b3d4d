title: Log replication and commit
about: One write is appended, replicated, committed and applied (§5.3).
sandbox: true
steps:
  - show: log
    say: n1 is elected in term 1. All logs are empty.
    do: [timeout n1, settle]
    expect: [n1 leads, n1 n2 n3 have an empty log]
  - say: >-
      A client sends a write to n1. The leader appends the command to its log, together with its current term, and sends
      AppendEntries to both followers. The client waits.
    do: at n1 set x 1
    expect: [n1 has log 1, n2 n3 have an empty log, n1 has commit index 0, pending]
  - ask: n2 receives the entry and stores it, but its reply is still in flight. What is the commit index of n1?
    options: [0, 1]
    answer: 1
    because: >-
      The entry is on a majority, but n1 does not know that yet. A leader advances its commit index from matchIndex,
      which it updates when a reply arrives (Figure 2).
  - do: deliver n1 n2
    expect: [n1 n2 have log 1, n1 has commit index 0, pending]
  - ask: The reply from n2 arrives. n3 still has an empty log. Does the client receive its result?
    options: ["Yes", "No, n3 must store the entry first"]
    answer: 1
    because: >-
      An entry of the leader's own term is committed when a majority stores it. n1 applied the entry to its state
      machine and replied. A slow minority does not delay a write (§5.3).
  - do: deliver n2 n1
    expect: [n1 has commit index 1, nothing pending, n3 has an empty log]
  - say: n3 now receives the entry too. Neither follower knows yet that the entry is committed, so neither has applied it.
    do: settle
    expect: [n1 n2 n3 have log 1, n2 n3 have commit index 0]
  - say: >-
      Later AppendEntries requests and heartbeats carry the commit index in leaderCommit. The heartbeat timer of n1
      fires, and the followers apply the entry.
    do: [timeout n1, settle]
    expect: [n1 n2 n3 have commit index 1, keys equal, no violation]
