import { MEMBERSHIP_MUTATIONS } from './membership-mutations.ts';
import type { Mutation } from './mutation.ts';
import { OPERATOR_MUTATIONS } from './operator-mutations.ts';
import { RAFT_MUTATIONS } from './raft-mutations.ts';
import { REPLICA_MUTATIONS } from './replica-mutations.ts';

export const MUTATIONS: readonly Mutation[] = [
  ...RAFT_MUTATIONS,
  ...MEMBERSHIP_MUTATIONS,
  ...REPLICA_MUTATIONS,
  ...OPERATOR_MUTATIONS,
];

export function mutationNamed(name: string): Mutation {
  const mutation = MUTATIONS.find((each) => each.name === name);
  if (mutation === undefined) throw new Error(`No mutation is named "${name}".`);
  return mutation;
}
