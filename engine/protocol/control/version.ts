// The version that nodes, the command line and the panel report.
import manifest from '../../../package.json' with { type: 'json' };

export const VERSION: string = manifest.version;
