/** Formats tables, sizes and durations as human-readable text. */
import prettyBytes from 'pretty-bytes';

const dayMs = 86_400_000;
/** A longer cell does not widen its column, so that it cannot multiply the size of a table. */
const columnWidthMax = 128;

export const formatBytes = (bytes: number): string =>
  Number.isFinite(bytes) ? prettyBytes(bytes, { binary: true }) : 'unlimited';

export function formatTimeLeft(ms: number): string {
  if (ms <= 0) return 'expired';
  return ms < 2 * dayMs ? `${Math.floor(ms / 3_600_000)} h` : `${Math.floor(ms / dayMs)} days`;
}

export function formatAge(ms: number): string {
  if (ms < 120_000) return `${Math.floor(ms / 1_000)} s`;
  return ms < 7_200_000 ? `${Math.floor(ms / 60_000)} min` : formatTimeLeft(ms);
}

/** Replaces control characters with spaces, so that text from the network is safe to print. */
export const toPrintable = (text: string): string => text.replaceAll(/\p{Cc}/gu, ' ');

/** Returns one line per row, with the columns aligned. */
export function formatTable(rows: readonly (readonly string[])[]): readonly string[] {
  const widths: number[] = [];
  for (const row of rows) {
    for (const [i, { length }] of row.entries())
      widths[i] = Math.max(widths[i] ?? 0, Math.min(length, columnWidthMax));
  }
  return rows.map((row) =>
    row
      .map((cell, i) => cell.padEnd(widths[i] ?? 0))
      .join('  ')
      .trimEnd(),
  );
}
