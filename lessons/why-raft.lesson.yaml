title: Why Raft?
about: Start here. In three minutes, see how three servers keep your data when one of them fails.
format: 3
sandbox: paper
earlier-checksums: ["271ad30f"]
steps:
  - show: stage
    do: [timeout n1, settle]
    expect: [n1 leads, n1 n2 n3 have an empty log]
    happened: >-
      A client stores values on a server, which is called n1. The card of n1 shows its state: the values that it has.
      There are none yet.
  - say: >-
      The client asks n1 to set x to 10, which is written x←10. n1 crashes before it replies.
    do: [at n1 set x 10, drop all, kill n1]
    expect: [n1 is dead, n1 has log 1, n2 n3 have an empty log, refused]
    happened: >-
      n1 is down, and its data is out of reach. One server is not enough, so Raft keeps copies on others: n2 and n3.
      No copy of x←10 reached them, and the client got no OK.
    introduce: nodes
  - say: n2 notices that n1 is silent, and asks the others for their votes to take over.
    do: [timeout n2, settle]
    expect: [n2 leads, n3 follows, n2 n3 have term 2]
    happened: >-
      n2 has two of the three votes, so it is the leader, which takes the client's requests. n3 is a follower, which
      keeps a copy.
    introduce: roles
  - ask: >-
      Two requests are about to arrive: set x to 20, and set x to 30. If each server ran both in an order of its own,
      would the copies agree?
    options: ["Yes, they ran the same requests", "No, x could be 20 or 30"]
    answer: 2
    because: The last request determines x. Copies agree only if they use the same order, so the leader chooses it for all.
    do: [at n2 set x 20, at n2 set x 30]
    expect: [n2 has log 2 2, n3 has an empty log, n2 sends AppendEntries to n3, pending]
    happened: >-
      n2 put x←20 first and x←30 second in its row of boxes. This list is its log, and each box is an entry.
      Copies are on their way. The log of n1 still has x←10.
    introduce: logs
  - ask: n3 is about to store both entries and confirm that. n1 is still down. Can n2 then reply OK?
    options: ["Yes, two of three servers are enough", "No, it must wait for n1"]
    answer: 1
    because: >-
      If n2 waited for all servers, any crash would stop the service. Raft waits for a majority: more than half of the
      servers.
    do: [settle, timeout n2, settle]
    expect: [n2 n3 have log 2 2, n2 n3 have commit index 2, n2 stores x = 30, n3 stores x = 30, nothing pending]
    happened: >-
      The boxes are filled: the entries are committed, which means final, and n2 replied OK. Both servers ran them in
      the same order, so both cards show x = 30.
  - say: Is a majority really enough? n2 crashes, and n1 restarts.
    do: [kill n2, restart n1]
    expect: [n2 is dead, no leader, n1 has log 1, n3 has log 2 2]
    happened: There is no leader. Of the running servers, only n3 has the committed entries.
  - ask: A leader needs the votes of a majority too. Can n1 take over with its outdated log?
    options: ["Yes, if it asks first", "No, n3 will not vote for it"]
    answer: 2
    because: >-
      Two of the three servers stored the entries, so any two voters include one of them. A server never votes for
      another whose log is behind its own.
    do: [timeout n1, settle, timeout n1, settle]
    expect: [n1 campaigns, n1 n3 have term 3, n3 voted for nobody, no leader]
    happened: >-
      n1 asked twice, and is still a candidate with only its own vote. Elections are numbered: each one starts a new
      term. The cards now show the current term, and each entry shows the term in which it was written.
    introduce: terms
  - say: n3 asks for votes and wins. The client sets y to 40, and n2 restarts.
    do: [timeout n3, settle, at n3 set y 40, settle, restart n2, timeout n3, settle]
    expect: [n3 leads, n1 n2 n3 have log 2 2 4, n1 stores x = 30, n1 stores y = 40, keys equal, no violation]
    happened: >-
      After two crashes, every server has x = 30 and y = 40. Only x←10 is gone, and it never received an OK. That is Raft:
      a leader orders the requests, and a majority stores each one before it counts. The next lessons follow the Raft
      paper, by Ongaro and Ousterhout.
