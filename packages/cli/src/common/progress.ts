/** Draws the progress of a long operation on stderr, if that is a terminal. */
import type { OfflineProgress } from '@rsl/snapshot/offline';
import type { GenericFormatter, SingleBar } from 'cli-progress';
import { formatBytes } from './format.ts';

/** One step of an operation. Without `total`, the elapsed time takes the place of the bar. */
export interface Progress {
  readonly label: string;
  readonly done?: number;
  readonly total?: number | undefined;
  /** Defaults to bytes. */
  readonly unit?: 'files' | 'slots';
}

const updateIntervalMs = 100;

/** Set while `withProgress` runs on a terminal. */
let bar: SingleBar | undefined;
let shown: Progress | undefined;
let updatedAtMs = 0;

export const canShowProgress = (): boolean =>
  process.stderr.isTTY && process.env['TERM'] !== 'dumb';

/** Enables `showProgress` while `run` runs, and erases the bar afterwards. */
export async function withProgress<T>(run: () => Promise<T>): Promise<T> {
  if (!canShowProgress()) return run();
  const { Format, Presets, SingleBar } = (await import('cli-progress')).default;
  const format: GenericFormatter = (options, { eta, progress, startTime }) => {
    const { done = 0, label = '', total, unit } = shown ?? {};
    if (total === undefined) {
      const seconds = Math.floor((Date.now() - startTime) / 1_000);
      return `${label}  ${done > 0 ? `${formatBytes(done)} in ` : ''}${seconds} s`;
    }
    const amount =
      unit !== undefined
        ? `${done}/${total} ${unit}`
        : `${formatBytes(done)}/${formatBytes(total)}`;
    const left = Number.isFinite(eta) && eta > 0 ? `  ${eta} s left` : '';
    const percent = Math.floor(100 * progress);
    return `${label}  ${Format.BarFormat(progress, options)} ${percent}%  ${amount}${left}`;
  };
  // Without `linewrap`, the bar turns the terminal's line wrapping off, and Ctrl-C leaves it off.
  const options = { format, barsize: 16, clearOnComplete: true, linewrap: true, etaBuffer: 50 };
  bar = new SingleBar(options, Presets.shades_classic);
  try {
    return await run();
  } finally {
    eraseProgress();
    bar = undefined;
  }
}

export function showProgress(progress: Progress): void {
  if (bar === undefined) return;
  const { done = 0, label, total = 0 } = progress;
  const isNewStep = label !== shown?.label;
  if (!isNewStep && done !== total && performance.now() - updatedAtMs < updateIntervalMs) return;
  if (isNewStep) eraseProgress();
  shown = progress;
  updatedAtMs = performance.now();
  if (isNewStep) return bar.start(total, done);
  bar.setTotal(total);
  bar.update(done);
}

/** Erases the bar to make way for other output. The next `showProgress` draws it again. */
export function eraseProgress(): void {
  bar?.stop();
  shown = undefined;
}

export const showLogProgress = (done: number, total: number): void =>
  showProgress({ label: 'reading the log', done, total });

export function showOfflineProgress({ done, kind, total }: OfflineProgress): void {
  if (kind === 'executing')
    showProgress({ label: 'executing the log', done, total, unit: 'slots' });
  else showProgress({ label: `${kind} the snapshot`, done, total });
}
