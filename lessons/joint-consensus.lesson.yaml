title: Changing members with joint consensus
about: A new node replaces the leader, and at no point can two majorities decide independently (§6, Figures 10 and 11).
format: 3
sandbox: paper
earlier-checksums: ["0389aa06"]
steps:
  - show: stage
    do: [timeout n1, settle, set x 1, settle]
    expect: [n1 leads, n1 has commit index 1, n1 n2 n3 have voters n1 n2 n3]
    happened: n1 leads, and the voters are n1, n2 and n3. This configuration is C_old.
  - say: >-
      A new node, n4, is to replace n1. It first joins as a learner, which receives the log but does not count toward a
      majority.
    do: [member add n4, deliver n1 n2, deliver n2 n1]
    expect: [n1 has learners n4, n1 has voters n1 n2 n3, n1 has commit index 2, n4 has an empty log]
    happened: >-
      Entry 2 adds the learner. n1 and n2 committed it while the log of n4 is still empty, so n4 does not know yet that
      it is a member.
  - say: n4 catches up. As a voter with an empty log, it could have delayed commits.
    do: settle
    expect: [n1 n2 n3 n4 have log 1 1, n4 has learners n4]
    happened: n4 has the whole log.
  - ask: >-
      C_new is n2, n3 and n4. Suppose that each node switched directly to C_new, at its own time. What could go wrong?
    options: [Nothing could go wrong, A term could have two leaders, n4 could lose its log]
    answer: 2
    because: >-
      n1 and n2 are a majority of C_old, and n3 and n4 are a majority of C_new. Each pair could elect a leader. Figure 10
      shows this danger for a change from three nodes to five. Raft therefore passes through a joint configuration.
  - do: member replace n1 n4
    expect: [n1 has log 1 1 1, n1 has commit index 2, n1 has voters n1 n2 n3 and n2 n3 n4, n2 n3 n4 have voters n1 n2 n3]
    happened: >-
      n1 appended the joint configuration C_old,new as entry 3. It uses that configuration already, before it is
      committed.
  - ask: n2 stores entry 3 and acknowledges it. Is the entry then committed?
    options: ["Yes, n1 and n2 are a majority", "No, it also needs n3 or n4", "No, it needs all four nodes"]
    answer: 2
    because: >-
      Under C_old,new, commits and elections need a majority of C_old and a majority of C_new (§6). Of the nodes in C_new,
      only n2 has the entry.
  - do: [deliver n1 n2, deliver n2 n1]
    expect: [n2 has voters n1 n2 n3 and n2 n3 n4, n1 has commit index 2, n3 n4 have log 1 1]
    happened: n1 and n2 store entry 3, but it is not committed.
  - say: n4 stores entry 3 and acknowledges it.
    do: [deliver n1 n4, deliver n4 n1]
    expect: [n1 has commit index 3, n1 has log 1 1 1 1, n1 has voters n2 n3 n4, n1 leads]
    happened: Both majorities store C_old,new, so it is committed. n1 appended C_new as entry 4 (Figure 11).
  - ask: n1 still leads, but it is not in C_new. n2 acknowledges entry 4. Is the entry then committed?
    options: ["Yes, two nodes store it", "No, n1 does not count itself"]
    answer: 2
    because: A leader outside C_new keeps replicating, but only the nodes of C_new count toward its majority (§6).
  - do: [deliver n1 n2, deliver n2 n1]
    expect: [n1 n2 have log 1 1 1 1, n1 has commit index 3, n1 leads, pending]
    happened: n1 and n2 store entry 4, but it is not committed.
  - ask: n4 acknowledges entry 4 too. What does n1 do?
    options: [It commits and steps down, It continues as the leader]
    answer: 1
    because: >-
      Once C_new is committed, its nodes can always elect a leader among themselves. A leader outside C_new steps down at
      that point (§6).
  - do: [deliver n1 n4, deliver n4 n1]
    expect: [n1 has commit index 4, n1 follows, no leader, nothing pending, n1 sends TimeoutNow to n2]
    happened: C_new is committed, and n1 has stepped down. It sent TimeoutNow to n2.
  - say: >-
      TimeoutNow is not in the paper, where the others wait for an election timeout. It makes n2 start an election
      immediately (thesis §3.10).
    do: [deliver all, deliver n2 n4, deliver n4 n2]
    expect: [n2 leads, n2 has term 2, n2 n4 voted for n2, n2 n3 n4 have voters n2 n3 n4]
    happened: n2 leads term 2, with the votes of n2 and n4.
  - say: n1 can now be shut down. A client then sends a write.
    do: [kill n1, settle, set x 2, settle]
    expect: [n1 is dead, n2 has commit index 5, n2 n3 n4 have log 1 1 1 1 2, no violation]
    happened: >-
      The new cluster committed the write without n1. The paper allows any change of voters in one joint step. Quorumlab
      adds, removes or replaces one voter at a time.
