title: Figure 7
about: Crashes leave seven different logs, and one leader repairs them all (§5.3).
format: 3
sandbox: paper
nodes: 7
earlier-checksums: ["c20389ee"]
steps:
  - show: log
    expect: [no leader, n1 n2 n3 n4 n5 n6 n7 have an empty log]
    happened: >-
      This lesson builds the logs of Figure 7. n1 will be the leader at the top, and n2 to n7 will be the followers (a)
      to (f). The paper gives a history only for (f); the rest is one possible history.
  - say: n1 wins term 1 and replicates three entries.
    do: [timeout n1, settle, at n1 set x 1, at n1 set x 2, at n1 set x 3, settle]
    expect: [n1 leads, n1 n2 n3 n4 n5 n6 n7 have log 1 1 1]
    happened: All seven nodes store three entries of term 1.
  - say: >-
      n7 wins term 2, appends three entries and crashes. It restarts, wins term 3, appends five more and crashes again.
      All of its AppendEntries requests are lost.
    do: [
      timeout n7, settle, at n7 set y 1, at n7 set y 2, at n7 set y 3, drop all, kill n7, restart n7, timeout n7,
      deliver all, deliver all, at n7 set y 4, at n7 set y 5, at n7 set y 6, at n7 set y 7, at n7 set y 8, drop all,
      kill n7
      ]
    expect: [n7 is dead, n7 has log 1 1 1 2 2 2 3 3 3 3 3, n1 n2 n3 n4 n5 n6 have log 1 1 1]
    happened: n7 has log (f). No other node has its entries of terms 2 and 3.
  - say: >-
      n6 wins term 4 and appends four entries. n3 crashes after the first, and n6 crashes before it has replicated the
      last two.
    do: [
      timeout n6, settle, at n6 set x 4, settle, kill n3, at n6 set x 5, settle, at n6 set z 1, at n6 set z 2, drop all,
      kill n6
      ]
    expect: [n3 has log 1 1 1 4, n6 has log 1 1 1 4 4 4 4, n1 n2 n4 n5 have log 1 1 1 4 4, n3 is dead, n6 is dead]
    happened: n3 has log (b), and n6 has log (e). Four nodes are running, which is still a majority.
  - say: n1 wins term 5 and replicates two entries.
    do: [timeout n1, settle, at n1 set x 6, at n1 set x 7, settle]
    expect: [n1 leads, n1 n2 n4 n5 have log 1 1 1 4 4 5 5]
    happened: The four running nodes store two entries of term 5.
  - say: >-
      n4 wins term 6, appends four entries and crashes. The third entry reaches only n1 and n5, and the fourth reaches
      no follower.
    do: [
      timeout n4, settle, at n4 set x 8, at n4 set x 9, settle, at n4 set x 10, deliver n4 n1, deliver n4 n5,
      at n4 set z 3, drop all, kill n4
      ]
    expect: [
      n2 has log 1 1 1 4 4 5 5 6 6, n4 has log 1 1 1 4 4 5 5 6 6 6 6, n1 n5 have log 1 1 1 4 4 5 5 6 6 6, n4 is dead
      ]
    happened: n2 has log (a), and n4 has log (c).
  - say: n3 restarts. n5 wins term 7, appends two entries and crashes before they reach any follower.
    do: [restart n3, timeout n5, deliver all, deliver all, at n5 set z 4, at n5 set z 5, drop all, kill n5]
    expect: [
      n1 has log 1 1 1 4 4 5 5 6 6 6, n2 has log 1 1 1 4 4 5 5 6 6, n3 has log 1 1 1 4,
      n4 has log 1 1 1 4 4 5 5 6 6 6 6, n5 has log 1 1 1 4 4 5 5 6 6 6 7 7, n6 has log 1 1 1 4 4 4 4,
      n7 has log 1 1 1 2 2 2 3 3 3 3 3
      ]
    happened: n5 has log (d). All seven logs now match Figure 7.
  - say: The crashed nodes restart, and the election timer of n1 expires.
    do: [restart n4, restart n5, restart n6, restart n7, timeout n1]
    expect: [n1 campaigns, n1 has term 8]
    happened: >-
      n1 is a candidate in term 8. A node rejects a candidate if its own log ends in a later term, or ends in the same
      term and is longer (§5.4.1).
  - ask: The log of n1 ends at index 10 in term 6. Which nodes will reject n1?
    options: ["None", n4 and n5, "n4, n5 and n7"]
    answer: 2
    because: >-
      The log of n4 also ends in term 6 but is longer, and the log of n5 ends in term 7. The log of n7 is longer too,
      but it ends in term 3.
    do: [deliver all, deliver n2 n1, deliver n3 n1, deliver n4 n1, deliver n5 n1, deliver n6 n1]
    expect: [n1 leads, n1 n2 n3 n6 n7 voted for n1, n4 n5 voted for nobody]
    happened: n1 won term 8 at its fourth vote. It set nextIndex to 11 for every follower and sent its first heartbeats.
  - say: >-
      The last vote arrives while the heartbeats are in flight. Each heartbeat is an empty AppendEntries with
      prevLogIndex 10 and prevLogTerm 6.
    do: deliver n7 n1
    expect: [n1 has log 1 1 1 4 4 5 5 6 6 6, n1 sends AppendEntries to n4, n1 sends AppendEntries to n5]
    happened: >-
      Of the followers, only n4 and n5 have an entry of term 6 at index 10, so only they can pass the
      consistency check.
  - ask: n4 and n5 also have entries after index 10, which n1 lacks. What will they do with them on this request?
    options: ["Keep them, as nothing conflicts", "Delete them, as logs must match"]
    answer: 1
    because: A follower deletes an entry only when the leader sends a different entry for the same index (Figure 2).
    do: deliver all
    expect: [n4 has log 1 1 1 4 4 5 5 6 6 6 6, n5 has log 1 1 1 4 4 5 5 6 6 6 7 7]
    happened: n4 and n5 accepted the request and kept their extra entries. The other four followers rejected it.
  - say: >-
      The replies reach n1. After each rejection, n1 decrements nextIndex and retries. Its requests to n2 and n3 are
      delayed, while n6 and n7 keep rejecting theirs.
    do: [
      deliver all, deliver n1 n6, deliver n6 n1, deliver n1 n6, deliver n6 n1, deliver n1 n6, deliver n6 n1,
      deliver n1 n6, deliver n6 n1, deliver n1 n7, deliver n7 n1, deliver n1 n7, deliver n7 n1, deliver n1 n7,
      deliver n7 n1, deliver n1 n7, deliver n7 n1, deliver n1 n7, deliver n7 n1, deliver n1 n7, deliver n7 n1
      ]
    expect: [n6 has log 1 1 1 4 4 4 4, n7 has log 1 1 1 2 2 2 3 3 3 3 3, n1 sends AppendEntries to n7]
    happened: >-
      nextIndex is 6 for n6 after five rejections, and 4 for n7 after seven. Each request carries all entries from
      nextIndex on.
  - ask: n7 is about to receive entries 4 to 10. How many of its 11 entries will it delete?
    options: ["None", One, Eight]
    answer: 3
    because: A follower deletes the conflicting entry and all entries after it (Figure 2). None of them was committed.
    do: [deliver n1 n6, deliver n1 n7]
    expect: n6 n7 have log 1 1 1 4 4 5 5 6 6 6
    happened: >-
      n7 deleted its entries 4 to 11, and n6 deleted its entries 6 and 7. Each stored the leader's entries instead.
  - say: In the same way, n1 sends n2 and n3 the entries that they lack.
    do: settle
    expect: [
      n1 n2 n3 n6 n7 have log 1 1 1 4 4 5 5 6 6 6, n4 has log 1 1 1 4 4 5 5 6 6 6 6, n5 has log 1 1 1 4 4 5 5 6 6 6 7 7
      ]
    happened: Five logs are identical. n4 and n5 still have their extra entries.
  - say: n1 appends a write at index 11 and sends it to all followers.
    do: [at n1 set x 11, deliver all]
    expect: n1 n2 n3 n4 n5 n6 n7 have log 1 1 1 4 4 5 5 6 6 6 8
    happened: >-
      The new entry conflicted with the extra entries of n4 and n5, so they deleted them. All seven logs are identical.
  - say: The replies and one heartbeat arrive.
    do: [settle, timeout n1, settle]
    expect: [n1 n2 n3 n4 n5 n6 n7 have commit index 11, keys equal, no violation]
    happened: >-
      Every node has applied the same 11 entries. The leader repaired all logs with ordinary AppendEntries requests, and
      never deleted an entry of its own.
