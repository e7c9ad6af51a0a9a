/** Options for both ends of a client connection, and their validation. */
import { type Clock, defaultLimits, type Logger } from '@rsl/core';
import type { ClientTransportLimits } from '@rsl/core/protocol';
import { envelopeBytes, parseNumericOptions } from '@rsl/peering';
import type { AddressResolver, TlsOptions } from './tls/api.ts';

/** Options shared by {@link tcpListener} and {@link tcpConnector}. */
export interface TcpClientOptions {
  /** Time allowed for each phase of a dial, or for an inbound handshake. Defaults to 5000. */
  readonly handshakeTimeoutMs?: number;
  /** Close a connection that is silent for this long. Defaults to 5000. */
  readonly deadAfterMs?: number;
  /**
   * Maximum bytes per message. If the two ends differ, the lower limit applies. On a listener, the
   * default is 8 MiB, or more if the maximum command size requires it. On a client, the default is
   * 32 MiB + 64 KiB.
   */
  readonly frameBytesMax?: number;
}

/** Options for {@link tcpListener}. */
export interface TcpListenerOptions extends TcpClientOptions {
  /** Accepts clients over TLS. `key` and `cert` must belong to a member of the group. */
  readonly tls?: TlsOptions | undefined;
  /** Without `tls`, allows a non-loopback address, and other accounts without a login. */
  readonly allowPlaintext?: boolean;
  /**
   * Maximum open connections. At the limit, a new connection replaces a connection that has not
   * logged in, if there is one. Defaults to 1024.
   */
  readonly connectionsMax?: number;
}

/** Options for {@link tcpConnector}. */
export interface TcpConnectorOptions extends TcpClientOptions {
  /** Connects over TLS, and only to members of the client's group. */
  readonly tls?: TlsOptions | undefined;
  /** Maps a replica's address to the address to connect to. By default, it is not changed. */
  readonly resolve?: AddressResolver | undefined;
  /** Defaults to the system clock. */
  readonly clock?: Clock;
  /** Defaults to a logger that writes warnings to stderr. */
  readonly logger?: Logger;
}

const GiB = 1024 ** 3;

const connectorRanges = {
  handshakeTimeoutMs: { default: 5_000, min: 50, max: 600_000 },
  deadAfterMs: { default: 5_000, min: 50, max: 3_600_000 },
  frameBytesMax: { default: defaultLimits.frameBytesMax, min: 1, max: GiB },
} as const;

const listenerRanges = {
  connectionsMax: { default: 1_024, min: 1, max: 65_536 },
  ...connectorRanges,
} as const;

/** Validated connector options, with defaults applied. */
export type ConnectorSettings = Readonly<
  Record<keyof typeof connectorRanges | 'pingIntervalMs' | 'sendQueueBytesMax', number>
>;

/** Validated listener options. `withLimits` adds the defaults that come from a replica's limits. */
export interface ListenerSettings {
  readonly connectionsMax: number;
  withLimits(limits: ClientTransportLimits): ResolvedListenerSettings;
}

export type ResolvedListenerSettings = ConnectorSettings & { readonly connectionsMax: number };

/** Validates the options, or throws RSL_INVALID_OPTION with `prefix` before the option's name. */
export function parseListenerOptions(options: TcpListenerOptions, prefix = ''): ListenerSettings {
  const withLimits = (limits: ClientTransportLimits): ResolvedListenerSettings => {
    const frameBytesMax = { ...listenerRanges.frameBytesMax, default: limits.frameBytesMax };
    const ranges = { ...listenerRanges, frameBytesMax };
    const internal = internalOptions(options, limits);
    return parseNumericOptions(ranges, internal, options, ['allowPlaintext', 'tls'], prefix);
  };
  return { connectionsMax: withLimits(defaultLimits).connectionsMax, withLimits };
}

/** Validates the options and applies defaults. Throws RSL_INVALID_OPTION. */
export function parseConnectorOptions(options: TcpConnectorOptions): ConnectorSettings {
  const otherNames = ['clock', 'logger', 'resolve', 'tls'];
  const internal = internalOptions(options, defaultLimits);
  return parseNumericOptions(connectorRanges, internal, options, otherNames);
}

function internalOptions(options: TcpClientOptions | null, limits: ClientTransportLimits) {
  const frameBytesMax = options?.frameBytesMax ?? limits.frameBytesMax;
  const deadAfterMs = options?.deadAfterMs ?? connectorRanges.deadAfterMs.default;
  return {
    // A replica confirms watches every second, and then need not send keepalives as well.
    pingIntervalMs: Math.min(1_250, Math.ceil(deadAfterMs / 3)),
    // The queue must hold at least one maximum-size frame plus its header.
    sendQueueBytesMax: Math.max(limits.sendQueueBytesMax, frameBytesMax + envelopeBytes),
  };
}
