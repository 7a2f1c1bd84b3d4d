title: Figure 8
about: An entry of an earlier term is on a majority and is still overwritten (§5.4.2).
format: 3
sandbox: paper
nodes: 5
earlier-checksums: ["a5ead8d6"]
steps:
  - show: log
    introduce: [nodes, roles, terms, controls, messages, logs, indexes, votes, progress]
    say: All nodes store an entry of term 1, and n1 is elected in term 2.
    do: [timeout n2, settle, at n2 set x 1, settle, timeout n1, settle]
    expect: [n1 leads, n1 has term 2, n1 n2 n3 n4 n5 have log 1]
    happened: n1 leads term 2. The nodes n1 to n5 are the servers S1 to S5 of Figure 8.
  - say: n1 appends entry 2, which sets x to 2. Only n2 receives it.
    do: [at n1 set x 2, deliver n1 n2, drop all]
    expect: [n1 n2 have log 1 2, n3 n4 n5 have log 1]
    happened: This is panel (a). Two of five nodes store entry 2, so it is not committed.
  - say: n1 crashes, and n3 and n4 elect n5. n5 appends a different entry 2, which reaches no other node.
    do: [kill n1, timeout n5, deliver n5 n3, deliver n5 n4, deliver n3 n5, deliver n4 n5, at n5 set x 3, drop all]
    expect: [n1 is dead, n5 leads, n5 has log 1 3, n3 n4 voted for n5, n1 n2 have log 1 2]
    happened: This is panel (b). At index 2, n1 and n2 have an entry of term 2, and n5 has an entry of term 3.
  - say: n5 crashes, and n1 restarts. Its requests for term 3 are lost, so it tries again in term 4.
    do: [
      kill n5, restart n1, timeout n1, drop all, timeout n1, deliver n1 n2, deliver n1 n3, deliver n2 n1, deliver n3 n1
      ]
    expect: [n5 is dead, n1 leads, n1 has term 4, n2 n3 voted for n1, n1 has commit index 0]
    happened: n1 won term 4 with the votes of n2 and n3. Its commit index is 0, because a restart resets it (Figure 2).
  - say: The first heartbeats of n1 reach only n2 and n3, which run the consistency check and reply.
    do: [drop n1 n4, drop n1 n4, drop n1 n5, drop n1 n5, deliver all, deliver all]
    expect: [n1 n2 have log 1 2, n3 has log 1, n1 sends AppendEntries to n3]
    happened: n1 learned that n2 has entry 2 and that n3 does not. Entry 2 is in flight to n3.
  - ask: When this message arrives, three of five nodes will store entry 2. Will n1 commit it?
    options: ["Yes, a majority stores it", "No, it is from an earlier term"]
    answer: 2
    because: >-
      A leader counts replicas only for entries of its current term (§5.4.2). Entry 2 keeps its original term, 2, and n1
      leads term 4.
    do: [deliver n1 n3, deliver n3 n1]
    expect: [n1 n2 n3 have log 1 2, n1 has commit index 0]
    happened: A majority stores entry 2, and n1 knows it, but n1 did not commit the entry.
  - say: n1 appends entry 3 in term 4, but the messages are lost.
    do: [at n1 set x 4, drop all]
    expect: [n1 has log 1 2 4, n2 n3 have log 1 2, n4 has log 1, n5 has log 1 3]
    happened: This is panel (c).
  - say: n1 crashes, and n5 restarts. Its requests for term 4 are lost, so it tries again in term 5.
    do: [kill n1, restart n5, timeout n5, drop all, timeout n5]
    expect: [n1 is dead, n5 campaigns, n5 has term 5, n5 has log 1 3]
    happened: n5 is a candidate in term 5. It lacks the entry of term 2 that a majority stores.
  - ask: Can n5 win this election?
    options: ["Yes, its log is recent enough", "No, its log is too far behind"]
    answer: 1
    because: >-
      Voters compare only the last entries of the logs (§5.4.1). The log of n5 ends in term 3, and the logs of n2, n3
      and n4 end in earlier terms.
    do: [deliver all, deliver all]
    expect: [n5 leads, n2 n3 n4 voted for n5]
    happened: n2, n3 and n4 voted for n5, which leads term 5.
  - say: The first heartbeats of n5 fail the consistency check, and n5 retries.
    do: [deliver all, deliver all]
    expect: [n2 n3 have log 1 2, n4 has log 1, n5 has log 1 3, n5 sends AppendEntries to n2]
    happened: n5 decremented nextIndex to 2 for n2, n3 and n4. Its own entry 2, of term 3, is in flight.
  - ask: What will n2 and n3 do with their entry 2?
    options: ["Keep it, as a majority stores it", "Replace it, as it conflicts"]
    answer: 2
    because: >-
      A follower replaces any entry that conflicts with the leader's. This is safe here, because n1 never committed the
      entry, and no client received a result for it.
    do: deliver all
    expect: [n2 n3 n4 n5 have log 1 3, n1 has log 1 2 4, no violation]
    happened: >-
      This is panel (d), except that n1 is down and keeps its old log. An entry that a majority stored has been
      overwritten.
  - say: The same moves run on a new cluster whose leaders commit any entry that a majority stores, up to panel (b).
    do: [
      sandbox reset, rule current-term-commit off, timeout n2, settle, at n2 set x 1, settle, timeout n1, settle,
      at n1 set x 2, deliver n1 n2, drop all, kill n1, timeout n5, deliver n5 n3, deliver n5 n4, deliver n3 n5,
      deliver n4 n5, at n5 set x 3, drop all
      ]
    expect: [n1 n2 have log 1 2, n3 n4 have log 1, n5 has log 1 3]
    happened: This is panel (b) again.
  - say: n5 crashes. n1 restarts, wins term 4 and sends entry 2 to n3.
    do: [
      kill n5, restart n1, timeout n1, drop all, timeout n1, deliver n1 n2, deliver n1 n3, deliver n2 n1, deliver n3 n1,
      drop n1 n4, drop n1 n4, drop n1 n5, drop n1 n5, deliver all, deliver all
      ]
    expect: [n1 leads, n1 has term 4, n3 has log 1, n1 has commit index 0, n1 sends AppendEntries to n3]
    happened: Entry 2 is in flight to n3, as before.
  - say: n3 stores entry 2 and replies.
    do: [deliver n1 n3, deliver n3 n1]
    expect: [n1 stores x = 2, n1 n2 n3 have log 1 2, n1 has commit index 2, no violation]
    happened: This time, n1 committed entry 2 and applied it. x is 2 on n1.
  - say: n1 appends entry 3, whose messages are lost, and crashes. n5 restarts and campaigns in term 5.
    do: [at n1 set x 4, drop all, kill n1, restart n5, timeout n5, drop all, timeout n5]
    expect: [n1 is dead, n5 campaigns, n5 has term 5, n1 has log 1 2 4, n2 n3 have log 1 2]
    happened: The logs are those of panel (c), but entry 2 of term 2 is committed.
  - ask: How does the commit affect this election?
    options: [The commit keeps n5 from winning, The commit does not stop n5]
    answer: 2
    because: >-
      Voters compare only the last entries of the logs, which are the same as before. A leader without a committed entry
      violates Leader Completeness (Figure 3).
    do: [deliver all, deliver all]
    expect: [n5 leads, n5 has log 1 3, violates committedEntryLost]
    happened: n5 leads term 5 without the committed entry.
  - say: The first heartbeats of n5 fail the consistency check, and n5 retries.
    do: [deliver all, deliver all]
    expect: [n2 n3 have log 1 2, n5 sends AppendEntries to n2, n5 sends AppendEntries to n3]
    happened: n2 and n3 still store the committed entry. The entry of term 3 is in flight to them.
  - say: The requests arrive.
    do: deliver all
    expect: n2 n3 n4 n5 have log 1 3
    happened: n2 and n3 overwrote a committed entry.
  - say: The replies reach n5.
    do: deliver all
    expect: [n5 has commit index 2, n5 stores x = 3, violates committedEntryLost]
    happened: >-
      At index 2, n1 applied x = 2 and n5 applied x = 3. This violates State Machine Safety (Figure 3), and it is why a
      leader counts replicas only for entries of its own term.
