title: Exam
about: The source of the fixture sandbox-custom-exam, which has several right answers and a goal that limits its moves.
format: 2
sandbox: paper
steps:
  - ask: Which state is persistent?
    options: [currentTerm, commitIndex, votedFor]
    answer: [3, 1]
    because: Figure 2 lists commitIndex as volatile.
  - ask: Which nodes send RequestVote?
    options: [Followers, Candidates, Leaders]
    multiple: true
    answer: 2
    because: Only a candidate requests votes.
  - ask: How many of three nodes form the smallest majority?
    options: [One, Two, Three]
    answer: 2
    because: A majority is more than half of the nodes.
  - goal: Commit a write on n2.
    allow: [timeout, write, settle, deliver]
    hints: [Elect n2 first.]
    solution: [timeout n2, settle, set x 1, settle]
    expect: [n2 leads, n2 stores x = 1]
