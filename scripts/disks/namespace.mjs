// The kernel tests run in their own mount and PID namespaces, and keep their images in a tmpfs. When the test process
// ends, even by SIGKILL, the kernel kills the nodes and releases every mount, loop device and image.
import { spawnSync } from 'node:child_process';
import { tmpdir } from 'node:os';

const UNSHARE_OPTIONS = ['--mount', '--propagation=private', '--pid', '--mount-proc', '--kill-child'];
const PROBE = `mount -t tmpfs tmpfs "$1"
cd "$1"
mkdir disk
mkfs.ext4 -q image 8M
mount -o loop image disk
chattr +i disk`;

/** The command prefix that runs a program in new namespaces. */
export const IN_NAMESPACES = ['unshare', ...UNSHARE_OPTIONS];

/** Tries to mount an image. Returns why that failed, or undefined if it worked. */
export function missingForDisks() {
  const args = [...UNSHARE_OPTIONS, 'sh', '-ec', PROBE, 'sh', tmpdir()];
  const { status, error, stderr } = spawnSync('unshare', args, { encoding: 'utf8' });
  if (status === 0) return undefined;
  const [cause] = (error?.message ?? stderr).split('\n');
  return `cannot mount an ext4 image (${cause}). Run it as root on Linux, with loop devices and e2fsprogs`;
}
