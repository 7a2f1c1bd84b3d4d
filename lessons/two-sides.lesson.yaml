title: A client on each side
about: The leader is cut off with a client beside it. Why there is no split brain.
steps:
  - say: $leader leads. It is about to be cut off from both others, and a client that reaches only $leader stays with it.
    do: [set lesson:colour green --ttl 1h, partition leader]
    expect: [new leader within 5s, writes within 5s]
  - ask: $former does not know yet that $leader leads now. Its client writes a new colour to it. What is the answer?
    options: ["OK: it believes that it leads", "No answer that counts: it cannot reach a majority", "OK, and the write is undone later"]
    answer: 2
    because: >-
      A write is acknowledged only once a majority has it, and $former has nobody but itself. A leader that has heard no
      majority for a while stops leading. [E8]
  - do: at $former set lesson:colour black --ttl 1h
    expect: refused
  - say: On the other side life goes on.
    do: [set lesson:colour blue --ttl 1h, get lesson:colour]
    expect: answer blue
  - do: heal
    expect: all level within 10s
  - ask: The links are healed. Which colour will $former tell?
    options: [green, black, blue]
    answer: 3
    because: It follows $leader now, whose log replaces whatever it had alone. [L4]
  - do: at $former get lesson:colour
    expect: [answer blue, nothing lost, linearizable]
  - do: delete lesson:colour
