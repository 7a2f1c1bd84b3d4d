// The unit suite handles bytes as a node does, with Node.js's own functions; test/engine/protocol/bytes proves that both ways do the same.
import { installHostCodecs } from '../../engine/node/process/host-codecs.ts';

installHostCodecs(null);
