title: A split vote
about: Two candidates tie, and one vote per term keeps both from winning (§5.2).
format: 3
sandbox: paper
nodes: 4
earlier-checksums: ["b67d561a"]
steps:
  - show: stage
    introduce: [nodes, roles, terms, controls, messages, votes]
    expect: no leader
    happened: This cluster has four nodes, so a majority is three. It has no leader yet.
  - say: The election timers of n1 and n2 expire at the same moment.
    do: [timeout n1, timeout n2]
    expect: [n1 campaigns, n2 campaigns, n1 n2 have term 1, n1 voted for n1, n2 voted for n2]
    happened: n1 and n2 are both candidates in term 1. Each voted for itself.
  - say: The request from n1 reaches n3 first, and the request from n2 reaches n4 first.
    do: [deliver n1 n3, deliver n2 n4]
    expect: [n1 n3 voted for n1, n2 n4 voted for n2]
    happened: n3 voted for n1, and n4 voted for n2.
  - ask: Next, n3 and n4 each receive the request of the other candidate. What will they do?
    options: ["Reject it, as they have voted", "Grant it, as the terms are equal"]
    answer: 1
    because: A node votes for at most one candidate per term, in the order in which the requests arrive (§5.2).
    do: [deliver n2 n3, deliver n1 n4]
    expect: [n3 voted for n1, n4 voted for n2]
    happened: n3 and n4 rejected the second request.
  - ask: The remaining messages are about to arrive. Which node will lead term 1?
    options: [The one with the lower ID, Both n1 and n2, Neither n1 nor n2]
    answer: 3
    because: Each candidate has two votes and needs three. This is a split vote, and term 1 has no leader (§5.2).
    do: settle
    expect: [no leader, n1 campaigns, n2 campaigns, n1 n3 voted for n1, n2 n4 voted for n2]
    happened: n1 and n2 are still candidates.
  - ask: The candidates will try again when their timers expire. What makes another tie unlikely?
    options: [Timeouts are random, The lower node ID wins, The voters switch sides]
    answer: 1
    because: >-
      Each candidate draws a new random timeout for every election, so one node usually collects its votes before
      another timer expires (§5.2).
    do: timeout n2
    expect: [n2 campaigns, n2 has term 2, n1 has term 1]
    happened: The timer of n2 expired first, and n2 is a candidate in term 2.
  - say: The requests of n2 arrive, and the nodes reply.
    do: [deliver all, deliver all]
    expect: [n2 leads, n1 n2 n3 n4 have term 2, n1 n3 n4 voted for n2, no violation]
    happened: In the new term, every node could vote again. n2 won term 2.
  - say: The same election starts on a new cluster without the one-vote rule.
    do: [sandbox reset, rule one-vote off, timeout n1, timeout n2, deliver n1 n3, deliver n2 n4]
    expect: [n1 n3 voted for n1, n2 n4 voted for n2, no violation]
    happened: As before, n3 voted for n1, and n4 voted for n2. But a node may now vote again in the same term.
  - say: n3 and n4 each receive the request of the other candidate.
    do: [deliver n2 n3, deliver n1 n4]
    expect: [n3 voted for n2, n4 voted for n1, violates oneVoteATerm]
    happened: n3 and n4 have each voted for both candidates. Their replies are in flight.
  - ask: Which node will lead term 1 when these replies arrive?
    options: [The one with the lower ID, Both n1 and n2, Neither n1 nor n2]
    answer: 2
    because: >-
      Any two majorities share a node, but that prevents a second leader only if the shared node votes once. Two leaders
      in one term violate Election Safety (Figure 3).
    do: [deliver n3 n1, deliver n4 n1, deliver n3 n2, deliver n4 n2]
    expect: [n1 leads, n2 leads, n1 n2 have term 1, violates oneLeaderATerm]
    happened: n1 and n2 each counted three votes, and both lead term 1.
