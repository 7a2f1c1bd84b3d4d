// The value of the fixture `quorumlab`: a window, and the addresses of the cluster that it shows.
import { type Page, test } from '@playwright/test';
import type { TestCluster } from '../test-cluster.ts';
import { callTitle } from './cluster-steps.ts';
import { QuorumlabWindow } from './quorumlab-window.ts';

export class ClusterWindow extends QuorumlabWindow {
  readonly #cluster: Pick<TestCluster, 'addresses'>;

  constructor(page: Page, cluster: Pick<TestCluster, 'addresses'>) {
    super(page);
    this.#cluster = cluster;
  }

  /** The `host:port` of every initial node, for Quorumlab and Redis clients. */
  get addresses(): readonly string[] {
    return this.#cluster.addresses;
  }

  override run(line: string): Promise<string> {
    return test.step(callTitle('quorumlab.run', [line]), () => super.run(line), { box: true });
  }
}
