/** Parses the arguments that SCAN, HSCAN, SSCAN and ZSCAN share. Throws CommandError. */
import type { Args } from '../../args.ts';
import { syntaxError } from '../../state/error-messages.ts';
import { CommandError } from '../command.ts';
import { requireInteger } from '../values.ts';

export interface ScanOptions {
  /** The number of items to visit. */
  count: number;
  /** The MATCH pattern, or undefined if every item matches. */
  pattern: string | undefined;
  /** The value type to filter by, in lower case. Only SCAN has this option. */
  type: string | undefined;
}

/** Parses a cursor as an unsigned 64-bit integer. As in Redis, a negative value wraps around. */
export function parseScanCursor(text: string): number {
  if (!/^(?:[+-]?0*\d{1,20})?$/.test(text) || BigInt(text.replace('-', '')) >= 2n ** 64n) {
    throw new CommandError('ERR invalid cursor');
  }
  return Number(BigInt.asUintN(64, BigInt(text)));
}

/** Parses the options that follow the cursor. Only a scan of the keyspace accepts TYPE. */
export function parseScanOptions(args: Args, scope: 'keyspace' | 'collection'): ScanOptions {
  const cursorIndex = scope === 'keyspace' ? 0 : 1; // A collection's key precedes the cursor.
  const options: ScanOptions = { count: 10, pattern: undefined, type: undefined };
  for (let i = cursorIndex + 1; i < args.count; i += 2) {
    if (i + 1 === args.count) throw new CommandError(syntaxError);
    const value = args.text(i + 1);
    if (args.is(i, 'COUNT')) options.count = Number(requireInteger(value));
    else if (args.is(i, 'MATCH')) options.pattern = value === '*' ? undefined : value;
    else if (args.is(i, 'TYPE') && scope === 'keyspace') options.type = value.toLowerCase();
    else throw new CommandError(syntaxError);
    if (options.count < 1) throw new CommandError(syntaxError);
  }
  return options;
}
