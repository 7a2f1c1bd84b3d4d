title: Repair of a divergent log
about: The consistency check finds a conflicting entry, and the leader replaces it (§5.3).
format: 3
sandbox: paper
earlier-checksums: ["1a89146c"]
steps:
  - show: log
    introduce: [nodes, roles, terms, controls, messages, logs, indexes, progress]
    say: n1 is elected and replicates one entry. It appends a second entry, but those messages are lost.
    do: [timeout n1, settle, at n1 set x 1, settle, at n1 set x 2, drop all]
    expect: [n1 leads, n1 has log 1 1, n2 n3 have log 1, n1 has commit index 1]
    happened: Only n1 stores entry 2, so that entry is not committed.
  - say: n3 elects n2, which commits another write. All messages to n1 are lost.
    do: [timeout n2, deliver n2 n3, deliver n3 n2, drop all, at n2 set x 3, deliver n2 n3, deliver n3 n2, drop all]
    expect: [n2 leads, n2 n3 have log 1 2, n2 has commit index 2, n1 has log 1 1]
    happened: The logs differ at index 2. The entry on n1 has term 1, and the committed entry on n2 and n3 has term 2.
  - say: n2 elects n3, which receives a write.
    do: [timeout n3, deliver n3 n2, deliver n2 n3, drop all, at n3 set y 1]
    expect: [n3 leads, n3 has log 1 2 3, n1 has log 1 1, n3 sends AppendEntries to n1]
    happened: >-
      n3 leads term 3 and sent entry 3. The request also names the entry before it: prevLogIndex 2 and prevLogTerm 2.
  - ask: On n1, the entry at index 2 has term 1. What will n1 do with entry 3?
    options: [Append the entry, Reject the request, Send back its entry 2]
    answer: 2
    because: >-
      A follower accepts entries only if its log has an entry with prevLogTerm at prevLogIndex. This is the consistency
      check (§5.3).
    do: deliver n3 n1
    expect: [n1 follows, n1 has term 3, n1 has log 1 1]
    happened: n1 saw the higher term and became a follower, but it rejected the request.
  - say: The rejection reaches n3.
    do: deliver n1 n3
    expect: [n3 leads, n1 has log 1 1, n3 sends AppendEntries to n1]
    happened: >-
      n3 decremented its nextIndex for n1, the index of the next entry to send. It sent entries 2 and 3, with
      prevLogIndex 1.
  - ask: The logs agree at index 1, so the check will pass. What will n1 do with its own entry 2?
    options: [Replace it with the leader's, Keep it at index 2, Move it to index 3]
    answer: 1
    because: >-
      A follower deletes an entry that conflicts with the leader's, and all entries after it (§5.3). The deleted entry
      was never committed.
    do: deliver n3 n1
    expect: n1 has log 1 2 3
    happened: n1 replaced its entry of term 1 with the entry of term 2, and appended entry 3.
  - say: The remaining messages and one heartbeat arrive.
    do: [settle, timeout n3, settle]
    expect: [n1 n2 n3 have log 1 2 3, n1 n2 n3 have commit index 3, keys equal, no violation]
    happened: All logs and state machines are identical.
  - say: The same moves run on a new cluster without the consistency check, until n3 sends entry 3.
    do: [
      sandbox reset, rule consistency-check off, timeout n1, settle, at n1 set x 1, settle, at n1 set x 2, drop all,
      timeout n2, deliver n2 n3, deliver n3 n2, drop all, at n2 set x 3, deliver n2 n3, deliver n3 n2, drop all,
      timeout n3, deliver n3 n2, deliver n2 n3, drop all, at n3 set y 1
      ]
    expect: [n1 has log 1 1, n3 has log 1 2 3, n3 sends AppendEntries to n1, no violation]
    happened: As before, n1 has a conflicting entry at index 2, and entry 3 is in flight.
  - say: The request reaches n1, which does not compare prevLogTerm.
    do: deliver n3 n1
    expect: [n1 has log 1 1 3, n3 has log 1 2 3, violates logsMatch]
    happened: >-
      n1 appended entry 3 and reported success. Two logs now share an entry but differ before it, which violates Log
      Matching (Figure 3).
  - ask: When will the leader repair entry 2 on n1?
    options: [With the next heartbeat, When entry 3 is committed, It will never repair it]
    answer: 3
    because: >-
      The leader takes a successful reply as proof that the logs agree up to the new entry (§5.3). Without the check,
      the reply proves nothing.
    do: [settle, timeout n3]
    expect: [n3 has commit index 3, n1 has log 1 1 3, n3 sends AppendEntries to n1]
    happened: n3 committed entry 3 and sent a heartbeat with its commit index. Entry 2 on n1 is unchanged.
  - say: The heartbeat arrives, and each follower applies its own log.
    do: deliver all
    expect: [
      n1 has log 1 1 3, n2 n3 have log 1 2 3, n1 stores x = 2, n2 stores x = 3, n3 stores x = 3,
      violates committedEntryLost
      ]
    happened: n1 applied the wrong entry 2. x is 2 on n1, and 3 on the other nodes.
