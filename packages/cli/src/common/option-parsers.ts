/** Parsers for options that several subcommands share. Bad input throws InvalidArgumentError. */
import { skippedSlotsMax } from '@rsl/core/internal';
import { roles } from '@rsl/core/protocol';
import { type HostPort, parseAddress } from '@rsl/transport-tcp';
import { InvalidArgumentError, Option } from 'commander';

/** Creates a `--timeout` option, whose value is in seconds. */
export const timeoutOption = (seconds: number): Option =>
  new Option('--timeout <seconds>', 'how long to keep trying')
    .argParser((text) => parseBoundedInteger(text, 1, 1_000_000))
    .default(seconds);

export const roleOption = (): Option =>
  new Option('--role <role>', 'what the client may do').choices(roles).makeOptionMandatory();

export function parseBoundedInteger(text: string, min: number, max: number, hint = ''): number {
  const value = /^\d+$/.test(text) ? Number(text) : Number.NaN;
  if (value >= min && value <= max) return value;
  throw new InvalidArgumentError(`Expected an integer from ${min} to ${max}${hint}.`);
}

const unitMs = { s: 1_000, m: 60_000, h: 3_600_000, d: 86_400_000 };

/** Returns milliseconds. */
export function parseDuration(text: string): number {
  const [, count, unit] = /^([1-9]\d{0,5})([smhd])$/.exec(text) ?? [];
  if (unit !== undefined) return Number(count) * unitMs[unit as keyof typeof unitMs];
  throw new InvalidArgumentError('Expected a whole number and s, m, h or d, such as 36h or 7d.');
}

export const parseReplicaId = (text: string): number => parseBoundedInteger(text, 1, 65_535);

export function parsePriority(text: string): number {
  // `|| 0` turns -0 into 0.
  if (/^-?\d+$/.test(text) && Math.abs(Number(text)) <= 1_000) return Number(text) || 0;
  throw new InvalidArgumentError('Expected an integer from -1000 to 1000.');
}

export const parseSlot = (text: string): number =>
  parseBoundedInteger(text, 0, Number.MAX_SAFE_INTEGER, ' (a slot)');

/** Parses one occurrence of a repeatable option, and appends it to `previous`. */
export const collectReplicaId = (text: string, previous: readonly number[]): readonly number[] => [
  ...previous,
  parseReplicaId(text),
];

/** Parses one occurrence of the repeatable `--skip-slot` option and appends it to `previous`. */
export function collectSkipSlot(text: string, previous: readonly number[]): readonly number[] {
  const slot = parseBoundedInteger(text, 1, Number.MAX_SAFE_INTEGER, ' (the slot that failed)');
  if (previous.length < skippedSlotsMax) return [...previous, slot];
  throw new InvalidArgumentError(`At most ${skippedSlotsMax} slots can be skipped.`);
}

export function parseHostPort(text: string): HostPort {
  const address = parseAddress(text);
  if (address !== undefined) return address;
  throw new InvalidArgumentError(
    'Expected HOST:PORT or [IPv6]:PORT with a port from 0 to 65535, such as 127.0.0.1:7001.',
  );
}

export function parseGroupName(text: string): string {
  const bytes = Buffer.byteLength(text);
  if (bytes >= 1 && bytes <= 128) return text;
  throw new InvalidArgumentError(`Expected 1 to 128 bytes, got ${bytes}.`);
}

export function parseNvmLogPath(text: string): string {
  const [, path] = /^nvm:(.+)$/.exec(text) ?? [];
  if (path !== undefined) return path;
  throw new InvalidArgumentError('Expected nvm:PATH; omit the option to store the log in --data.');
}
