// The subjects of the Disk tab, from left to right. A subject's ID is also its name in a lesson's `show`.

interface DiskSubject {
  label: string;
  /** Whether the subject fills the window in Present when a lesson shows it. */
  fillsWindow: boolean;
}

export const DISK_SUBJECTS = {
  disk: { label: 'Records', fillsWindow: false },
  'group-commit': { label: 'Group commit', fillsWindow: true },
  snapshots: { label: 'Snapshots', fillsWindow: true },
} as const satisfies Record<string, DiskSubject>;

export type DiskSubjectId = keyof typeof DISK_SUBJECTS;

export const DISK_SUBJECT_IDS = Object.keys(DISK_SUBJECTS) as readonly DiskSubjectId[];

export function isDiskSubjectId(name: string | null): name is DiskSubjectId {
  return DISK_SUBJECT_IDS.some((id) => id === name);
}
