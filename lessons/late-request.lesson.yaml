title: A late request
about: A timeout does not cancel a request. It can arrive later and undo a newer write.
format: 4
isolated: true
steps:
  - show: clients
    say: Alice's parcel is addressed to Paris. She will change that to Oslo, but her request will be delayed for longer than she waits.
    do:
      - set city Paris
      - hold-request alice
      - alice: at leader set city Oslo
    expect: refused
    happened: Alice timed out and closed her connection. Her request is still on its way.
  - say: Alice changes her mind. On a new connection, she will set the city to Rome and read it back.
    do:
      - alice: set city Rome
      - alice: get city
    expect: answer Rome
    happened: The write was acknowledged, and Alice read Rome.
  - ask: The first request finally arrives. Which city will the courier read?
    options: [Paris, Oslo, Rome]
    answer: 2
    because: A timeout only ends the client's wait. The cluster orders writes as they arrive, and cannot tell that this one is old.
    do:
      - release-request alice
      - courier: get city
    expect: [answer Oslo, linearizable]
    happened: The late request undid the newer one. A write with an unknown outcome can take effect at any later time.
  - say: >-
      The story starts again from Paris. Alice will now use compare-and-swap: set Oslo only if the city is still Paris.
      This request is delayed too.
    period: new
    do:
      - alice: set city Paris
      - hold-request alice
      - alice: at leader cas city Paris Oslo
    expect: refused
  - do:
      - alice: cas city Paris Rome
      - alice: get city
    expect: answer Rome
    happened: Alice timed out again, and then changed Paris to Rome.
  - ask: The delayed compare-and-swap arrives. Which city will the courier read?
    options: [Paris, Oslo, Rome]
    answer: 3
    because: The request states the value that it replaces. The city is no longer Paris, so it changes nothing.
    do:
      - release-request alice
      - courier: get city
    expect: [answer Rome, linearizable]
    happened: The newer write survived. If a value can return, as Paris could, compare the key's revision instead.
