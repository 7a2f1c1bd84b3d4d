// The engines of add-ons, for the backend and the command line. Each loads its code at the first use.
import { ETCD } from '../addons/etcd/etcd-engine.ts';
import type { Engine } from './engine.ts';

export const ADDON_ENGINES: readonly Engine[] = [ETCD];
