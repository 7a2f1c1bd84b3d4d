title: Why not elect the longest log?
about: An edited election restriction compares only the lengths of logs, and loses a committed write (§5.4.1).
format: 3
sandbox: paper
earlier-checksums: ["b6dd0c0b"]
steps:
  - show: log
    say: >-
      This cluster has a simpler election restriction: a node votes for a candidate whose log is at least as long as its
      own. n1 is elected first.
    do: ['rule election-restriction = "lastLogIndex >= myLastIndex"', timeout n1, settle]
    expect: [n1 leads, n1 has term 1]
    happened: The rule is now lastLogIndex >= myLastIndex. All logs are empty, and 0 >= 0 is true, so n1 won.
  - say: n1 receives two writes, and crashes before any follower has them.
    do: [at n1 set x 1, at n1 set x 2, drop all, kill n1]
    expect: [n1 is dead, n2 has an empty log, n3 has an empty log]
    happened: n1 has two entries of term 1 on its disk. Neither is committed.
  - say: n2 wins term 2 and commits a write with n3.
    do: [timeout n2, settle, at n2 set x 3, settle]
    expect: [n2 n3 have log 2, n2 stores x = 3, nothing pending]
    happened: The write of x = 3 is committed at index 1, and the client has its result.
  - say: n2 crashes. n1 restarts, and its election timer expires twice.
    do: [kill n2, restart n1, timeout n1, drop all, timeout n1]
    expect: [n1 campaigns, n1 has term 3, n1 has log 1 1, no violation]
    happened: n1 is a candidate in term 3. Its RequestVote has lastLogIndex 2 and lastLogTerm 1.
  - ask: n3 has one entry, of term 2. Does lastLogIndex >= myLastIndex let it vote for n1?
    options: ["No, its entry is committed", "No, its entry has a later term", "Yes, the log of n1 is longer"]
    answer: 3
    because: The edited rule compares only the last indexes, and 2 >= 1 is true.
    do: deliver n1 n3
    expect: n3 voted for n1
    happened: n3 voted for a candidate that lacks the committed entry.
  - say: The vote reaches n1, which then replicates its log.
    do: settle
    expect: [n1 leads, n1 n3 have log 1 1, violates committedEntryLost]
    happened: n1 overwrote the committed entry on n3. No running node has the write of x = 3.
  - say: The same moves run on a new cluster with the paper's rule, until n1 is a candidate in term 3.
    do: [
      sandbox reset, timeout n1, settle, at n1 set x 1, at n1 set x 2, drop all, kill n1, timeout n2, settle,
      at n2 set x 3, settle, kill n2, restart n1, timeout n1, drop all, timeout n1
      ]
    expect: [n1 campaigns, n1 has term 3, n1 has log 1 1, n3 has log 2]
    happened: As before, n1 has the longer log, and n3 has the committed entry.
  - ask: What must n3 compare first to protect that entry?
    options: [The current terms, The terms of the last entries, The commit indexes]
    answer: 2
    because: >-
      A leader can lengthen its log alone, and a candidate can raise its term alone. n3 does not know that its entry is
      committed. But an entry of a later term comes from a leader that had all entries committed before it (§5.4.1).
    do: settle
    expect: [n3 voted for nobody, n3 has commit index 0, no leader, no violation]
    happened: >-
      n3 rejected n1, whose last term, 1, is older than 2. Is it enough to compare only the last terms? After this
      lesson, try lastLogTerm >= myLastTerm in "What if?", if your page has it.
