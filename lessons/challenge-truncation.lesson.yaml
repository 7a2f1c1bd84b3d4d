title: "Challenge: find the bug"
about: A follower deletes every entry after a request's last one. Show a sequence that loses a committed entry (§5.3).
format: 3
sandbox: legacy-paper
steps:
  - show: stage
    do: ['rule truncation = "true"', timeout n1, settle]
    expect: [n1 leads, no violation]
    happened: >-
      n1 is the leader. In this cluster, a follower that accepts an AppendEntries always deletes its entries after the
      request's last one, even if none conflicts.
  - goal: Show a sequence of moves that loses a committed entry.
    rule: truncation
    hints:
      - The network can reorder messages. Which request would end before an entry that a follower already stores?
      - Choose Time out on n1 to send a heartbeat, and leave it in flight. Then commit a write with n2 only.
      - Deliver the old heartbeat to n2. Then elect n2 with the vote of n3.
    solution: [timeout n1, at n1 set x 1, deliver 11, deliver n2 n1, deliver n1 n2, timeout n2, deliver n2 n3, deliver n3 n2]
    expect: violates committedEntryLost
    happened: A delayed request deleted an entry that its follower had acknowledged.
  - say: >-
      The leader counts an acknowledged entry as stored. A follower therefore deletes entries only from the first
      conflict on, and an old request, which has no conflict, deletes nothing (Figure 2, AppendEntries, step 3).
