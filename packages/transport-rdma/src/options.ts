import { isIP } from 'node:net';
import { InvalidOptionError } from '@rsl/core';
import {
  validatePeeringSettings,
  type HostPort,
  parseNumericOptions,
  parseAddress,
  type PeeringSettings,
  peeringRanges,
} from '@rsl/peering';
import { type SecurityMode, slotBytesMin } from './hello.ts';
import type { NativeNetworkOptions } from './native.ts';

/** How to open a transport over RDMA. Survives structured cloning. */
export interface RdmaOptions {
  /**
   * An IP address of an RDMA device, `10.9.0.1:7001` or `[fd00::1]:7001`; port 0 takes a free one.
   */
  readonly listen: string;
  /**
   * What all members know and nobody else: at least 16 bytes, for example `openssl rand -hex 32`.
   */
  readonly sharedKey?: string;
  /** Connect without a key: anybody on the fabric may then be a member. */
  readonly allowUnauthenticated?: boolean;
  /**
   * Encrypt and authenticate every message; costs some microseconds for each. All members alike.
   */
  readonly seal?: boolean;
  /** Messages of one lane that may be under way, and their size. */
  readonly credits?: number;
  readonly slotBytes?: number;
  /** Lanes at a time, two for each peer: their memory is locked from the start. */
  readonly lanesMax?: number;
  /** 4.096 µs · 2^n until the device repeats what was not acknowledged. */
  readonly ackTimeout?: number;
  /** How often it repeats it before the connection is broken. */
  readonly retries?: number;
  /**
   * For so long after a message the next one is looked for in every turn of the loop, before it
   * sleeps: no wake-up then, and a whole processor.
   */
  readonly spinMicroseconds?: number;
  /** The folder of libibverbs.so.1 and librdmacm.so.1, if the loader does not find them. */
  readonly libraryFolder?: string;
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

const ranges = {
  ...peeringRanges,
  // Each holds a lane, and there are few.
  handshakesMax: { ...peeringRanges.handshakesMax, default: 8 },
  credits: { default: 32, min: 8, max: 4_096 },
  slotBytes: { default: 4_096, min: slotBytesMin, max: 65_536 },
  lanesMax: { default: 24, min: 2, max: 4_096 },
  ackTimeout: { default: 14, min: 8, max: 22 },
  retries: { default: 4, min: 1, max: 7 },
  spinMicroseconds: { default: 0, min: 0, max: 1_000_000 },
} as const;
const others = ['listen', 'sharedKey', 'allowUnauthenticated', 'seal', 'libraryFolder'];
const keyBytesMin = 16;

/** The options, checked and complete. */
export interface RdmaSettings {
  readonly listen: HostPort;
  readonly settings: PeeringSettings;
  readonly lanes: { readonly [K in keyof typeof ranges]: number };
  readonly security: SecurityMode;
  readonly sharedKey: string;
  readonly libraryFolder: string;
  readonly rawOptions: RdmaOptions;
}

/** Throws RSL_INVALID_OPTION; the message says what to write instead. */
export function parseRdmaOptions(options: RdmaOptions): RdmaSettings {
  if (typeof options !== 'object' || options === null) {
    throw new InvalidOptionError('listen', "give { listen: '10.9.0.1:7001', sharedKey: '…' }");
  }
  const lanes = parseNumericOptions(ranges, options, others);
  validatePeeringSettings(lanes);
  const { sharedKey = '', libraryFolder = '' } = options;
  return {
    listen: listenAddress(options.listen),
    settings: lanes,
    lanes,
    security: securityOf(options),
    sharedKey,
    libraryFolder,
    rawOptions: { ...options },
  };
}

/** Those of an endpoint; without `listen` it has no host. Throws RSL_INVALID_OPTION. */
export function parseNetworkOptions(options: Partial<RdmaOptions>): NativeNetworkOptions {
  const { listen, libraryFolder = '' } = options;
  const address = listen === undefined ? { host: '', port: 0 } : listenAddress(listen);
  return { ...parseNumericOptions(ranges, options, others), ...address, libraryFolder };
}

function listenAddress(listen: string): HostPort {
  const address = typeof listen === 'string' ? parseAddress(listen) : undefined;
  const isWildcard = address?.host === '0.0.0.0' || address?.host === '::';
  if (address !== undefined && isIP(address.host) !== 0 && !isWildcard) return address;
  throw new InvalidOptionError(
    'listen',
    'must be the IP address of an RDMA device and a port, such as 10.9.0.1:7001 ' +
      `(rdma link; ip address), not ${JSON.stringify(listen)}`,
  );
}

function securityOf({ sharedKey, allowUnauthenticated, seal }: RdmaOptions): SecurityMode {
  if (sharedKey === undefined) {
    if (seal === true) throw new InvalidOptionError('seal', 'needs a sharedKey');
    if (allowUnauthenticated === true) return 'none';
    throw new InvalidOptionError(
      'sharedKey',
      'is missing: with RDMA anybody on the fabric could be a member. Give all members the same ' +
        'key, or, on a fabric that nobody else reaches, write allowUnauthenticated: true',
    );
  }
  if (typeof sharedKey !== 'string' || Buffer.byteLength(sharedKey) < keyBytesMin) {
    throw new InvalidOptionError('sharedKey', `must be a text of at least ${keyBytesMin} bytes`);
  }
  return seal === true ? 'sealed' : 'authenticated';
}
