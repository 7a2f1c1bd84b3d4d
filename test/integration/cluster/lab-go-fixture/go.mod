module raftlab

go 1.15
