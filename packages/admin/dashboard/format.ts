/** Formats numbers and times for display. */

/** Stands for a value that is unknown. */
export const unknown = '–';

// Creating a formatter costs far more than using one.
const integers = new Intl.NumberFormat('en', { maximumFractionDigits: 0 });
const compact = new Intl.NumberFormat('en', { notation: 'compact', maximumSignificantDigits: 3 });
const times = new Intl.DateTimeFormat('en', { timeStyle: 'medium', hourCycle: 'h23' });
const dates = new Intl.DateTimeFormat('en', { dateStyle: 'medium' });

export const dayMs = 86_400_000;

export const formatTime = (atMs: number): string => times.format(atMs);
export const formatDate = (atMs: number): string => dates.format(atMs);

export function formatInteger(value: number | undefined): string {
  return value === undefined ? unknown : integers.format(value);
}

export function formatCompact(value: number | undefined): string {
  return value === undefined ? unknown : compact.format(value);
}

export function formatCount(count: number, noun: string): string {
  return `${integers.format(count)} ${noun}${count === 1 ? '' : 's'}`;
}

export function formatDuration(ms: number | undefined): string {
  if (ms === undefined) return unknown;
  return ms < 999.5 ? `${compact.format(ms)} ms` : `${compact.format(ms / 1_000)} s`;
}

/** Rounds down to the largest unit. */
export function formatAge(ms: number): string {
  if (ms < 60_000) return `${Math.max(0, Math.floor(ms / 1_000))} s`;
  if (ms < 3_600_000) return `${Math.floor(ms / 60_000)} min`;
  return ms < dayMs
    ? `${Math.floor(ms / 3_600_000)} h`
    : formatCount(Math.floor(ms / dayMs), 'day');
}

export function formatBytes(bytes: number): string {
  let value = bytes;
  for (const unit of ['B', 'KiB', 'MiB', 'GiB', 'TiB']) {
    if (value < 999.5) return `${compact.format(value)} ${unit}`;
    value /= 1024;
  }
  return `${compact.format(value)} PiB`;
}
