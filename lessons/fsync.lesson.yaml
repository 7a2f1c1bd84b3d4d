title: fsync and a power cut
about: A node must store an entry durably before it acknowledges the entry (Figure 2).
sandbox: true
steps:
  - show: log
    say: >-
      n1 leads term 1 and commits a write on all three nodes. Each node calls fsync before its copy counts, because
      Figure 2 requires the term, the vote and the log to be on stable storage before a node replies.
    do: [timeout n1, settle, at n1 set x 1, settle]
    expect: [n1 n2 n3 have log 1, n1 has commit index 1, nothing pending]
  - ask: All nodes lose power at the same moment and restart. What do their logs contain?
    options: [The entry, Nothing, Only the leader has the entry]
    answer: 1
    because: A power cut erases memory, including the page cache of the operating system. Data that was fsynced survives.
  - do: [power-cut all, restart n1, restart n2, restart n3]
    expect: [n1 n2 n3 have log 1, no leader]
  - say: n2 wins term 2. Its first write commits the earlier entry too, and x is still 1.
    do: [timeout n2, settle, at n2 set y 2, settle]
    expect: [n2 stores x = 1, n1 n2 n3 have log 1 2, no violation]
  - say: >-
      The same schedule now runs on a new cluster whose nodes acknowledge entries without fsync. The write succeeds as
      before, and nothing looks different.
    do: [sandbox reset, rule fsync-before-reply off, timeout n1, settle, at n1 set x 1, settle]
    expect: [n1 n2 n3 have log 1, n1 has commit index 1, nothing pending, no violation]
  - ask: All three nodes have a copy of the entry. Does it survive the power cut?
    options: ["Yes, one copy is enough", "No, no copy is on a disk"]
    answer: 2
    because: >-
      Replication does not help when all copies are in memory and fail together. The client received a result for a
      write that no longer exists.
  - do: [power-cut all, restart n1, restart n2, restart n3]
    expect: n1 n2 n3 have an empty log
  - say: n2 wins term 2 without the committed entry, and its first write takes index 1.
    do: [timeout n2, settle, at n2 set y 2, settle]
    expect: [n1 n2 n3 have log 2, n2 stores no x, violates committedEntryLost]
