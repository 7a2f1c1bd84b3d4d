title: Repair of a divergent log
about: The consistency check finds a conflicting entry, and the leader replaces it (§5.3).
sandbox: true
steps:
  - show: log
    say: >-
      n1 leads term 1 and replicates one entry. It then appends a second entry, but loses contact with the other nodes
      before they receive it.
    do: [timeout n1, settle, at n1 set x 1, settle, at n1 set x 2, drop all]
    expect: [n1 has log 1 1, n2 n3 have log 1]
  - say: n2 wins term 2 with the vote of n3 and commits a different entry at index 2.
    do: [timeout n2, deliver n2 n3, deliver n3 n2, drop all, at n2 set x 3, deliver n2 n3, deliver n3 n2, drop all]
    expect: [n2 n3 have log 1 2, n2 has commit index 2, n1 has log 1 1]
  - say: >-
      n3 wins term 3 and appends entry 3. A new leader first assumes that every follower has its whole log, so its
      request to n1 has prevLogIndex 2 and prevLogTerm 2.
    do: [timeout n3, deliver n3 n2, deliver n2 n3, drop all, at n3 set y 1]
    expect: [n3 leads, n3 has log 1 2 3]
  - ask: The request reaches n1, whose entry at index 2 has term 1. What does n1 do with entry 3?
    options: [It appends the entry, It rejects the request, It sends its own entry 2 to the leader]
    answer: 2
    because: >-
      A follower accepts entries only if its log has an entry with prevLogTerm at prevLogIndex. This is the consistency
      check (§5.3). n1 also saw the higher term and became a follower.
  - do: deliver n3 n1
    expect: [n1 follows, n1 has term 3, n1 has log 1 1]
  - say: >-
      n3 lowers nextIndex for n1 and retries with prevLogIndex 1, where the logs agree. n1 deletes its conflicting entry,
      which was never committed, and stores the leader's entry.
    do: [deliver n1 n3, deliver n3 n1]
    expect: n1 has log 1 2
  - say: The remaining messages and one heartbeat make the logs and the state machines identical.
    do: [settle, timeout n3, settle]
    expect: [n1 n2 n3 have log 1 2 3, n1 n2 n3 have commit index 3, keys equal, no violation]
  - say: The same schedule now runs on a new cluster without the consistency check, up to the request from n3.
    do: [sandbox reset, rule consistency-check off, timeout n1, settle, at n1 set x 1, settle, at n1 set x 2, drop all]
  - do: [timeout n2, deliver n2 n3, deliver n3 n2, drop all, at n2 set x 3, deliver n2 n3, deliver n3 n2, drop all]
  - do: [timeout n3, deliver n3 n2, deliver n2 n3, drop all, at n3 set y 1]
    expect: [n1 has log 1 1, n3 has log 1 2 3, no violation]
  - ask: This time n1 appends entry 3 and reports success. When does the leader repair entry 2 on n1?
    options: [With the next heartbeat, When entry 3 is committed, It does not repair it]
    answer: 3
    because: >-
      The leader takes a successful reply as proof that the logs agree up to the new entry. That follows from Log Matching
      (Figure 3), which no longer holds. n1 committed its own entry 2, so x is 2 on n1 and 3 on the other nodes.
  - do: [deliver n3 n1, settle, timeout n3, settle]
    expect: [n1 has log 1 1 3, n2 n3 have log 1 2 3, n1 stores x = 2, n3 stores x = 3, violates logsMatch, violates committedEntryLost]
