title: "Challenge: a stale read"
about: Without read confirmation, make a read return a value that was already replaced (§8).
format: 3
sandbox: legacy-paper
earlier-checksums: ["043539da"]
steps:
  - show: stage
    do: [timeout n1, settle, at n1 set x old, settle]
    expect: [n1 leads, n1 stores x = old, nothing pending, no violation]
    happened: n1 leads term 1, and x is "old". In this challenge, a leader answers reads without contacting other nodes.
  - goal: Make a read return an old value of x after a newer write has been acknowledged.
    rule: read-confirmation
    hints:
      - A leader keeps its role until it sees a higher term. Keep n1 from seeing one.
      - Choose Partition, Isolate the leader. Choose Time out on n2, and then Settle.
      - Choose Write on n2, and then Settle. Then choose Read on n1.
    solution: [partition n1, timeout n2, settle, at n2 set x 1, settle, at n1 get x]
    expect: violates linearizable
    happened: A read missed a write that had already been acknowledged.
  - say: >-
      With the rule, a leader exchanges heartbeats with a majority before it answers a read. A deposed leader cannot
      complete that exchange (§8).
