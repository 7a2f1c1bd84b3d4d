title: Figure 8
about: An entry of an earlier term is on a majority and is still overwritten (§5.4.2).
sandbox: true
nodes: 5
steps:
  - show: log
    say: >-
      The nodes n1 to n5 are the servers S1 to S5 of Figure 8. First, all of them store an entry of term 1, and n1 is
      elected in term 2.
    do: [timeout n2, settle, at n2 set x 1, settle, timeout n1, settle]
    expect: [n1 leads, n1 has term 2, n1 n2 n3 n4 n5 have log 1]
  - say: (a) n1 appends entry 2, which sets x to 2. Only n2 receives it.
    do: [at n1 set x 2, deliver n1 n2, drop all]
    expect: [n1 n2 have log 1 2, n3 n4 n5 have log 1]
  - say: (b) n1 crashes. n3 and n4 elect n5 in term 3. n5 appends its own entry 2, which reaches no other node.
    do: [kill n1, timeout n5, deliver n5 n3, deliver n5 n4, deliver n3 n5, deliver n4 n5, at n5 set x 3, drop all]
    expect: [n5 leads, n5 has log 1 3, n3 n4 voted for n5]
  - say: (c) n5 crashes and n1 restarts. Its requests for term 3 are lost, and it wins term 4 with the votes of n2 and n3.
    do: [kill n5, restart n1, timeout n1, drop all, timeout n1, deliver n1 n2, deliver n1 n3, deliver n2 n1, deliver n3 n1]
    expect: [n1 leads, n1 has term 4]
  - say: n1 sends heartbeats. The replies and an empty AppendEntries show that n2 already has entry 2.
    do: [drop all, timeout n1, deliver n1 n2, deliver n2 n1, deliver n1 n2, deliver n2 n1]
  - ask: n1 now copies entry 2 to n3, so three of five nodes store it. Does n1 commit entry 2?
    options: ["Yes, a majority stores it", "No, it is from an earlier term"]
    answer: 2
    because: >-
      A leader counts replicas only for entries of its current term (§5.4.2). Entry 2 keeps its original term, 2, and n1
      leads term 4. The commit index is volatile, so it has been 0 since n1 restarted.
  - do: [deliver n1 n3, deliver n3 n1, deliver n1 n3, deliver n3 n1, deliver n1 n3, deliver n3 n1]
    expect: [n1 n2 n3 have log 1 2, n1 has commit index 0]
  - say: n1 appends entry 3 in term 4, but the messages are lost. The logs now match panel (c).
    do: [at n1 set x 4, drop all]
    expect: [n1 has log 1 2 4]
  - ask: (d) n1 crashes, and n5 restarts and campaigns. It lacks the entry that a majority stores. Can it win term 5?
    options: ["Yes", "No, the election restriction prevents it"]
    answer: 1
    because: >-
      The log of n5 ends in term 3, and the logs of n2, n3 and n4 end in earlier terms, so all three voted for it. n5
      then overwrote entry 2. This is safe, because that entry was never committed or applied.
  - do: [kill n1, restart n5, timeout n5, drop all, timeout n5, settle, timeout n5, settle]
    expect: [n5 leads, n5 has term 5, n2 n3 n4 n5 have log 1 3, n5 has commit index 0, no violation]
  - say: >-
      In the alternative (e), n1 replicates its entry of term 4 to a majority before it crashes. That commits entries 2
      and 3 together, and n5 can no longer win. Back in (d), n5 now commits its own entry 2 in
      the same way, through an entry of term 5.
    do: [at n5 set y 1, settle]
    expect: [n2 n3 n4 n5 have log 1 3 5, n5 has commit index 3, no violation]
  - say: The same schedule now runs on a new cluster whose leaders commit any entry that a majority stores. First come (a) and (b).
    do: [sandbox reset, rule current-term-commit off]
  - do: [timeout n2, settle, at n2 set x 1, settle, timeout n1, settle]
  - do: [at n1 set x 2, deliver n1 n2, drop all]
  - do: [kill n1, timeout n5, deliver n5 n3, deliver n5 n4, deliver n3 n5, deliver n4 n5, at n5 set x 3, drop all]
    expect: [n1 n2 have log 1 2, n3 n4 have log 1, n5 has log 1 3]
  - say: (c) n1 wins term 4 and copies entry 2 to n3. This time it commits and applies the entry, so x is 2.
    do: [kill n5, restart n1, timeout n1, drop all, timeout n1, deliver n1 n2, deliver n1 n3, deliver n2 n1, deliver n3 n1]
  - do: [drop all, timeout n1, deliver n1 n2, deliver n2 n1, deliver n1 n2, deliver n2 n1]
  - do: [deliver n1 n3, deliver n3 n1, deliver n1 n3, deliver n3 n1, deliver n1 n3, deliver n3 n1]
  - do: [at n1 set x 4, drop all]
    expect: [n1 stores x = 2, n1 has log 1 2 4, n2 n3 have log 1 2, n1 has commit index 2, no violation]
  - ask: (d) n1 crashes, and n5 campaigns again. What happens to the committed entry?
    options: ["It survives, because n5 cannot win", It is overwritten]
    answer: 2
    because: >-
      Voters compare only the ends of the logs, which are the same as before. n1 applied x = 2 at index 2, and n5 applied
      x = 3 at the same index. This violates Leader Completeness and State Machine Safety (Figure 3).
  - do: [kill n1, restart n5, timeout n5, drop all, timeout n5, settle, timeout n5, settle]
    expect: [n5 stores x = 3, n5 leads, n2 n3 n4 n5 have log 1 3, violates committedEntryLost]
