// The panel as a person finds it: nodes, leader, console. For both hosts.
import { readFileSync } from 'node:fs';
import { createRequire } from 'node:module';
import { AxeBuilder } from '@axe-core/playwright';
import { expect, type Locator } from '@playwright/test';
import type { ProcessView } from '../../engine/protocol/control/process-view.ts';
import type { ClusterView } from '../../src/analysis/model/cluster-view.ts';
import { QuorumlabWindow } from '../../src/testing/playwright/quorumlab-window.ts';

const AXE_SCRIPT = createRequire(import.meta.resolve('@axe-core/playwright')).resolve('axe-core/axe.min.js');

const CARDS = '[data-testid^="node-"][data-role]';

interface Card {
  nodeId: number;
  role: string;
  state: string;
  term: number;
}

function withRole(cards: Card[], role: string): Card[] {
  return cards.filter((card) => card.state === 'running' && card.role === role);
}

export class PanelPage extends QuorumlabWindow {
  button(name: string): Locator {
    return this.page.getByRole('button', { name, exact: true });
  }

  /** Follows `path` through the menu of a node, or of whichever node leads when the menu opens. */
  choose(node: number | 'leader', ...path: (string | RegExp)[]): Promise<void> {
    const card = node === 'leader' ? this.page.locator(`${CARDS}[data-role="leader"]`) : this.node(node);
    return this.chooseFrom(card.getByRole('button', { name: /^More for/ }), ...path);
  }

  /** Opens the menu of a button and follows `path`. */
  async chooseFrom(button: string | Locator, ...path: (string | RegExp)[]): Promise<void> {
    const menus = this.page.getByRole('menu');
    await (typeof button === 'string' ? this.button(button) : button).click();
    for (const [depth, name] of path.entries()) {
      await menus.nth(depth).getByRole('menuitem', { name, disabled: false }).click();
    }
    await expect(menus).toHaveCount(0);
  }

  recordings(...path: string[]): Promise<void> {
    return this.chooseFrom('More actions', 'Recordings', ...path);
  }

  tab(name: string): Locator {
    return this.page.getByRole('tab', { name, exact: true });
  }

  /** Opens Why? of the current result, unless it is open. Returns its rows and the present state. */
  async story(): Promise<Locator> {
    const why = this.page.getByTestId('experiment').getByRole('button', { name: 'Why?' });
    if ((await why.getAttribute('aria-expanded')) === 'false') await why.click();
    return this.page.getByTestId('fault-story');
  }

  /** Returns the position and size of each card and of both charts, by test ID. */
  layout(): Promise<Record<string, DOMRectInit>> {
    return this.page
      .locator(`${CARDS}, [data-testid="chart-throughput"], [data-testid="chart-lag"]`)
      .evaluateAll((parts) =>
        Object.fromEntries(parts.map((part) => [part.dataset.testid, part.getBoundingClientRect().toJSON()])),
      );
  }

  /** Filters the event log, which first has to replace an open inspector. Returns the list. */
  async events(search: string): Promise<Locator> {
    if (await this.page.getByTestId('inspector').isVisible())
      await this.button('Close the inspector').click();
    const filter = this.page.getByRole('textbox', { name: 'Filter events' });
    if (!(await filter.isVisible())) await this.button('Search and filter events').click();
    await filter.fill(search);
    return this.page.getByTestId('events');
  }

  /** Reads all cards at one instant, so that an election cannot mix two states. */
  cards(): Promise<Card[]> {
    return this.page.locator(CARDS).evaluateAll((cards) =>
      cards.map(({ dataset: { testid = '', role = '', state = '', term } }) => ({
        nodeId: Number(testid.slice('node-'.length)),
        role,
        state,
        term: Number(term),
      })),
    );
  }

  /** Waits until `select` returns exactly one card. */
  async #onlyCard(select: (cards: Card[]) => Card[]): Promise<Card> {
    let selected: Card[] = [];
    const read = async () => {
      selected = select(await this.cards());
      return selected;
    };
    await expect.poll(read, { intervals: [100] }).toHaveLength(1);
    return selected[0] as Card;
  }

  /** Waits for a single leader. On a busy machine, another election can replace it at any time. */
  leader(): Promise<Card> {
    return this.#onlyCard((cards) => withRole(cards, 'leader'));
  }

  /** Waits for a leader with two followers, and returns the leader. */
  ready(): Promise<Card> {
    return this.#onlyCard((cards) =>
      withRole(cards, 'follower').length === 2 ? withRole(cards, 'leader') : [],
    );
  }

  /** Waits until exactly one node has crashed, and returns its ID. */
  async crashedNode(): Promise<number> {
    return (await this.#onlyCard((cards) => cards.filter(({ state }) => state === 'crashed'))).nodeId;
  }

  /** Clicks Kill leader, and returns the ID of the node that was killed. */
  async killLeader(): Promise<number> {
    await this.button('Kill leader').first().click();
    return await this.crashedNode();
  }

  /** Records in the page every role that a card shows from now on, however briefly. Returns a reader of the list. */
  async recordRoles(): Promise<() => Promise<string[]>> {
    const seen = await this.page.locator('body').evaluateHandle((root, cards) => {
      const roles: string[] = [];
      new MutationObserver((changes) => {
        for (const { target } of changes)
          if (target instanceof HTMLElement && target.matches(cards)) roles.push(target.dataset.role ?? '');
      }).observe(root, { subtree: true, attributeFilter: ['data-role'] });
      return roles;
    }, CARDS);
    return () => seen.jsonValue();
  }

  /** Returns the height in pixels of a chart's tallest curve, or 0 if its curves are flat or missing. */
  curveHeight(chart: 'chart-throughput' | 'chart-lag'): Promise<number> {
    return this.page
      .getByTestId(chart)
      .locator('path.recharts-curve')
      .evaluateAll((curves: SVGPathElement[]) =>
        Math.max(0, ...curves.map((curve) => curve.getBBox().height)),
      );
  }

  /** Switches the demo load on or off. While it runs, the window redraws continuously. */
  async setLoad(isOn: boolean): Promise<void> {
    const load = this.page.getByRole('switch', { name: 'Load' });
    await expect(load).toBeChecked({ checked: !isOn });
    await load.click();
    await expect(load).toBeChecked({ checked: isOn });
  }

  followersOf(nodeId: number): [number, number] {
    const [first = 0, second = 0] = [1, 2, 3].filter((id) => id !== nodeId);
    return [first, second];
  }

  /** Rules of axe that are broken seriously or worse. */
  async barriers(): Promise<string[]> {
    // AxeBuilder would inject its unminified script twice for each analysis, so it gets an empty one.
    if (!(await this.page.evaluate(() => 'axe' in globalThis)))
      await this.page.evaluate(readFileSync(AXE_SCRIPT, 'utf8'));
    const builder = new AxeBuilder({ page: this.page, axeSource: ';' });
    // The app has no second page that axe could open for frames.
    const axe = builder.options({ resultTypes: ['violations'] }).setLegacyMode();
    return (await axe.analyze()).violations
      .filter(({ impact }) => impact === 'serious' || impact === 'critical')
      .map(({ id, nodes }) => `${id}: ${nodes.map(({ html }) => html.slice(0, 120)).join(' | ')}`);
  }

  /** Returns the cluster view of the desktop app's backend. */
  view(): Promise<ClusterView> {
    return this.page.evaluate("quorumlab.call('cluster:view')");
  }

  async processes(): Promise<ProcessView[]> {
    return (await this.view()).nodes.map(({ process }) => process);
  }
}
