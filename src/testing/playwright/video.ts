// Applies Playwright's option `video`, which Playwright itself applies only to its fixture `context`.
import type { BrowserContextOptions, Page, PlaywrightWorkerOptions, TestInfo } from '@playwright/test';
import { removeFile } from '../../../engine/node/disk/remove-path.ts';
import { attach, hasFailed } from './attachments.ts';

type Video = PlaywrightWorkerOptions['video'];

/** Whether a mode records the attempt with this number, and whether it keeps the video of one that passed. */
const VIDEO_MODES = {
  off: () => ({ records: false, keepsPassed: false }),
  on: () => ({ records: true, keepsPassed: true }),
  'on-first-retry': (retry) => ({ records: retry === 1, keepsPassed: true }),
  'retry-with-video': (retry) => ({ records: retry === 1, keepsPassed: true }),
  'on-all-retries': (retry) => ({ records: retry > 0, keepsPassed: true }),
  'retain-on-failure': () => ({ records: true, keepsPassed: false }),
  'retain-on-first-failure': (retry) => ({ records: retry === 0, keepsPassed: false }),
  'retain-on-failure-and-retries': (retry) => ({ records: true, keepsPassed: retry > 0 }),
} satisfies Record<Extract<Video, string>, (retry: number) => VideoPlan>;

interface VideoPlan {
  records: boolean;
  keepsPassed: boolean;
}

function planOf(video: Video, { retry }: TestInfo): VideoPlan {
  // A later version of Playwright may have a mode that is not in the table.
  return (VIDEO_MODES[typeof video === 'string' ? video : video.mode] ?? VIDEO_MODES.off)(retry);
}

export function videoOptions(video: Video, testInfo: TestInfo): Pick<BrowserContextOptions, 'recordVideo'> {
  if (!planOf(video, testInfo).records) return {};
  const size = typeof video === 'string' ? undefined : video.size;
  return { recordVideo: { dir: testInfo.outputPath(), ...(size && { size }) } };
}

/** Calls `close`, which completes the page's video, and then attaches or deletes the video. */
export async function closeWithVideo(
  page: Page,
  close: () => Promise<void>,
  video: Video,
  testInfo: TestInfo,
): Promise<void> {
  const { records, keepsPassed } = planOf(video, testInfo);
  // A page that has drawn no frame has no video.
  const path = records
    ? await page
        .video()
        ?.path()
        .catch(() => undefined)
    : undefined;
  await close();
  if (path === undefined) return;
  if (keepsPassed || hasFailed(testInfo))
    attach(testInfo, [{ name: 'video', contentType: 'video/webm', path }]);
  else removeFile(path);
}
