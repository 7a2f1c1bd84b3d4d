title: A blind retry
about: The leader dies between a commit and its reply. A retry sells a second ticket, unless the client has a session.
format: 4
isolated: true
steps:
  - show: clients
    say: A shop counts the tickets that it has sold. It uses the Redis protocol, whose requests have no identity.
    do: [set sold 0]
    expect: all level within 60s
  - say: A customer buys one ticket. The leader will be killed after it commits the increment, and before it replies.
    do:
      - kill leader --at after-commit --key sold
      - shop: redis incr sold
    expect: [refused, new leader within 60s]
    happened: The shop's connection closed without a reply. The shop cannot know whether the ticket was sold.
  - ask: The shop sends the same increment to the new leader. How many tickets will be sold?
    options: [One, Two, The retry fails]
    answer: 2
    because: >-
      The first increment was committed, so the new leader has it. Nothing marks the second request as a retry, so the
      cluster applies it too.
    do:
      - shop: redis incr sold
    expect: answer 2
    happened: The counter is 2, although the customer bought one ticket.
  - say: $former restarts, and the shop starts again from 0. This time it uses a session, which numbers each write.
    period: new
    do:
      - heal
      - shop: set sold 0
    expect: all level within 60s
  - ask: The leader is killed at the same moment, and the client retries by itself. How many tickets will be sold?
    options: [One, Two, The retry fails]
    answer: 1
    because: >-
      The retry has the session and the number of the first attempt. The cluster returns the stored reply, and does not
      apply the increment again (Raft paper §8).
    do:
      - kill leader --at after-commit --key sold
      - shop: incr sold
    expect: [answer 1, new leader within 60s]
    happened: The counter is 1. The lane shows both attempts, and the retry has no mark of its own.
  - do: heal
    expect: [all level within 60s, n1 stores sold = 1, n2 stores sold = 1, n3 stores sold = 1]
    happened: Every node has counted one ticket. Without sessions, a write is safe to retry only if repeating it changes nothing.
