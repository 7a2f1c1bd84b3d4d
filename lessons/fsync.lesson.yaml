title: fsync and a power cut
about: A node must store an entry durably before it acknowledges the entry (Figure 2).
format: 3
sandbox: paper
earlier-checksums: ["83a0a790"]
steps:
  - show: log
    introduce: [nodes, roles, terms, controls, messages, logs, indexes, fsync]
    say: n1 is elected and commits a write on all three nodes.
    do: [timeout n1, settle, at n1 set x 1, settle]
    expect: [n1 n2 n3 have log 1, n1 has commit index 1, nothing pending]
    happened: >-
      The client has its result. Each node called fsync, which forces data onto the disk, before its copy counted.
      Figure 2 requires stable storage before a node replies.
  - ask: All nodes are about to lose power and restart. What will their logs contain?
    options: [The entry on every node, The entry on no node, The entry on n1 only]
    answer: 1
    because: >-
      A power cut erases memory, including data that the operating system has not yet written to the disk. Data that was
      fsynced survives.
    do: [power-cut all, restart n1, restart n2, restart n3]
    expect: [n1 n2 n3 have log 1, no leader]
    happened: All nodes restarted as followers, and each still has entry 1.
  - say: n2 is elected and commits a new write.
    do: [timeout n2, settle, at n2 set y 2, settle]
    expect: [n2 stores x = 1, n1 n2 n3 have log 1 2, n2 has commit index 2, no violation]
    happened: n2 committed both entries, and x is still 1.
  - say: The first write runs again on a new cluster whose nodes acknowledge entries without fsync.
    do: [sandbox reset, rule fsync-before-reply off, timeout n1, settle, at n1 set x 1, settle]
    expect: [n1 n2 n3 have log 1, n1 has commit index 1, nothing pending, no violation]
    happened: The client has its result, as before. But all three copies of the entry are only in memory.
  - ask: All three nodes have a copy of the entry. What happens to it in a power cut?
    options: ["It survives, as one copy is enough", "It is lost, as no copy is on a disk"]
    answer: 2
    because: Replication does not help when all copies are in memory and fail together.
    do: [power-cut all, restart n1, restart n2, restart n3]
    expect: n1 n2 n3 have an empty log
    happened: All logs are empty. The client received a result for a write that no longer exists.
  - say: The election timer of n2 expires, and the nodes vote.
    do: [timeout n2, deliver all, deliver all]
    expect: [n2 leads, n2 has an empty log, violates committedEntryLost]
    happened: n2 leads without the committed entry. This violates Leader Completeness (Figure 3).
  - say: n2 commits a new write.
    do: [settle, at n2 set y 2, settle]
    expect: [n1 n2 n3 have log 2, n2 has commit index 1, n2 stores no x]
    happened: A different entry is now committed at index 1, and x does not exist.
