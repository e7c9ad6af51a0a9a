import { InvalidOptionError } from '@rsl/core';
import {
  formatAddress,
  validatePeeringSettings,
  type HostPort,
  isLoopback,
  parseNumericOptions,
  parseAddress,
  type PeeringSettings,
  peeringRanges,
} from '@rsl/peering';

/** How to open a TCP transport. Survives structured cloning. */
export interface TcpOptions {
  /** `127.0.0.1:7001`, `[::1]:7001` or `db1.example:7001`; port 0 takes a free one. */
  readonly listen: string;
  /** Listen beyond loopback although frames are neither encrypted nor authenticated. */
  readonly allowPlaintext?: boolean;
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

/** The options, checked and complete. */
export interface TcpSettings {
  readonly listen: HostPort;
  readonly settings: PeeringSettings;
  readonly rawOptions: TcpOptions;
}

/** Throws RSL_INVALID_OPTION; the message says what to write instead. */
export function parseTcpOptions(given: string | TcpOptions): TcpSettings {
  const options: TcpOptions = typeof given === 'string' ? { listen: given } : given;
  if (typeof options !== 'object' || options === null) {
    throw new InvalidOptionError('listen', "give an address such as '127.0.0.1:7001'");
  }
  const settings = parseNumericOptions(peeringRanges, options, ['listen', 'allowPlaintext']);
  const listen = parseListenAddress(options, 'tcp');
  validatePeeringSettings(settings);
  return { settings, listen, rawOptions: { ...options } };
}

/** Parsed; beyond loopback only if that is asked for. `opener` is the function to write. */
export function parseListenAddress(
  { listen, allowPlaintext }: TcpOptions,
  opener: string,
): HostPort {
  const address = typeof listen === 'string' ? parseAddress(listen) : undefined;
  if (address === undefined) {
    throw new InvalidOptionError(
      'listen',
      `must be host:port or [IPv6]:port with a port of 0 … 65535, not ${JSON.stringify(listen)}`,
    );
  }
  if (!isLoopback(address.host) && allowPlaintext !== true) {
    throw new InvalidOptionError(
      'listen',
      `${formatAddress(address)} can be reached from other machines, and frames travel without ` +
        'encryption or proof of identity. On a network that you trust whole, say so with ' +
        `${plaintextCall(opener, formatAddress(address))}; otherwise listen on ` +
        'loopback and put a tunnel (WireGuard, TLS proxy) in front',
    );
  }
  return address;
}

const plaintextCall = (opener: string, address: string): string =>
  opener === 'tcp'
    ? `tcp({ listen: '${address}', allowPlaintext: true })`
    : `${opener}('${address}', { allowPlaintext: true })`;
