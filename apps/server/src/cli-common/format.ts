/** Formats tables, sizes and durations as human-readable text. */
import prettyBytes from 'pretty-bytes';

const dayMs = 86_400_000;

export const formatBytes = (bytes: number): string =>
  Number.isFinite(bytes) ? prettyBytes(bytes, { binary: true }) : 'unlimited';

export function formatTimeLeft(ms: number): string {
  if (ms <= 0) return 'expired';
  return ms < 2 * dayMs ? `${Math.floor(ms / 3_600_000)} h` : `${Math.floor(ms / dayMs)} days`;
}

/** Replaces control characters with spaces, so that text from the network is safe to print. */
export const toPrintable = (text: string): string => text.replaceAll(/\p{Cc}/gu, ' ');

/** Returns one line per row, with the columns aligned. */
export function formatTable(rows: readonly (readonly string[])[]): readonly string[] {
  const widthOf = (i: number): number => Math.max(...rows.map((row) => row[i]?.length ?? 0));
  return rows.map((row) =>
    row
      .map((cell, i) => cell.padEnd(widthOf(i)))
      .join('  ')
      .trimEnd(),
  );
}
