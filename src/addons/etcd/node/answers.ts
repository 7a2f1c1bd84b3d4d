// What etcd's JSON gateway answers, as far as it is read here. Numbers of 64 bits come as strings; what is zero is absent.

/** Of each answer. */
export interface AnswerHeader {
  cluster_id?: string;
  member_id?: string;
  revision?: string;
  raft_term?: string;
}

/** The answer of `/v3/maintenance/status`. */
export interface StatusAnswer {
  header: AnswerHeader;
  version: string;
  dbSize?: string;
  dbSizeInUse?: string;
  /** Absent: it knows none. */
  leader?: string;
  /** The highest index that it knows committed. */
  raftIndex?: string;
  raftTerm?: string;
  raftAppliedIndex?: string;
  errors?: readonly string[];
}

export interface EtcdMember {
  ID: string;
  /** Empty while it has not been started yet. */
  name?: string;
  peerURLs?: readonly string[];
  clientURLs?: readonly string[];
  isLearner?: boolean;
}
