title: "Challenge: a leader that is behind"
about: Without the election restriction, elect a leader that lacks a committed entry (§5.4.1).
format: 3
sandbox: legacy-paper
earlier-checksums: ["1590e447"]
steps:
  - show: log
    do: [timeout n1, settle]
    expect: [n1 leads, n1 n2 n3 have an empty log, no violation]
    happened: n1 leads term 1, and all logs are empty. In this challenge, voters do not compare logs.
  - goal: Commit a write, and then elect a leader that does not have it.
    rule: election-restriction
    hints:
      - A write is committed when two of the three nodes store it.
      - Choose Write on n1. Drop the AppendEntries to n3, and then choose Settle.
      - Choose Time out on n3, and then Settle.
    solution: [at n1 set x 1, drop n1 n3, settle, timeout n3, settle]
    expect: violates committedEntryLost
    happened: Without the rule, a committed entry was lost.
  - say: >-
      Every majority of voters includes a node that stores the committed entry. With the restriction, that node rejects
      a candidate whose log is less up to date (§5.4.1).
