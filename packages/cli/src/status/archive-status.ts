/** `rsl status --archive`, which shows what an archive can restore, and how far behind it is. */
import { type ArchiveStatus, openArchive } from '@rsl/snapshot/archive';
import { formatAge, formatTable, toPrintable } from '../common/format.ts';
import { printJson, printLine } from '../common/output.ts';
import { showProgress, withProgress } from '../common/progress.ts';

export interface ArchiveStatusFlags {
  readonly archive: string;
  /** In seconds. */
  readonly maxLag: number;
  readonly quick: boolean;
  readonly json: boolean;
}

const exitCodes = { current: 0, damaged: 1, behind: 3 } as const;

export async function printArchiveStatus(flags: ArchiveStatusFlags): Promise<void> {
  const archive = await openArchive(flags.archive);
  const onProgress = (done: number, total: number): void =>
    showProgress({ label: 'checking the archive', done, total, unit: 'files' });
  const status = await withProgress(() => archive.status({ quick: flags.quick, onProgress }));
  const isBehind = (status.lagMs ?? Infinity) > 1_000 * flags.maxLag;
  const health = status.damageCount > 0 ? 'damaged' : isBehind ? 'behind' : 'current';
  process.exitCode = exitCodes[health];
  if (flags.json) return printJson({ health, ...status, lagMs: status.lagMs ?? null });
  printLine(`The archive of ${toPrintable(status.name)} (group ${status.group}) is ${health}.`);
  for (const line of formatTable(rowsOf(status, flags))) printLine(line);
}

const formatTime = (ms: number): string => (ms === 0 ? 'unknown' : new Date(ms).toISOString());

function rowsOf(status: ArchiveStatus, { maxLag }: ArchiveStatusFlags): string[][] {
  const { damage, damageCount, gaps, lagMs, snapshots, unrecordedSlots, window } = status;
  const during = ({ fromMs, throughMs }: { fromMs: number; throughMs: number }): string =>
    `${formatTime(fromMs)} to ${formatTime(throughMs)}`;
  const lag = lagMs === undefined ? 'it has never been complete' : formatAge(lagMs);
  const unlisted = damageCount - damage.length;
  return [
    ['window', `${during(window)}, slots ${window.fromSlot} to ${window.throughSlot}`],
    ['lag', `${lag} (at most ${maxLag} s; see --max-lag)`],
    [
      'snapshots',
      snapshots.length === 0
        ? 'none'
        : `${snapshots.length}, the newest of slot ${snapshots.at(-1)}`,
    ],
    ['unrecorded', `${unrecordedSlots} slots that a replay cannot verify`],
    ...(gaps.length === 0 ? [['gaps', 'none']] : []),
    ...gaps.map((gap) => ['gap', `${during(gap)}, slots ${gap.firstSlot} to ${gap.lastSlot}`]),
    ...damage.map(({ message }) => ['damage', toPrintable(message)]),
    ...(unlisted > 0 ? [['damage', `${unlisted} more files`]] : []),
  ];
}
