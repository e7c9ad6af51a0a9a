/** Options for the TCP transport between replicas, and their validation. */
import { InvalidOptionError } from '@rsl/core';
import {
  formatAddress,
  type HostPort,
  internalPeeringOptions,
  isLoopback,
  parseNumericOptions,
  parseAddress,
  type PeeringSettings,
  peeringRanges,
} from '@rsl/peering';
import type { TcpListenerOptions } from './client-options.ts';
import type { AddressResolver, TlsOptions } from './tls/api.ts';

/** Options for {@link tcp}. */
export interface TcpOptions {
  /**
   * The address to listen on, such as `127.0.0.1:7001`, `[::1]:7001` or `db1.example:7001`. Port 0
   * picks a free port.
   */
  readonly listen: string;
  /** Encrypts and authenticates all connections. Usually `{ key, cert, ca }`. */
  readonly tls?: TlsOptions | undefined;
  /** Maps a peer's address to the address to connect to. By default, the address is used as is. */
  readonly resolve?: AddressResolver | undefined;
  /** Without `tls`, allows a non-loopback address, and peers that run under other accounts. */
  readonly allowPlaintext?: boolean;
  /**
   * Maximum inbound connections across all groups. Each peer process uses two. At the limit, a new
   * connection replaces a connection from an unknown peer. Defaults to 256.
   */
  readonly connectionsMax?: number;
  /**
   * Time allowed for each step of connecting. Also limits how long an unknown peer may stay
   * connected. Defaults to 5000.
   */
  readonly handshakeTimeoutMs?: number;
  /** A connection is closed after this much silence. Defaults to 3000. */
  readonly deadAfterMs?: number;
}

/**
 * Options for {@link tcpEndpoint}. The inherited options configure peer connections. `tls` also
 * applies to clients.
 */
export interface TcpEndpointOptions extends TcpOptions {
  /** The limits and timeouts of client connections. */
  readonly clients?: Omit<TcpListenerOptions, 'tls'>;
}

/** Validated options, with defaults applied. */
export interface TcpSettings {
  readonly listen: HostPort;
  readonly isPrivate: boolean;
  readonly peering: PeeringSettings;
  /** The options without `tls` and `resolve`, which are passed to a worker thread separately. */
  readonly workerOptions: TcpOptions;
}

/** Validates the options and applies defaults. Throws RSL_INVALID_OPTION. */
export function parseTcpOptions(
  input: string | TcpOptions,
  factoryName: 'tcp' | 'tcpEndpoint' = 'tcp',
): TcpSettings {
  const options: TcpOptions = typeof input === 'string' ? { listen: input } : input;
  if (typeof options !== 'object' || options === null) {
    throw new InvalidOptionError('listen', "expected an address such as '127.0.0.1:7001'");
  }
  const otherNames = ['listen', 'allowPlaintext', 'resolve', 'tls'];
  if (factoryName === 'tcpEndpoint') otherNames.push('clients');
  const internal = internalPeeringOptions(options);
  const peering = parseNumericOptions(peeringRanges, internal, options, otherNames);
  const listen = parseListenAddress(options, factoryName);
  const { resolve: _, tls: _tls, ...rest } = options;
  // The worker validates `workerOptions` again, but `tls` is not among them. Set `allowPlaintext`
  // so that a non-loopback address still passes.
  const isPrivate = isPrivatePort(listen, options);
  const workerOptions = { ...rest, ...(!isPrivate && { allowPlaintext: true }) };
  return { peering, listen, isPrivate, workerOptions };
}

/** Whether a port admits plaintext connections only from its own account and root. */
export const isPrivatePort = (
  { host }: HostPort,
  { allowPlaintext }: Pick<TcpOptions, 'allowPlaintext'>,
): boolean => isLoopback(host) && allowPlaintext !== true;

/**
 * Parses `listen`, which must be a loopback address unless `tls` or `allowPlaintext` is set.
 * `factoryName` appears in the error message.
 */
export function parseListenAddress(
  { listen, allowPlaintext, tls }: TcpOptions,
  factoryName: string,
): HostPort {
  const address = typeof listen === 'string' ? parseAddress(listen) : undefined;
  if (address === undefined) {
    throw new InvalidOptionError(
      'listen',
      `must be host:port or [IPv6]:port with a port from 0 to 65535, got ${JSON.stringify(listen)}`,
    );
  }
  if (!isLoopback(address.host) && allowPlaintext !== true && tls === undefined) {
    throw new InvalidOptionError(
      'listen',
      `${formatAddress(address)} can be reached from other machines, but traffic is neither ` +
        'encrypted nor authenticated. Pass tls: { key, cert, ca }, or, if the network is ' +
        `trusted, use ${formatPlaintextCall(factoryName, formatAddress(address))}`,
    );
  }
  return address;
}

const formatPlaintextCall = (factoryName: string, address: string): string =>
  factoryName === 'tcpListener'
    ? `tcpListener('${address}', { allowPlaintext: true })`
    : `${factoryName}({ listen: '${address}', allowPlaintext: true })`;
