// A cluster of a user's Maelstrom nodes, with clients, faults and a recording.
import type { Interpretation } from '../../analysis/inference/translate.ts';
import type { TapeHeader, TapeLine } from '../../analysis/model/recording-line.ts';
import type { HeldMessage, MessageChoice } from '../../protocol/control/stepping.ts';
import type {
  ClientRequest,
  ClientResult,
  ClusterOptions,
  LinkFaults,
  NodeState,
  Notice,
  OperationCounts,
} from './types.ts';

/** Methods throw an Error with a message for the user if a node or message does not exist or is in the wrong state. */
export declare class MaelstromCluster {
  constructor(options: ClusterOptions);
  readonly nodeIds: readonly number[];
  readonly header: TapeHeader;
  readonly recordingPath: string;
  readonly directory: string;
  onLine(listener: (line: TapeLine) => void): void;
  onNotice(listener: (notice: Notice) => void): void;
  onHeldChange(listener: () => void): void;
  start(): Promise<void>;
  close(): Promise<void>;
  killNow(): void;
  get notices(): readonly Notice[];
  get interpretation(): Interpretation;
  get counts(): OperationCounts;
  get leader(): number | null;
  stateOf(nodeId: number): NodeState;
  pidOf(nodeId: number): number | undefined;
  /** Records a user's action. */
  note(action: string): void;
  /** The default node is the leader, or else any running node. The default timeout is 5 s. */
  call(request: ClientRequest, options?: { nodeId?: number; timeoutMs?: number }): Promise<ClientResult>;
  /** Operations per second; 0 stops the load. */
  setLoad(rate: number): void;
  kill(nodeId: number): void;
  restart(nodeId: number): Promise<void>;
  pause(nodeId: number): void;
  resume(nodeId: number): void;
  /** Replaces the current partition. Unlisted nodes form one more group. */
  partition(groups: readonly (readonly number[])[]): void;
  /** Replaces the faults of one direction of a link; `{}` removes them. */
  setLink(from: number, to: number, faults: LinkFaults): void;
  heal(): void;
  /** Messages that are already held stay held when this is turned off. */
  holdAll(isOn: boolean): void;
  /** `type` is the paper's or the program's name. Without it, any message matches. */
  holdNext(from: number, to: number, type?: string): void;
  get held(): readonly HeldMessage[];
  deliver(choice: MessageChoice): HeldMessage[];
  drop(choice: MessageChoice): HeldMessage[];
  duplicate(id: number): HeldMessage;
}
