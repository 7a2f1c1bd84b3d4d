title: Typed writes
about: The source of the fixture recording-typed-writes, in which console writes have different attempts and outcomes.
steps:
  - do: [set color green, bulk-set a=1 b=2, txn incr a; incr b, INCRBYFLOAT ratio 0.5]
    expect: all level within 20s
  - do: cas color red blue
    expect: refused
  - do: incr color
    expect: refused
  - do: at follower set color red
    expect: all level within 20s
  - do: [partition $leader, at $leader set color black]
    expect: [refused, new leader within 20s]
  - do: at $former set color gray
    expect: refused
  - do: heal
    expect: all level within 20s
  - do: [kill leader, set clé white]
    expect: new leader within 20s
  - do: heal
    expect: all level within 20s
