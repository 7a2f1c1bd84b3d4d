title: Five nodes in three regions
about: A write takes a round trip from the leader to its nearest majority, so it matters where the leader is.
format: 4
nodes: 5
isolated: true
timeouts: { n1: 600, n2: 700, n3: 800, n4: 900, n5: 1000 }
labels: { n1: Virginia, n2: Virginia, n3: Oregon, n4: Oregon, n5: Singapore }
steps:
  - show: nodes
    say: >-
      n1 and n2 are in Virginia, n3 and n4 in Oregon, and n5 in Singapore. Each message will get a simulated delay: 30 ms
      between Virginia and Oregon, and 100 ms to or from Singapore.
    do: step-down leader n5
    expect: [n5 leads within 60s, all level within 60s]
  - do: [
      slow n1 n3 30, slow n1 n4 30, slow n2 n3 30, slow n2 n4 30, slow n1 n5 100, slow n2 n5 100, slow n3 n5 100,
      slow n4 n5 100
      ]
    expect: n5 leads
    happened: n5 leads from Singapore. Each link shows its delay, and a round trip takes twice as long.
  - say: Only the links between nodes are delayed, so a client's bar will show the round trips plus the nodes' own work. A busy machine adds to that.
  - show: clients
    ask: Alice writes to the leader in Singapore. How long does her write take at least?
    options: [60 ms, 200 ms, 800 ms]
    answer: 2
    because: The leader needs two other nodes for a majority. It contacts all four in parallel, and each round trip takes 2 × 100 ms.
    period: new
    do:
      - alice: at n5 set cart 1
    expect: takes at least 190ms
    happened: The write waited for a round trip from Singapore.
  - ask: Alice reads the key from the same leader. How long does her read take at least?
    options: [No round trip, 60 ms, 200 ms]
    answer: 3
    because: Before it answers, the leader confirms with a majority that it still leads. Only a stale read or a leader lease avoids that.
    do:
      - alice: at n5 get cart
    expect: [answer 1, takes at least 190ms]
    happened: The read waited for a round trip too.
  - say: The leadership will move to n1 in Virginia.
    do: step-down leader n1
    expect: [n1 leads within 60s, all level within 60s]
    happened: n1 leads. A round trip takes 2 × 30 ms to Oregon, and 2 × 100 ms to Singapore.
  - ask: Alice writes to the leader in Virginia. How long does her write take at least?
    options: [No round trip, 60 ms, 200 ms]
    answer: 2
    because: n1 and n2 are only two of five. A node in Oregon completes the majority, so the leader need not wait for Singapore.
    do:
      - alice: at n1 set cart 2
    expect: takes at least 55ms
    happened: The write waited for the third copy.
  - say: Oregon will fail, with both of its nodes.
    do: [kill n3, kill n4]
    expect: [n3 is dead, n4 is dead]
    happened: n3 and n4 are down.
  - ask: What happens to Alice's next write?
    options: [It fails, It takes about 60 ms, It takes 200 ms or more]
    answer: 3
    because: No region has a majority, so the cluster survives the loss of any one. But the third copy is now in Singapore.
    do:
      - alice: at n1 set cart 3
    expect: takes at least 190ms
    happened: The write succeeded, but waited for Singapore.
  - say: >-
      Put the leader where its nearest majority is close, and near the clients that use it most. A real client also pays
      for its own round trip to the leader.
