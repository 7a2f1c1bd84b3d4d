title: "Challenge: Figure 8 on three nodes"
about: Without the current-term rule, commit an old entry and then lose it (§5.4.2).
format: 3
sandbox: legacy-paper
earlier-checksums: ["a2c69a0c"]
steps:
  - show: log
    do: [
      timeout n1, settle, at n1 set x a, drop all, timeout n3, deliver all, deliver all, at n3 set x b, drop all,
      kill n3
      ]
    expect: [n1 has log 1, n2 has an empty log, n3 has log 2, n3 is dead, no leader, no violation]
    happened: >-
      At index 1, n1 has an entry of term 1, and n3 has an entry of term 2. In this challenge, a leader commits any
      entry that a majority stores.
  - goal: Commit the entry of n1, and then elect a leader that does not have it.
    rule: current-term-commit
    hints:
      - >-
        Elect n1 and let it copy its entry to n2. Do not write, because an entry of a later term would keep n3 from
        winning.
      - >-
        The log of n3 ends in a later term than the log of n2, so n2 can vote for n3. Kill n1 before you restart n3, so
        that n1 cannot repair that log.
      - n2 has already voted in term 3. Choose Time out on n3 twice, and then Settle.
    solution: [timeout n1, settle, kill n1, restart n3, timeout n3, timeout n3, settle]
    expect: violates committedEntryLost
    happened: Without the rule, a committed entry was lost.
  - say: >-
      With the rule, a leader does not commit an entry of an earlier term by counting replicas. Another leader may still
      replace that entry, but no committed entry is lost (§5.4.2).
