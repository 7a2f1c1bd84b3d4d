// The supervisor on the memory host. test/integration/cluster/supervisor-processes.test.ts covers processes.
import { afterEach, beforeEach, describe, expect, it, vi } from 'vitest';
import { Supervisor } from '../../../../src/backend/cluster/supervisor.ts';
import { openMemoryCluster } from '../../../../src/cluster/local/memory-cluster.ts';
import { wallClockMs } from '../../../../src/cluster/local/wall-clock.ts';
import { actionText } from '../../../../src/shared/action-text.ts';
import { waitUntil } from '../../../support/wait-until.ts';

let cluster: ReturnType<typeof openMemoryCluster>;
let supervisor: Supervisor;
let remarks: string[];
let onEvent: (event: { type: string }) => void;

const view = (nodeId: number) => supervisor.processes().find((process) => process.nodeId === nodeId);

beforeEach(() => {
  cluster = openMemoryCluster({ nodes: 3, isSandbox: false, seed: 1 });
  remarks = [];
  const ignore = () => undefined;
  onEvent = ignore;
  supervisor = new Supervisor({
    ...cluster,
    listener: {
      onProcess: ignore,
      onStatus: ignore,
      onEvents: (events) => {
        for (const { event } of events) onEvent(event);
      },
      onRemark: (text) => remarks.push(text),
      onAction: (action) => action.outcome === 'done' && remarks.push(actionText(action)),
      onCluster: ignore,
      onGone: ignore,
    },
  });
});

afterEach(() => cluster.folder.close());

describe('a node', () => {
  it('that has left the members is removed also while it is being started', async () => {
    await supervisor.startAll();
    await Promise.all([supervisor.restart(2), supervisor.removeNode(2, 'delete')]);
    expect(supervisor.processes().map(({ nodeId }) => nodeId)).toEqual([1, 3]);
  });

  it('dies when it is killed, and not when the system tells of it', async () => {
    await supervisor.startAll();
    const before = wallClockMs();
    void supervisor.kill(1);
    const after = wallClockMs();
    await waitUntil('n1 is crashed', () => view(1).state === 'crashed');
    const { at, exit } = view(1);
    expect(exit?.at).toBe(at);
    expect(at).toBeGreaterThanOrEqual(before);
    expect(at).toBeLessThanOrEqual(after);
  });

  it('that runs is stopped gracefully before it starts again; two clicks start it once', async () => {
    await supervisor.startAll();
    const first = supervisor.restart(1);
    await expect(supervisor.restart(1)).rejects.toThrow(/already/);
    await first;
    expect(view(1)).toMatchObject({ state: 'running', restarts: 1, exit: { code: 0 } });
  });
});

