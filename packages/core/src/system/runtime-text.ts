/**
 * Names everything outside a state machine's own code that its results can depend on: its
 * *runtime*. The text is `jsRuntime.describe()`, a semicolon, and a list of libraries. Earlier RSL
 * versions report and record only the part before the semicolon.
 */
import { crc32 } from '@rsl/bytes';
import { jsRuntime } from './js-runtime.ts';

/** Status replies and log records hold 255 bytes. The rest is room for a checksum. */
const bytesMax = 230;

/** `machineParts` is `StateMachine.runtimeParts`. Parts that do not fit are named by a checksum. */
export function describeRuntime(machineParts: readonly string[] = []): string {
  const toAscii = (part: string): string => part.replaceAll(/[^ -~]/g, '?');
  const parts = [...jsRuntime.listLibraries(), ...machineParts.map(toAscii)];
  const textOf = (count: number): string =>
    `${jsRuntime.describe()}; ${parts.slice(0, count).join(', ')}`;
  let count = parts.length;
  while (count > 0 && textOf(count).length > bytesMax) count -= 1;
  if (count === parts.length) return textOf(count);
  const checksum = crc32(Buffer.from(parts.slice(count).join())).toString(16);
  return `${textOf(count)}, other packages ${checksum}`;
}

/** If one of the texts lacks the list of libraries, only the rest is compared. */
export const isSameRuntime = (a: string, b: string): boolean =>
  a === b || a.startsWith(`${b}; `) || b.startsWith(`${a}; `);

/** Returns the parts of runtime `a` that `b` lacks, such as "time zone UTC and ICU 76.1". */
export function partsOnlyIn(a: string, b: string): string {
  const comparable = b.includes('; ') ? a : (a.split('; ')[0] as string);
  const split = (text: string): string[] => text.split(/[;,] | on | with | and /);
  const shared = new Set(split(b));
  const parts = split(comparable).filter((part) => part !== '' && !shared.has(part));
  return parts.join(' and ') || 'fewer libraries';
}
