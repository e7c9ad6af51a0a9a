import { InvalidOptionError } from '@rsl/core';

/** What every transport between replicas may bound. */
export interface PeeringOptions {
  /** Connections that others dialed, all groups; a peer has two. */
  readonly connectionsMax?: number;
  /** Connections that others dialed and that have not finished their handshake. */
  readonly handshakesMax?: number;
  /** From the start of a dial, or of an accepted connection, to the end of its handshake. */
  readonly handshakeTimeoutMs?: number;
  /** A connection that was silent for so long is asked for a sign of life. */
  readonly pingIntervalMs?: number;
  /** A connection that was silent for so long is closed. */
  readonly deadAfterMs?: number;
  /** How long the holder of an id has to answer when somebody else comes with the same id. */
  readonly probeTimeoutMs?: number;
  /** The first wait before dialing again; it doubles up to the largest. */
  readonly reconnectDelayMsMin?: number;
  readonly reconnectDelayMsMax?: number;
}

/** Every number: what it is unless given, and its range. */
export const peeringRanges = {
  connectionsMax: { default: 256, min: 2, max: 65_536 },
  handshakesMax: { default: 64, min: 1, max: 65_536 },
  handshakeTimeoutMs: { default: 5_000, min: 50, max: 600_000 },
  pingIntervalMs: { default: 1_000, min: 25, max: 600_000 },
  deadAfterMs: { default: 3_000, min: 50, max: 3_600_000 },
  probeTimeoutMs: { default: 1_500, min: 25, max: 600_000 },
  reconnectDelayMsMin: { default: 50, min: 1, max: 3_600_000 },
  reconnectDelayMsMax: { default: 5_000, min: 1, max: 3_600_000 },
} as const;

export interface OptionRange {
  readonly default: number;
  readonly min: number;
  readonly max: number;
}

/** The options, checked and complete. */
export type PeeringSettings = { readonly [K in keyof typeof peeringRanges]: number };

/** Throws RSL_INVALID_OPTION if two of them contradict each other. */
export function validatePeeringSettings(numbers: PeeringSettings): void {
  validateNotGreater(numbers, 'pingIntervalMs', 'deadAfterMs');
  validateNotGreater(numbers, 'reconnectDelayMsMin', 'reconnectDelayMsMax');
}

/**
 * Every number of `ranges`, given or not; `others` are the names of what is no number. Throws
 * RSL_INVALID_OPTION.
 */
export function parseNumericOptions<Name extends string>(
  ranges: Readonly<Record<Name, OptionRange>>,
  options: object,
  others: readonly string[],
): { readonly [K in Name]: number } {
  for (const name of Object.keys(options)) {
    if (!others.includes(name) && !Object.hasOwn(ranges, name)) {
      throw new InvalidOptionError(name, 'this transport has no option of that name');
    }
  }
  const given = new Map<string, unknown>(Object.entries(options));
  const names = Object.keys(ranges) as Name[];
  const numbers = names.map((name) => [name, numberOf(name, given.get(name), ranges[name])]);
  return Object.fromEntries(numbers) as { [K in Name]: number };
}

function numberOf(
  name: string,
  given: unknown,
  { default: otherwise, min, max }: OptionRange,
): number {
  const value: unknown = given ?? otherwise;
  if (typeof value === 'number' && Number.isInteger(value) && value >= min && value <= max) {
    return value;
  }
  throw new InvalidOptionError(
    name,
    `must be a whole number of ${min} … ${max}, not ${String(value)}`,
  );
}

export function validateNotGreater<Name extends string>(
  numbers: { readonly [K in Name]: number },
  lesser: Name,
  greater: Name,
): void {
  if (numbers[lesser] > numbers[greater]) {
    throw new InvalidOptionError(
      lesser,
      `${numbers[lesser]} is more than ${greater}, ${numbers[greater]}`,
    );
  }
}
