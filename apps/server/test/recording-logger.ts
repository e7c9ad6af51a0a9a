/** A logger that keeps its lines for a test to examine. */
import type { Logger } from '@rsl/core';

export function recordingLogger(): Logger & { readonly lines: Record<string, unknown>[] } {
  const lines: Record<string, unknown>[] = [];
  const write = (fields: object, msg: string): void => void lines.push({ ...fields, msg });
  return { lines, debug: () => undefined, info: write, warn: write, error: write };
}
