title: The election restriction
about: A candidate that lacks a committed entry cannot win (§5.4.1).
sandbox: true
steps:
  - show: log
    say: n1 leads term 1 and commits a write with n2. The client receives its result. The message to n3 is lost.
    do: [timeout n1, settle, at n1 set x 1, deliver n1 n2, deliver n2 n1, drop all]
    expect: [n1 n2 have log 1, n3 has an empty log, n1 has commit index 1, nothing pending]
  - say: n1 crashes, and the timer of n3 expires first. Its RequestVote describes its log with lastLogIndex 0 and lastLogTerm 0.
    do: [kill n1, timeout n3]
    expect: [n3 campaigns, n3 has term 2]
  - ask: n2 has not voted in term 2 and does not know that entry 1 is committed. Does it vote for n3?
    options: ["Yes, n3 has the higher term", "Yes, n3 asked first", "No, its own log is more up to date"]
    answer: 3
    because: >-
      A voter compares the last entries of the two logs. The higher term is more up to date; with equal terms, the longer
      log is. Every majority contains a node with the committed entry, so n3 cannot win (§5.4.1).
  - do: [deliver n3 n2, deliver n2 n3]
    expect: [n2 has term 2, n2 voted for nobody, no leader]
  - say: The timer of n2 expires next. n2 wins term 3, and its first write also brings entry 1 to n3.
    do: [timeout n2, settle, at n2 set y 2, settle]
    expect: [n2 stores x = 1, n2 leads, n2 n3 have log 1 3, no violation]
  - say: The same schedule now runs on a new cluster without the election restriction, so voters do not compare logs.
    do: [sandbox reset, rule election-restriction off]
  - do: [timeout n1, settle, at n1 set x 1, deliver n1 n2, deliver n2 n1, drop all]
    expect: [n1 has commit index 1, nothing pending]
  - do: [kill n1, timeout n3, deliver n3 n2, deliver n2 n3]
    expect: [n3 leads, n3 has an empty log, n2 has log 1]
  - ask: n3 leads with an empty log and accepts a new write. What happens to the acknowledged entry on n2?
    options: [n3 copies it from n2, It moves to index 2, It is overwritten]
    answer: 3
    because: >-
      Entries flow only from the leader to its followers, and a follower deletes entries that conflict with the leader's.
      That is safe only if every leader has all committed entries, which is Leader Completeness (Figure 3).
  - do: [settle, at n3 set y 2, settle]
    expect: [n2 n3 have log 2, n3 stores no x, violates committedEntryLost]
