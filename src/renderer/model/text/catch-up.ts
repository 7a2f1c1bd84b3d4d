// The text of the prediction of how a node that is down will catch up.
import type { CatchUpForecast } from '../../../analysis/model/catch-up.ts';
import { nodeName } from './appearance.ts';
import { count } from './format.ts';

export function forecastSentence({ nodeId, leaderId, source, compactedIndex }: CatchUpForecast): string {
  const [name, leader] = [nodeName(nodeId), nodeName(leaderId)];
  const discarded = `${leader} has discarded its log up to entry ${count(compactedIndex)}`;
  switch (source) {
    case 'log':
      return `If ${name} starts now, it catches up from the log of ${leader}.`;
    case 'snapshot':
      return `${name} will need a snapshot, because ${discarded}.`;
    case 'unknown':
      return `${discarded}. It is not known whether ${name} has that entry or needs a snapshot.`;
  }
}
