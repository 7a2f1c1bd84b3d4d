title: Reading from a follower
about: A read of a follower's own copy can miss your own write, and go back in time.
format: 3
isolated: true
steps:
  - show: clients
    say: Alice will place an order. To spare the leader, her application reads the followers' own copies, with get --stale.
    do: step-down leader n1
    expect: [n1 leads within 60s, all level within 60s]
  - do:
      - alice: set order unpaid
    expect: [n2 stores order = unpaid, n3 stores order = unpaid]
  - do:
      - alice: at n3 get order --stale
    expect: answer unpaid
    happened: The follower n3 had received the write, and returned "unpaid".
  - say: n3 will be partitioned from the other nodes, so that it lags. Then Alice will pay.
    do:
      - partition n3
      - alice: set order paid
    expect: n2 stores order = paid
    happened: n1 and n2 are a majority, so the payment was acknowledged.
  - ask: Alice reloads the page, which reads the copy of n3. What does she see?
    options: [The order is paid, The order is unpaid, An error]
    answer: 2
    because: A stale read contacts no other node, so n3 cannot know what it has missed.
    do:
      - alice: at n3 get order --stale
    expect: answer unpaid
    happened: Alice missed her own write. The guarantee that she lacks is called read-your-writes.
  - say: Bob will check the order. A load balancer sends his stale read to n2.
    do:
      - bob: at n2 get order --stale
    expect: answer paid
    happened: Bob saw that the order is paid.
  - ask: Bob checks again, and the load balancer chooses n3. Can he see an older value than before?
    options: ["Yes", "No"]
    answer: 1
    because: Each follower lags by its own amount. A client that stays with one node avoids this, but can still miss writes.
    do:
      - bob: at n3 get order --stale
    expect: answer unpaid
    happened: Bob went back in time. The guarantee that he lacks is called monotonic reads.
  - ask: Alice sends n3 a normal read, without --stale. What does she see?
    options: [The order is paid, The order is unpaid, An error]
    answer: 3
    because: A follower first asks the leader for the commit index, and n3 cannot reach it. An up-to-date read needs a majority.
    do:
      - alice: at n3 get order
    expect: refused
    happened: The read failed instead of returning an old value.
  - say: The partition will heal, and Alice will repeat the normal read.
    do: heal
    expect: all level within 60s
  - do:
      - alice: at n3 get order
    expect: answer paid
    happened: n3 returned "paid". Use stale reads only where an old value does no harm.
