/** Defaults and validation for the numeric options that all transports share. */
import { InvalidOptionError } from '@rsl/core';
import { checkInteger, checkOptionNames } from '@rsl/core/internal';

/** The default and range of each option. `TcpOptions` in @rsl/transport-tcp documents them. */
export const peeringRanges = {
  connectionsMax: { default: 256, min: 2, max: 65_536 },
  handshakesMax: { default: 64, min: 1, max: 65_536 },
  handshakeTimeoutMs: { default: 5_000, min: 50, max: 600_000 },
  pingIntervalMs: { default: 1_000, min: 25, max: 600_000 },
  deadAfterMs: { default: 3_000, min: 50, max: 3_600_000 },
  probeTimeoutMs: { default: 1_500, min: 25, max: 600_000 },
  reconnectDelayMsMin: { default: 50, min: 1, max: 3_600_000 },
  reconnectDelayMsMax: { default: 500, min: 1, max: 3_600_000 },
} as const;

export interface OptionRange {
  readonly default: number;
  readonly min: number;
  readonly max: number;
}

/** Validated options, with defaults applied. */
export type PeeringSettings = { readonly [K in keyof typeof peeringRanges]: number };

/** Throws RSL_INVALID_OPTION if two settings contradict each other. */
export function validatePeeringSettings(settings: PeeringSettings): void {
  validateNotGreater(settings, 'pingIntervalMs', 'deadAfterMs');
  validateNotGreater(settings, 'reconnectDelayMsMin', 'reconnectDelayMsMax');
}

/**
 * Validates the options listed in `ranges` and applies their defaults. Throws RSL_INVALID_OPTION
 * for a value out of range, or for a name that is in neither `ranges` nor `otherNames`. For nested
 * options, `prefix` (such as `'clients.'`) precedes the option's name in the error.
 */
export function parseNumericOptions<Name extends string>(
  ranges: Readonly<Record<Name, OptionRange>>,
  options: object,
  otherNames: readonly string[],
  prefix = '',
): { readonly [K in Name]: number } {
  const others = Object.fromEntries(otherNames.map((name) => [name, true]));
  checkOptionNames(options, { ...others, ...ranges }, prefix);
  const values = new Map<string, unknown>(Object.entries(options));
  const names = Object.keys(ranges) as Name[];
  const numbers = names.map((name) => {
    const { default: fallback, min, max } = ranges[name];
    return [name, checkInteger(prefix + name, values.get(name) ?? fallback, min, max)];
  });
  return Object.fromEntries(numbers) as { [K in Name]: number };
}

/** Throws RSL_INVALID_OPTION if the option `lesser` exceeds the option `greater`. */
export function validateNotGreater<Name extends string>(
  numbers: { readonly [K in Name]: number },
  lesser: Name,
  greater: Name,
): void {
  if (numbers[lesser] > numbers[greater]) {
    const message = `must not exceed ${greater} (${numbers[greater]}), got ${numbers[lesser]}`;
    throw new InvalidOptionError(lesser, message);
  }
}
