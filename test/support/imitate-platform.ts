import { onTestFinished } from 'vitest';

/** Sets `process.platform` until the test ends. The system calls remain those of the real platform. */
export function imitatePlatform(platform: NodeJS.Platform): void {
  const real = process.platform;
  Object.defineProperty(process, 'platform', { value: platform });
  onTestFinished(() => void Object.defineProperty(process, 'platform', { value: real }));
}
