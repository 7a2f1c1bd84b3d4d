// Damages a cluster beyond what Raft tolerates, and follows docs/operations/backup-and-recovery.md until it is healthy again.
// Acknowledged writes may be lost here, so the checkers of the main run do not apply. See properties.ts for what does.
import { Random } from '../../../../engine/platform/random.ts';
import type { ConfigurationChange } from '../../../../engine/raft/membership.ts';
import { haveSameMembers, members } from '../../../../engine/raft/quorum.ts';
import type { Configuration } from '../../../../engine/raft/types.ts';
import { flipLogBit, flipSnapshotBit } from '../bit-rot.ts';
import { Violation } from '../checkers/checker.ts';
import { type FoundViolation, violationOf } from '../found-violation.ts';
import type { SimulatedNode } from '../node.ts';
import { clientAddressOf } from '../node-settings.ts';
import type { Procedure, SimulationPlan } from '../plan.ts';
import { traceHeader } from '../trace.ts';
import { Cluster, type ClusterOptions } from './cluster.ts';
import {
  collectDirectories,
  copyDirectory,
  type Directory,
  deleteSegments,
  recoverDirectory,
  repairDirectory,
} from './directories.ts';
import { contains } from './history-tree.ts';
import { mergeAndCheck } from './merge-check.ts';
import { checkAlarms, checkCatchUp, checkElection, isCaughtUp } from './properties.ts';

const MACHINES = 7;
/** The attempts to complete one membership change, a quarter of an election timeout apart. */
const CHANGE_ATTEMPTS_MAX = 400;

export async function runProcedures(
  mainPlan: SimulationPlan,
  settle: ClusterOptions['settle'],
  trace: ClusterOptions['trace'],
): Promise<{ violation: FoundViolation | null; steps: number; counts: ReadonlyMap<string, number> }> {
  const random = new Random(mainPlan.seed).fork('procedures');
  const nodes = random.pick([1, 3, 3, 3, 5]);
  const snapshots = { ...mainPlan.snapshots, ...(random.chance(0.4) && { logBytes: 200, trailingBytes: 0 }) };
  const plan = { ...mainPlan, snapshots, nodes, spares: MACHINES - nodes, faults: new Map() };
  const operator = new Operator({ plan, random, settle, trace });
  const { cluster } = operator;
  trace?.(traceHeader(cluster.nodes));
  const violation = await operator.run(plan.procedures).then(
    () => null,
    (error: unknown) => violationOf(error, cluster.steps, cluster.time),
  );
  if (violation !== null) trace?.(`VIOLATION ${violation.checker} [${violation.rule}]: ${violation.message}`);
  return { violation, steps: cluster.steps, counts: cluster.counts };
}

class Operator {
  readonly cluster: Cluster;
  readonly #random: Random;
  readonly #mergeRandom: Random;
  /** The members, all of which are voters. */
  #members: SimulatedNode[];
  /** Set during a membership change, and while an old copy may name earlier members. */
  #isMembershipOpen = false;
  #configurationsBeforeDamage = new Map<SimulatedNode, Configuration>();

