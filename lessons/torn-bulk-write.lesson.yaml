title: A torn bulk write
about: A transfer is one log record with one checksum, so both accounts change or neither does.
format: 3
sandbox: paper
earlier-checksums: ["e9cfe49b"]
steps:
  - show: disk
    do: [timeout n1, settle, bulk-set alice=100 bob=100, settle]
    expect: [n1 leads, n1 n2 n3 have log 1, n1 stores alice = 100, n1 stores bob = 100]
    happened: Alice and Bob have 100 each. One bulk write set both keys, in one record.
  - say: >-
      Alice pays Bob 30 in one bulk write. The disk of n1 will fail halfway through the write, and the messages to the
      followers will be lost.
    do:
      - fault n1 torn-write
      - at n1 bulk-set alice=70 memo="Alice pays Bob 30. This note makes the record long enough that a write which stops halfway stores the new balance of Alice, but not the new balance of Bob." bob=130
    expect: [refused, n1 is dead]
  - do: drop all
    expect: n2 n3 have log 1
    happened: n1 exited. Its log ends in a torn record, which has Alice's new balance but not Bob's.
  - ask: n1 restarts and is elected again. What are the balances?
    options: ["Alice 70, Bob 100", "Alice 100, Bob 100", "Alice 70, Bob 130"]
    answer: 2
    because: >-
      The checksum covers the whole record and does not match, so recovery discards all of it. The transfer was never
      acknowledged.
    do: [restart n1, timeout n1, settle, at n1 set audit 1, settle]
    expect: [n1 n2 n3 have log 1 2, n1 stores alice = 100, n1 stores bob = 100]
    happened: n1 discarded the torn record and committed another write in its place. Neither balance changed.
  - say: The transfer runs again and is torn again. This time, the messages that n1 sent during its write arrive.
    do:
      - fault n1 torn-write
      - at n1 bulk-set alice=70 memo="Alice pays Bob 30. This note makes the record long enough that a write which stops halfway stores the new balance of Alice, but not the new balance of Bob." bob=130
    expect: [refused, n1 is dead]
  - do: settle
    expect: n2 n3 have log 1 2 2
    happened: The record is torn on n1 and intact on n2 and n3. The client received no reply, as before.
  - ask: n1 restarts, and n2 is elected. What are the balances on n1?
    options: ["Alice 70, Bob 100", "Alice 100, Bob 100", "Alice 70, Bob 130"]
    answer: 3
    because: >-
      n1 discards its torn copy and receives the whole record from n2. A client that loses its connection cannot know
      whether its write took effect, but the write never takes effect in part.
    do: [restart n1, timeout n2, settle, at n2 set audit 2, settle, timeout n2, settle]
    expect: [n1 n2 n3 have log 1 2 2 3, n1 stores alice = 70, n1 stores bob = 130, no violation]
    happened: n2 committed the transfer together with a new write. Both balances changed, and they still total 200.
