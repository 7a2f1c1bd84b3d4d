title: A lease and a fencing token
about: A lease expires while its holder is held up. Only a check at the write keeps the former holder out.
format: 4
isolated: true
steps:
  - show: clients
    say: >-
      Only the holder of a lock may write a report. The lock is a lease: it expires, in case its holder crashes. Alice
      will take it for 3 seconds, and her write will be held up.
    do:
      - alice: set lock alice --only-if absent --ttl 3s
      - hold-request alice
      - alice: set report by-alice
    pending: alice
    expect: [alice waits, $leader stores no lock within 60s]
    happened: The lease has expired, and Alice's write is still on its way. A long garbage collection has the same effect.
  - say: Bob will take the free lock for an hour, and write the report.
    do:
      - bob: set lock bob --only-if absent --ttl 1h
      - bob: set report by-bob
    expect: [n1 stores lock = bob, n1 stores report = by-bob]
    happened: Bob holds the lock, and has written the report.
  - ask: Alice's write arrives now. Whose report will Bob read?
    options: [His own, The one by Alice, Neither]
    answer: 2
    because: Nothing ties the write to the lock. Checking the lease first would not help, because the delay can follow the check.
    do:
      - release-request alice
      - bob: get report
    expect: [answer by-alice, alice receives OK]
    happened: Alice overwrote the report while Bob held the lock.
  - say: >-
      Bob releases the lock. Taking it now also increments a counter, the fencing token, and a write requires that its
      token is still the latest.
    period: new
    do:
      - bob: delete lock
      - alice: txn if lock missing then set lock alice --ttl 3s; incr token
      - hold-request alice
      - alice: txn if token = 1 then set report by-alice
    pending: alice
    expect: [alice waits, $leader stores token = 1, $leader stores no lock within 60s]
    happened: Alice received token 1. Her write is held up again, and her lease has expired.
  - say: Bob will take the lock, and write the report with his token.
    do:
      - bob: txn if lock missing then set lock bob --ttl 1h; incr token
      - bob: txn if token = 2 then set report by-bob
    expect: [n1 stores token = 2, n1 stores report = by-bob]
    happened: Bob received token 2, and has written the report.
  - ask: Alice's write arrives with token 1. Whose report will Bob read?
    options: [His own, The one by Alice, Neither]
    answer: 1
    because: The store checks the token and writes in one atomic step, so no delay can separate the two.
    do:
      - release-request alice
      - bob: get report
    expect: [answer by-bob, linearizable]
    happened: Alice's write changed nothing. A separate storage service must itself reject tokens below the highest that it has seen.