  constructor(options: Omit<ClusterOptions, 'onElected'>) {
    this.cluster = new Cluster({ ...options, onElected: (leader) => this.#checkMembersOf(leader) });
    this.#random = options.random.fork('operator');
    this.#mergeRandom = options.random.fork('recover');
    this.#members = this.cluster.nodes.slice(0, options.plan.nodes);
  }

  async run(procedures: readonly Procedure[]): Promise<void> {
    const perform: Record<Procedure, () => Promise<void>> = {
      'wal repair': () => this.#corruptLogs(),
      recover: () => this.#loseMajority(),
      'lost segments': () => this.#loseSegments(),
      'old copy': () => this.#restoreOldCopies(),
      'forked write': () => this.#forkOneWrite(),
    };
    await this.#restoreHealth();
    for (const procedure of procedures) {
      await perform[procedure]();
      await this.#restoreHealth();
    }
  }

  get #configuration(): Configuration {
    return { voters: this.#members.map(({ id }) => id), votersOutgoing: [], learners: [] };
  }

  #checkMembersOf({ id, raft }: SimulatedNode): void {
    if (this.#isMembershipOpen || haveSameMembers(raft.configuration, this.#configuration)) return;
    const message = `n${id} was elected among the voters ${raft.configuration.voters}, which are now ${this.#configuration.voters}`;
    throw new Violation('current members', 'M11', message);
  }

  // --- damage

  /** Flips a bit on any number of nodes. An impatient operator repairs one of them before it tries a start. */
  async #corruptLogs(): Promise<void> {
    const { cluster } = this;
    await this.#changeMembers();
    await this.#churn();
    await cluster.runOnly([]);
    const { newestWrite } = cluster.histories;
    const damaged = this.#some(this.#members, 1);
    this.#configurationsBeforeDamage = new Map(damaged.map((node) => [node, node.raft.configuration]));
    for (const { disk } of damaged) {
      if (!this.#random.chance(0.2) || !flipSnapshotBit(disk.files, this.#random))
        flipLogBit(disk.files, this.#random);
    }
    if (this.#random.chance(0.5)) await this.#repair(this.#random.pick(damaged));
    const leader = await this.#restoreHealth();
    this.#configurationsBeforeDamage.clear();
    if (newestWrite === null || contains(cluster.histories.lastOf(leader), newestWrite)) return;
    cluster.note('applied write lost');
    // A watch that has seen the lost write resumes at the next revision.
    const unaware = this.#members.find(
      ({ keyspace }) => keyspace.history?.positionOf(newestWrite.index + 1) != null,
    );
    if (unaware !== undefined) {
      const message = `n${unaware.id} resumes a watch after the lost revision ${newestWrite.index}`;
      throw new Violation('lost revisions', 'W18', message);
    }
  }

  async #loseMajority(): Promise<void> {
    await this.#churn();
    await this.#recover(this.#some(this.#members, 1));
  }

  async #loseSegments(): Promise<void> {
    await this.#changeMembers();
    await this.#churn();
    await this.cluster.runOnly([]);
    const node = this.#random.pick(this.#members);
    this.cluster.note('lost segments', node.id);
    await deleteSegments(node);
    node.peerIds = this.#configuration.voters;
  }

  /**
   * Copies the directories now and then, and puts back copies of any age, so that several histories compete. The operator
   * previews a recovery after each round, and sometimes ends with one.
   */
  async #restoreOldCopies(): Promise<void> {
    const { cluster } = this;
    const random = this.#random;
    const copies: { node: SimulatedNode; restore: () => void }[] = [];
    const copyAll = async (): Promise<void> => {
      await cluster.runOnly([]);
      for (const node of this.#members) copies.push({ node, restore: copyDirectory(node) });
    };
    if (this.#members.length < 3 && random.chance(0.7)) await this.#growTo(3);
    await copyAll();
    if (this.#members.length < 3 || random.chance(0.2)) await this.#changeMembers();
    await this.#churn();
    this.#isMembershipOpen = true;
    for (let restores = random.within([1, 6]); restores > 0; restores--) {
      await copyAll();
      await this.#merge(await collectDirectories(this.#survivors()));
      for (const node of this.#some(this.#members, 1)) {
        cluster.note('old copy', node.id);
        random.pick(copies.filter((copy) => copy.node === node)).restore();
      }
      await this.#churn(random.within([2, 6]));
    }
    if (this.#mergeRandom.chance(0.25)) await this.#recover(this.#survivors());
  }

  /**
   * Restores old copies on all members but the newest. They reuse a term for one write, and stop before their logs need to
   * record its commit. The operator previews a recovery from one of them and the newest.
   */
  async #forkOneWrite(): Promise<void> {
    const { cluster } = this;
    await this.#growTo(Math.max(3, this.#members.length));
    await cluster.runOnly([]);
    const copies = this.#members.map((node) => ({ node, restore: copyDirectory(node) }));
    await this.#churn(3);
    await cluster.runOnly([]);
    const newest = this.#members.reduce((a, b) => (b.log.lastTerm > a.log.lastTerm ? b : a));
    const restored = copies.filter(({ node }) => node !== newest);
    for (const { restore } of restored) restore();
    await cluster.runOnly(restored.map(({ node }) => node));
    for (let ticks = 0; cluster.leader === null && ticks < 5 * cluster.timeoutTicks; ticks++)
      await cluster.wait(1);
    cluster.note('forked write');
    cluster.write();
    await cluster.wait(this.#random.within([1, 4]));
    await cluster.runOnly([]);
    await this.#merge(await collectDirectories([newest, this.#random.pick(restored).node]));
  }

  /** Returns all members, or all but one, so that a conflict can lack a majority. */
  #survivors(): SimulatedNode[] {
    const hasLoss = this.#members.length > 1 && this.#mergeRandom.chance(0.3);
    return this.#mergeRandom.shuffled(this.#members).slice(Number(hasLoss));
  }

  /** Runs one majority after another, so that nodes fall behind and keep uncommitted entries. */
  async #churn(rounds = this.#random.within([1, 4])): Promise<void> {
    const { cluster } = this;
    const random = this.#random;
    for (let round = 0; round < rounds; round++) {
      const majority = Math.floor(this.#members.length / 2) + 1;
      await cluster.runOnly(random.shuffled(this.#members).slice(0, majority + Number(random.chance(0.2))));
      if (await checkElection(cluster)) await checkCatchUp(cluster);
      for (let writes = random.pick([0, 3, 20]); writes > 0; writes--) {
        cluster.write();
        await cluster.wait(1);
      }
      await checkAlarms(cluster);
      const { leader } = cluster;
      if (leader === null || random.chance(0.5)) continue;
      await cluster.runOnly([leader]);
      cluster.write();
      await cluster.wait(5);
    }
  }

  /** Returns at least `countMin` of the nodes. */
  #some(nodes: readonly SimulatedNode[], countMin: number): SimulatedNode[] {
    return this.#random.shuffled(nodes).slice(0, this.#random.within([countMin, nodes.length + 1]));
  }

  // --- the manual

  /** Starts all members, and applies the manual's remedies until all follow one leader. Returns that leader. */
  async #restoreHealth(): Promise<SimulatedNode> {
    const { cluster } = this;
    for (let remedies = 0; remedies < 4 * MACHINES; remedies++) {
      await cluster.runOnly(this.#members);
      const hasCommitted = await checkElection(cluster);
      await checkAlarms(cluster);
      if (hasCommitted) await checkCatchUp(cluster);
      const { leader } = cluster;
      if (!hasCommitted) await this.#repairOrRecover();
      else if (leader === null) continue;
      else if (!haveSameMembers(leader.raft.configuration, this.#configuration))
        await this.#recover([leader]);
      else if (this.#members.every((node) => isCaughtUp(node, leader))) {
        this.#isMembershipOpen = false;
        return leader;
      } else await this.#emptyDivergedNode();
    }
    throw new Violation('procedures', 'W15', 'the remedies of the manual do not restore the cluster');
  }

  /** Repairs the damaged node with the longest log, or merges all directories if none can be repaired. */
  async #repairOrRecover(): Promise<void> {
    const damaged = this.#members.filter(({ raft }) => raft.isRefetching);
    await this.cluster.runOnly([]);
    for (const node of damaged.sort((a, b) => b.log.lastIndex - a.log.lastIndex)) {
      if (await this.#repair(node)) return;
    }
    await this.#recover(this.#members);
  }

  async #repair(node: SimulatedNode): Promise<boolean> {
    const outcome = await repairDirectory(node, this.#random);
    this.cluster.note(`wal repair ${outcome}`, node.id);
    if (outcome !== 'repaired') return false;
    await this.cluster.runOnly([node]);
    const [before, after] = [this.#configurationsBeforeDamage.get(node), node.raft.configuration];
    if (before !== undefined && !haveSameMembers(before, after)) {
      const message = `the repair changed the members of n${node.id} from ${members(before)} to ${members(after)}`;
      throw new Violation('current members', 'M11', message);
    }
    return true;
  }

  async #emptyDivergedNode(): Promise<void> {
    await this.cluster.wait(this.cluster.timeoutTicks);
    const node = this.#members.find(({ raft }) => raft.hasDiverged);
    if (node === undefined) return;
    this.cluster.note('emptied', node.id);
    node.die('kill');
    node.wipe();
    node.peerIds = this.#configuration.voters;
  }

  async #recover(survivors: readonly SimulatedNode[]): Promise<void> {
    const { cluster } = this;
    await cluster.runOnly([]);
    const first = this.#random.pick(survivors);
    cluster.note('recover', first.id);
    const merged = await this.#merge(await collectDirectories(survivors));
    const install = await recoverDirectory(merged, first.id, this.#random);
    for (const node of cluster.nodes) node.retire();
    install(first);
    this.#members = [first];
    await this.#growTo(3);
  }

  /** If no history has a majority, runs one of the commands that `recover` prints. */
  async #merge(directories: readonly Directory[]): Promise<Directory> {
    const result = await mergeAndCheck(this.cluster, directories);
    if (!('choices' in result)) return result.merged;
    const { folders } = this.#mergeRandom.pick(result.choices);
    const chosen = await mergeAndCheck(
      this.cluster,
      directories.filter(({ folder }) => folders.includes(folder)),
    );
    if ('choices' in chosen)
      throw new Violation('procedures', 'W19', 'a printed recover command is rejected too');
    return chosen.merged;
  }

  // --- membership

  /** Grows a small cluster, and adds or removes a member of another one. */
  async #changeMembers(): Promise<void> {
    if (this.#random.chance(0.3)) return;
    const size = this.#members.length;
    if (size < 3 || this.#random.chance(0.5)) return this.#growTo(Math.max(3, size + 1));
    await this.#restoreHealth();
    for (const node of this.#some(this.#members, 1).slice(0, Math.min(2, size - 1))) {
      await this.#change({ type: 'remove', id: node.id }, ({ former = [] }) => former.includes(node.id));
      this.#members = this.#members.filter((each) => each !== node);
      node.die('kill');
      node.retire();
    }
    this.#isMembershipOpen = false;
  }

  async #growTo(size: number): Promise<void> {
    const { former = [] } = (await this.#restoreHealth()).raft.configuration;
    const unused = this.cluster.nodes.filter(
      (node) => !this.#members.includes(node) && !former.includes(node.id),
    );
    for (const node of unused.slice(0, size - this.#members.length)) {
      const { id } = node;
      await this.cluster.runOnly([...this.#members, node]);
      const member = { id, client: clientAddressOf(id), peer: `n${id}:7100` };
      await this.#change({ type: 'addLearner', member }, ({ learners }) => learners.includes(id));
      await this.#change({ type: 'promote', id }, ({ voters }) => voters.includes(id));
      this.#members.push(node);
    }
    this.#isMembershipOpen = false;
  }

  /** Repeats the request until the change is committed. */
  async #change(
    change: ConfigurationChange,
    isDone: (configuration: Configuration) => boolean,
  ): Promise<void> {
    const { cluster } = this;
    this.#isMembershipOpen = true;
    for (let attempts = 0; attempts < CHANGE_ATTEMPTS_MAX; attempts++) {
      const { leader } = cluster;
      if (leader !== null && leader.raft.commitIndex === leader.log.lastIndex) {
        const { configuration } = leader.raft;
        if (isDone(configuration) && configuration.votersOutgoing.length === 0) return;
        leader.callCore((raft) => void raft.proposeConfiguration(change));
      }
      await cluster.wait(cluster.timeoutTicks / 4);
    }
    throw new Violation('procedures', 'M2', `the change "${change.type}" does not complete`);
  }
}
