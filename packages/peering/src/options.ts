/** Defaults and validation for the numeric options that all transports share. */
import { checkInteger, checkOptionNames } from '@rsl/core/protocol';

/** The default and range of each option. `TcpOptions` in @rsl/transport-tcp documents them. */
export const peeringRanges = {
  connectionsMax: { default: 256, min: 2, max: 65_536 },
  handshakeTimeoutMs: { default: 5_000, min: 50, max: 600_000 },
  deadAfterMs: { default: 3_000, min: 50, max: 3_600_000 },
} as const;

/** The settings that users cannot change, given the option `deadAfterMs`. */
export const internalPeeringOptions = ({ deadAfterMs = Infinity }: { deadAfterMs?: number }) => ({
  /** Maximum pending inbound handshakes. At the limit, an older one is closed. */
  handshakesMax: 64,
  /** Each end of a connection writes at least this often. */
  pingIntervalMs: Math.min(1_000, Math.ceil(deadAfterMs / 3)),
  /**
   * If a second process claims a connected peer's ID, the peer is pinged. Unless it answers within
   * this time, the second process replaces it.
   */
  probeTimeoutMs: 1_500,
  /** The initial reconnect delay, which doubles after each failure up to the maximum. */
  reconnectDelayMsMin: 50,
  reconnectDelayMsMax: 500,
});

export interface OptionRange {
  readonly default: number;
  readonly min: number;
  readonly max: number;
}

/** Validated options, with defaults applied. */
export type PeeringSettings = Readonly<
  Record<keyof typeof peeringRanges, number> & ReturnType<typeof internalPeeringOptions>
>;

/**
 * Validates the options listed in `ranges`, and applies their defaults and those in `internal`.
 * Throws RSL_INVALID_OPTION for a value out of range, or for a name that is in neither `ranges` nor
 * `otherNames`. For nested options, `prefix` (such as `'clients.'`) precedes the name in the error.
 */
export function parseNumericOptions<Name extends string, Internal extends object>(
  ranges: Readonly<Record<Name, OptionRange>>,
  internal: Internal,
  options: object,
  otherNames: readonly string[],
  prefix = '',
): { readonly [K in Name]: number } & Internal {
  const others = Object.fromEntries(otherNames.map((name) => [name, true]));
  checkOptionNames(options, { ...others, ...ranges }, prefix, internal);
  const values = new Map<string, unknown>(Object.entries(options));
  const entries = [
    ...Object.entries(internal).map(([name, value]) => [name, values.get(name) ?? value]),
    ...Object.entries<OptionRange>(ranges).map(([name, { default: fallback, min, max }]) => [
      name,
      checkInteger(prefix + name, values.get(name) ?? fallback, min, max),
    ]),
  ];
  return Object.fromEntries(entries) as { [K in Name]: number } & Internal;
}
