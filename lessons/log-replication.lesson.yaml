title: Log replication and commit
about: One write is appended, replicated, committed and applied (§5.3).
format: 3
sandbox: paper
earlier-checksums: ["3d66473a"]
steps:
  - show: log
    introduce: [nodes, roles, terms, controls, messages, logs, indexes]
    say: n1 is elected.
    do: [timeout n1, settle]
    expect: [n1 leads, n1 has term 1, n1 n2 n3 have an empty log]
    happened: n1 leads term 1. Each node has a log, which is a numbered list of commands. All logs are empty.
  - say: A client asks n2 to set x to 1. A follower redirects clients to the leader (§5.1), so the client then asks n1.
    do: at n2 set x 1
    expect: [refused, n2 has an empty log]
  - do: retry n1
    expect: [
      n1 has log 1, n2 n3 have an empty log, n1 has commit index 0, pending, n1 sends AppendEntries to n2,
      n1 sends AppendEntries to n3
      ]
    happened: >-
      n1 appended the command and its current term to its log as entry 1, and sent AppendEntries to both followers. The
      client waits until the entry is committed, which means safe to apply.
  - ask: n2 is about to store the entry. Will n1 mark it as committed before the reply from n2 arrives?
    options: ["Yes, two of three nodes store it", "No, n1 does not know that yet"]
    answer: 2
    because: >-
      A leader learns what a follower stores only from its replies. It records that index as the follower's matchIndex
      (Figure 2).
    introduce: progress
    do: deliver n1 n2
    expect: [
      n1 n2 have log 1, n3 has an empty log, n1 has commit index 0, pending, n2 sends AppendEntriesResponse to n1
      ]
    happened: n2 stored entry 1, and its reply is in flight. The commit index of n1 is still 0.
  - ask: The log of n3 is still empty. Will the client receive its result when the reply from n2 arrives?
    options: ["Yes, two of three nodes are enough", "No, n3 must store the entry first"]
    answer: 1
    because: >-
      An entry of the leader's own term is committed when a majority stores it. A slow minority does not delay a write
      (§5.3).
    do: deliver n2 n1
    expect: [n1 has commit index 1, n1 stores x = 1, nothing pending, n3 has an empty log]
    happened: n1 committed entry 1, applied it to its state machine (the key-value store) and replied to the client.
  - say: The entry reaches n3, and n3 replies.
    do: [deliver n1 n3, deliver n3 n1]
    expect: [n1 n2 n3 have log 1, n2 n3 have commit index 0, n2 stores no x, n3 stores no x]
    happened: All nodes store entry 1. The followers do not know yet that it is committed, so they have not applied it.
  - say: n1 sends its next heartbeat, which carries its commit index as leaderCommit.
    do: [timeout n1, deliver all]
    expect: [n1 n2 n3 have commit index 1, keys equal, n3 stores x = 1, no violation]
    happened: Both followers learned that entry 1 is committed and applied it. x is 1 on every node.