describe('faults', () => {
  const slow = (id: string) => ({
    id,
    operations: ['sync' as const],
    effect: { kind: 'delay' as const, delayMs: 5 },
  });

  it('are set, replaced by id, removed, and end with their process if they have a count', async () => {
    await supervisor.startAll();
    await supervisor.faults.applyDisk(1, slow('a'));
    await supervisor.faults.applyDisk(1, slow('a'));
    await supervisor.faults.remove(1, 'a');
    await expect(supervisor.faults.remove(1, 'a')).rejects.toThrow(/no active fault "a"/);
    await supervisor.faults.applyDisk(1, { ...slow('b'), countMax: 1000 });
    void supervisor.kill(1);
    await waitUntil('n1 is dead', () => view(1).state === 'crashed');
    expect(remarks).toContain('The faults on n1 were cleared when its process exited');
    await supervisor.restart(1);
    await expect(supervisor.faults.remove(1, 'b')).rejects.toThrow(/no active fault "b"/);
  });

  it('a partition cuts every link between its sides, and one side alone means the rest', async () => {
    await supervisor.startAll();
    await supervisor.faults.partition([[1]]);
    const peers = () => [1, 2, 3].map((id) => supervisor.faultsOf(id).links.map(({ peer }) => peer));
    expect(peers()).toEqual([[2, 3], [], []]);
    await supervisor.faults.partition([[1], [2], [3]]);
    expect(peers()).toEqual([[2, 3], [3], []]);
    await expect(supervisor.faults.partition([[1, 2, 3]])).rejects.toThrow(/needs at least two sides/);
    await expect(supervisor.faults.partition([[1], [7]])).rejects.toThrow(/no n7/);
  });

  it('a partition that cannot be made whole cuts nothing', async () => {
    await supervisor.startAll();
    await supervisor.pause(1);
    await supervisor.pause(3);
    remarks.length = 0;
    await expect(supervisor.faults.partition([[1]])).rejects.toThrow(/Cannot cut the link n1–n3/);
    expect(remarks).toEqual([]);
  });

  it('a delay on a link of a slowed cluster is as much slower', async () => {
    await supervisor.setTiming({ pace: 10, timeouts: {} });
    remarks.length = 0;
    const effect = { kind: 'delay' as const, delayMs: 50, jitterMs: 2 };
    await supervisor.faults.applyLinks([
      { nodeId: 1, fault: { id: 'slow', peer: 2, direction: 'both', effect } },
    ]);
    expect(remarks).toEqual(['Link n1 – n2 slowed by 500 ms ± 20 ms']);
  });

  it('do not wait for a node that does not reply', async () => {
    await supervisor.startAll();
    const stuck = supervisor.cluster.node(1);
    const send = stuck.setFaults.bind(stuck);
    let release = () => {};
    const reply = new Promise<void>((resolve) => {
      release = resolve;
    });
    vi.spyOn(stuck, 'setFaults').mockImplementation((faults) => send(faults).then(() => reply));
    const cutsOfN2 = () => supervisor.cluster.node(2).status?.faults.links.length;
    const partition = supervisor.faults.partition([[1], [2], [3]]);
    await waitUntil('n2 has its cut', () => cutsOfN2() === 1);
    await supervisor.kill(3);
    const heal = supervisor.heal();
    await waitUntil('n2 and n3 are healed', () => cutsOfN2() === 0 && view(3).state === 'running');
    expect(remarks).toEqual(['Killed n3 (simulated)']);
    release();
    await Promise.all([partition, heal]);
    expect(supervisor.faultsOf(1).links).toEqual([]);
  });

  it('heal starts a node again whose kill is under way', async () => {
    await supervisor.startAll();
    const killed = supervisor.kill(3);
    await supervisor.heal();
    await killed;
    expect(view(3)).toMatchObject({ state: 'running', restarts: 1 });
  });

  it('heal restarts a node whose disk fails before the fault is removed', async () => {
    await supervisor.startAll();
    let healed: Promise<void> | undefined;
    onEvent = ({ type }) => {
      if (type === 'diskFailed') healed ??= supervisor.heal();
    };
    const effect = { kind: 'error', code: 'EIO' } as const;
    await supervisor.faults.applyDisk(1, { id: 'a', operations: ['sync'], effect });
    await supervisor.act(1, { kind: 'campaign' }).catch(() => undefined);
    await waitUntil('the disk has failed', () => healed !== undefined);
    await healed;
    expect(view(1)).toMatchObject({ state: 'running', restarts: 1 });
  });

  it.each(['running', 'paused', 'killed'])(
    'end at a %s node when the other end is removed',
    async (state) => {
      await supervisor.startAll();
      await supervisor.faults.partition([[1]]);
      if (state === 'paused') await supervisor.pause(1);
      if (state === 'killed') await supervisor.kill(1);
      await supervisor.removeNode(3, 'delete');
      if (state === 'paused') supervisor.resume(1);
      await waitUntil('one cut has ended', () => supervisor.lasting.of(1).links.length === 1);
      expect(supervisor.faultsOf(1).links.map(({ peer }) => peer)).toEqual([2]);
    },
  );

  it('heal removes faults, wakes the paused and starts the dead', async () => {
    await supervisor.startAll();
    await supervisor.faults.applyDisk(1, slow('a'));
    await supervisor.pause(2);
    void supervisor.kill(3);
    await waitUntil('n3 is dead', () => view(3).state === 'crashed');
    await supervisor.heal();
    expect(supervisor.processes().map(({ state }) => state)).toEqual(['running', 'running', 'running']);
    await expect(supervisor.faults.remove(1, 'a')).rejects.toThrow();
  });
});
