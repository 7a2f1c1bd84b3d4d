// Colours for what the commands print.
import picocolors from 'picocolors';

/** By itself picocolors also colours pipes and files, on Windows and wherever CI is set: scripts read those. */
const isWanted = process.stdout.isTTY === true || Boolean(process.env.FORCE_COLOR);

export const pc = picocolors.createColors(picocolors.isColorSupported && isWanted);
