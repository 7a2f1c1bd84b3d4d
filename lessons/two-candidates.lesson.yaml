title: Two candidates at once
about: What a split vote is, and two ways out of it.
timeouts: { n1: 200, n2: 200, n3: 200 }
steps:
  - say: All three nodes have the same election timeout here, 200 ms at full speed, and every message between them takes 40 ms. $leader leads in term $term.
    do: [slow n1 n2 40, slow n2 n3 40, slow n1 n3 40]
    expect: writes within 5s
  - ask: The leader dies, and both others miss it at once. If each votes for itself, nobody has two votes of three, and they try again. What ends that in the Raft paper?
    options: [The lower number wins, "Chance: each waits for a time of its own", The clients decide]
    answer: 2
    because: >-
      There each draws its election timeout at random, so that sooner or later one has won before the other tries [E2]. Here
      chance was switched off, and $leader leads in term $term all the same: a node asks whether it could win before it
      campaigns, and of two that ask at once the one with the more up-to-date log goes first, or else the one with the smaller
      number [E12].
  - do: kill leader
    expect: [new leader within 20s, writes within 20s]
  - expect: nothing lost
  - do: heal
    expect: all level within 15s
