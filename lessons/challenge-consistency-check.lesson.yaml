title: "Challenge: logs that disagree"
about: Without the consistency check, make two logs share an entry but differ before it (§5.3).
format: 3
sandbox: legacy-paper
earlier-checksums: ["d3f7f329"]
steps:
  - show: log
    do: [
      timeout n1, settle, at n1 set x a, drop all, timeout n2, deliver n2 n3, deliver n3 n2, drop all, at n2 set x b,
      deliver n2 n3, deliver n3 n2, drop all
      ]
    expect: [n1 has log 1, n2 n3 have log 2, no violation]
    happened: >-
      At index 1, n1 has an entry of term 1, and n2 and n3 have an entry of term 2. In this challenge, followers do not
      compare prevLogTerm.
  - goal: Make two logs share an entry but differ at an earlier index.
    rule: consistency-check
    hints:
      - >-
        n2 still has to send entry 1 to n1, which would repair that log. A new leader starts at the end of its own log
        instead.
      - Choose Time out on n3, and then Settle.
      - Choose Write on n3, and deliver the new entry to n1.
    solution: [timeout n3, settle, at n3 set x 1, settle]
    expect: violates logsMatch
    happened: Two logs had an entry with the same index and term, but differed before it.
  - say: >-
      With the check, a follower rejects an entry unless the entry before it matches the leader's. That keeps the logs
      identical up to any entry that they share (Log Matching, §5.3).
