title: A split vote
about: Two candidates tie, and one vote per term keeps both from winning (§5.2).
sandbox: true
nodes: 4
steps:
  - show: stage
    say: This cluster has four nodes, so a majority is three. The election timers of n1 and n2 expire at the same moment.
    do: [timeout n1, timeout n2]
    expect: [n1 campaigns, n2 campaigns, n1 n2 have term 1]
  - say: The request from n1 reaches n3 first, and the request from n2 reaches n4 first.
    do: [deliver n1 n3, deliver n2 n4]
    expect: [n1 n3 voted for n1, n2 n4 voted for n2]
  - ask: All remaining requests and replies are delivered. Which node leads term 1?
    options: ["n1, which has the lower ID", Both n1 and n2, No node]
    answer: 3
    because: >-
      A node has one vote per term and gives it to the first eligible candidate that asks. Each candidate has two votes
      and needs three, so term 1 has no leader (§5.2).
  - do: settle
    expect: [no leader, n1 n3 voted for n1, n2 n4 voted for n2]
  - ask: The candidates try again in a new term when their timers expire. What makes another tie unlikely?
    options: [The lower node ID wins, Randomized election timeouts, The voters switch sides]
    answer: 2
    because: >-
      Each node draws a new random timeout for every election, so one node usually collects its votes before another
      timer expires (§5.2). Here the timer of n2 expired first.
  - do: [timeout n2, settle]
    expect: [n2 leads, n1 n2 n3 n4 have term 2, no violation]
  - say: The same schedule now runs on a new cluster without the one-vote rule, so a node can vote again in the same term.
    do: [sandbox reset, rule one-vote off, timeout n1, timeout n2, deliver n1 n3, deliver n2 n4]
    expect: [n1 n3 voted for n1, n2 n4 voted for n2]
  - ask: The remaining messages are delivered again. Which node leads term 1 this time?
    options: ["n1, which has the lower ID", Both n1 and n2, No node]
    answer: 2
    because: >-
      Any two majorities share a node. That prevents a second leader only if the shared node votes once. Two leaders of
      one term violate Election Safety (Figure 3), and they can create different entries with the same index and term.
  - do: settle
    expect: [n1 leads, n2 leads, n1 n2 have term 1, violates oneVoteATerm, violates oneLeaderATerm]
