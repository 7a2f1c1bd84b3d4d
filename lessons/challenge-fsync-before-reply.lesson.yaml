title: "Challenge: a write that disappears"
about: Without fsync, lose a write that the cluster has acknowledged (Figure 2).
format: 3
sandbox: legacy-paper
earlier-checksums: ["eed7023d"]
steps:
  - show: log
    do: [timeout n1, settle]
    expect: [n1 leads, n1 n2 n3 have an empty log, no violation]
    happened: >-
      n1 leads term 1, and all logs are empty. In this challenge, nodes acknowledge entries without fsync, so new
      entries are only in memory.
  - goal: Commit a write, and then elect a leader that does not have it.
    rule: fsync-before-reply
    hints:
      - >-
        Choose Write on n1, and then Settle. Kill does not lose the entry, because the operating system still has it.
        Power cut does.
      - A node that still has the entry rejects a candidate that lacks it, so two nodes must lose it.
      - Cut the power of n2 and n3, and restart both. Choose Time out on n2, and then Settle.
    solution: [at n1 set x 1, settle, power-cut n2, power-cut n3, restart n2, restart n3, timeout n2, settle]
    expect: violates committedEntryLost
    happened: Without the rule, a committed entry was lost.
  - say: >-
      A commit relies on a majority that keeps the entry through a crash. This is why a node writes its log to stable
      storage before it replies (Figure 2).
