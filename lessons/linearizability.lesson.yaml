title: What linearizable means
about: Each operation takes effect at one instant between its request and its reply.
format: 3
isolated: true
steps:
  - show: clients
    say: Three nodes store the key x, but clients should see one copy of it. Alice will set x to 1, and then Bob will read it.
    do:
      - alice: set x 1
      - bob: get x
    expect: answer 1
    happened: Bob read 1. Each bar runs from a request to its reply, and its mark shows when the operation took effect.
  - say: Alice will set x to 2, but her request will be delayed on its way.
    do:
      - hold-request alice
      - alice: set x 2
    pending: alice
    expect: alice waits
    happened: Alice is waiting for her reply, so her bar has no end yet.
  - ask: Bob reads x while Alice waits. Which values does linearizability allow?
    options: [Only 1, Only 2, Either 1 or 2]
    answer: 3
    because: Operations that overlap can take effect in either order. Neither client knows where its mark is.
    do:
      - bob: get x
      - release-request alice
    expect: [bob receives 1, alice receives OK]
    happened: Bob read 1. Alice started first, but her write took effect after his read.
  - say: Alice will set x to 3, and her reply will be lost. Then Bob will read x.
    do:
      - lose-reply alice
      - alice: at leader set x 3
    expect: refused
  - do:
      - bob: get x
    expect: answer 3
    happened: Bob read 3, although Alice does not know whether her write took effect.
  - ask: Carol reads x after Bob's read has finished. Which values does linearizability allow?
    options: [Only 2, Only 3, Either 2 or 3]
    answer: 2
    because: The write took effect before Bob's read, which ended before Carol's began. A later read cannot return an older value.
    do:
      - carol: get x
    expect: [answer 3, linearizable]
    happened: Carol read 3. From left to right, the marks form one order in which every read returns the latest write.
  - say: >-
      A history is linearizable if every operation can be given such a mark inside its bar. Your program can then treat
      the cluster as one copy of the data.
