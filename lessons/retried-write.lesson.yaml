title: A retried write
about: A client that gets no reply must retry, and the write must still be applied only once (§8).
format: 3
sandbox: paper
earlier-checksums: ["9a0a568e"]
steps:
  - show: stage
    do: [timeout n1, settle]
    expect: [n1 leads, n1 has term 1, n1 n2 n3 have an empty log]
    happened: n1 leads term 1, and the logs are empty.
  - say: A client asks n1 to increment x. The request carries a client ID and a serial number.
    do: [at n1 incr x, deliver n1 n2, deliver n1 n3]
    expect: [n1 n2 n3 have log 1, n1 has commit index 0, pending]
    happened: All three nodes store the increment. n1 has no acknowledgement yet, so the client is still waiting.
  - say: n1 crashes before it can reply.
    do: [kill n1, drop all]
    expect: [n1 is dead, refused, nothing pending]
    happened: The client's connection is closed. The client cannot tell whether its increment will be applied.
  - say: n2 times out and asks for votes.
    do: [timeout n2, deliver n2 n3, deliver n3 n2, drop all]
    expect: [n2 leads, n2 has term 2, n2 n3 have log 1]
    happened: n2 leads term 2. The increment is still in its log.
  - say: The client sends the same request to n2, with the same client ID and serial number.
    do: [retry n2, deliver n2 n3]
    expect: [n2 n3 have log 1 2, n2 has commit index 0, pending]
    happened: The logs of n2 and n3 now hold the increment twice.
  - ask: The next acknowledgement commits both entries. What will x be?
    options: [x = 1, x = 2, The retry fails]
    answer: 1
    because: >-
      The state machine keeps each client's latest serial number and its reply. Entry 2 repeats that number, so the state
      machine returns the stored reply and does not increment x again (§8).
  - do: deliver n3 n2
    expect: [n2 has commit index 2, answer 1, n2 stores x = 1, no violation]
    happened: n2 committed both entries, and the client received 1.
  - say: The same schedule runs on a new cluster, but the requests carry no client ID or serial number.
    do: [
      sandbox reset, rule sessions off, timeout n1, settle, at n1 incr x, deliver n1 n2, deliver n1 n3, kill n1,
      drop all
      ]
  - do: [timeout n2, deliver n2 n3, deliver n3 n2, drop all, retry n2, deliver n2 n3]
    expect: [n1 is dead, n2 leads, n2 n3 have log 1 2, n2 has commit index 0, pending]
    happened: Again, n1 has crashed, the client has retried, and two logs hold the increment twice.
  - ask: The client wanted one increment. What will x be this time?
    options: [x = 1, x = 2, The retry fails]
    answer: 2
    because: >-
      Nothing marks entry 2 as a repetition. The logs agree, so replication is correct, but one operation took effect
      twice. Linearizability requires exactly once (§8).
  - do: deliver n3 n2
    expect: [n2 has commit index 2, answer 2, n2 stores x = 2]
    happened: n2 applied both entries, and the client received 2.
  - say: >-
      In the paper, the leader crashes after it commits the entry. Here it crashed just before, which looks the same to
      the client. The sandbox also gives each write its own client ID, so that several writes can be pending.
