// Faults of links, in words.
import { LINK_EFFECTS, type LinkFault, linkEffectWords } from '../../../../engine/protocol/control/faults.ts';
import { nodeName } from './appearance.ts';

/** `link to n2 cut`, `link from n2 slowed by 100 ms` */
export function linkFaultWords(fault: LinkFault): string {
  const way = fault.direction === 'both' ? 'with' : fault.direction === 'outbound' ? 'to' : 'from';
  return `link ${way} ${nodeName(fault.peer)} ${linkEffectWords(fault.effect)}`;
}

/** `slow link` */
export function linkFaultName({ effect }: LinkFault): string {
  return `${LINK_EFFECTS[effect.kind].adjective} link`;
}
