// Locks the folder that it is given, says so, and stays.
import { lockFolder } from '../../../../engine/node/disk/folder-lock.ts';

await lockFolder(process.argv[2] ?? '');
console.log('locked');
process.stdin.resume();
