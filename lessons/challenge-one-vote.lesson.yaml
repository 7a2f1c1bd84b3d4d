title: "Challenge: two leaders"
about: Without the one-vote rule, elect two leaders in one term (§5.2).
format: 3
sandbox: legacy-paper
earlier-checksums: ["11344e5f"]
steps:
  - show: stage
    expect: [no leader, no violation]
    happened: The cluster has no leader. In this challenge, a node can vote for several candidates in the same term.
  - goal: Elect two leaders in the same term.
    rule: one-vote
    hints:
      - You need two candidates in one term. Each needs one vote besides its own.
      - Choose Time out on n1 and on n2 before you deliver any message.
      - Deliver both requests to n3, and then both of its replies.
    solution: [timeout n1, timeout n2, deliver n1 n3, deliver n2 n3, deliver n3 n1, deliver n3 n2]
    expect: violates oneLeaderATerm
    happened: Two nodes were elected in the same term.
  - say: >-
      Any two majorities share a node. If that node votes only once per term, at most one candidate can win (Election
      Safety, §5.2).
