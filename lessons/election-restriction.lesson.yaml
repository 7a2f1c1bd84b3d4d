title: The election restriction
about: A candidate that lacks a committed entry cannot win (§5.4.1).
format: 3
sandbox: paper
earlier-checksums: ["43cada5c"]
steps:
  - show: log
    introduce: [nodes, roles, terms, controls, messages, logs, indexes, votes]
    say: n1 is elected and commits a write with n2. The message to n3 is lost.
    do: [timeout n1, settle, at n1 set x 1, deliver n1 n2, deliver n2 n1, drop all]
    expect: [n1 n2 have log 1, n3 has an empty log, n1 has commit index 1, nothing pending]
    happened: Entry 1 is committed, and the client has its result. The log of n3 is empty.
  - say: n1 crashes, and the election timer of n3 expires first.
    do: [kill n1, timeout n3]
    expect: [n1 is dead, n3 campaigns, n3 has term 2, n2 has commit index 0]
    happened: >-
      n3 is a candidate in term 2. Its RequestVote describes the end of its log: lastLogIndex 0 and lastLogTerm 0.
  - ask: n2 has not voted in term 2, and does not know that entry 1 is committed. What will it do with its vote?
    options: ["Grant it, as n3 has the higher term", "Grant it, as n3 asked first", "Deny it, as the log of n3 is behind"]
    answer: 3
    because: >-
      The log whose last entry has the later term is more up to date; with equal terms, the longer log is. Every
      majority includes a node with the committed entry, so n3 cannot win (§5.4.1).
    do: [deliver n3 n2, deliver n2 n3]
    expect: [n2 has term 2, n2 voted for nobody, no leader]
    happened: n2 adopted term 2 but rejected n3.
  - say: The election timer of n2 expires, and n3 replies to its request.
    do: [drop all, timeout n2, deliver n2 n3, deliver n3 n2]
    expect: [n2 leads, n2 has term 3, n3 voted for n2, n2 has log 1]
    happened: n2 won term 3. The new leader has the committed entry.
  - say: n2 brings n3 up to date and commits a new write.
    do: [settle, at n2 set y 2, settle]
    expect: [n2 stores x = 1, n2 n3 have log 1 3, no violation]
    happened: Entry 1 survived the crash, and x is still 1.
  - say: The same moves run on a new cluster whose voters do not compare logs, until n3 is a candidate.
    do: [
      sandbox reset, rule election-restriction off, timeout n1, settle, at n1 set x 1, deliver n1 n2, deliver n2 n1,
      drop all, kill n1, timeout n3
      ]
    expect: [n1 has commit index 1, nothing pending, n3 campaigns, n3 has an empty log, no violation]
    happened: As before, entry 1 is committed, n1 is down, and n3 campaigns with an empty log.
  - say: The request reaches n2, and n2 replies.
    do: [deliver n3 n2, deliver n2 n3]
    expect: [n3 leads, n3 has an empty log, n2 has log 1, violates committedEntryLost]
    happened: n3 won without the committed entry. This violates Leader Completeness (Figure 3).
  - say: The heartbeats arrive, and a client sends n3 a write.
    do: [settle, at n3 set y 2]
    expect: [n3 has log 2, n2 has log 1, n3 sends AppendEntries to n2]
    happened: n3 appended the write at index 1 and sent it to n2.
  - ask: What will happen to the acknowledged entry on n2?
    options: [n3 overwrites it, n3 copies it, n2 moves it to index 2]
    answer: 1
    because: >-
      Entries flow only from the leader to its followers, and a follower deletes entries that conflict with the
      leader's. That is safe only if every leader has all committed entries (§5.4.1).
    do: deliver n3 n2
    expect: [n2 n3 have log 2, n3 stores no x, n2 stores no x]
    happened: n2 replaced the committed entry. No running node has the write of x.
