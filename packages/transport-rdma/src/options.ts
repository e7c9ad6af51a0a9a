/** Options for the RDMA transport, and their validation. */
import { isIP } from 'node:net';
import { InvalidOptionError } from '@rsl/core';
import { checkInteger } from '@rsl/core/protocol';
import {
  type HostPort,
  internalPeeringOptions,
  parseNumericOptions,
  parseAddress,
  type PeeringSettings,
  peeringRanges,
} from '@rsl/peering';
import type { SecurityMode } from './hello.ts';
import type { NativeNetworkOptions } from './native.ts';

/** Options for {@link rdma}. They are plain data, so they can be passed to a worker thread. */
export interface RdmaOptions {
  /** An RDMA device's IP and a port: `10.9.0.1:7001` or `[fd00::1]:7001`. Port 0 picks any port. */
  readonly listen: string;
  /** A secret of at least 16 bytes that all members share. `openssl rand -hex 32` generates one. */
  readonly sharedKey?: string;
  /** Allows running without `sharedKey`. Any host on the fabric can then act as a member. */
  readonly allowUnauthenticated?: boolean;
  /** Encrypts and authenticates every message, which costs a few µs. Must match on all members. */
  readonly seal?: boolean;
  /**
   * The traffic class (type-of-service byte) of the connections, from 0 to 255. On RoCE, it is four
   * times the DSCP value, plus the ECN bits. Use the same on all members. Defaults to the default
   * of the device's port.
   */
  readonly trafficClass?: number;
  /**
   * Maximum open lanes. A lane is an RDMA queue pair, and each peer needs two. The buffers of all
   * lanes are locked in RAM at startup. Defaults to 24.
   */
  readonly lanesMax?: number;
  /**
   * How long to keep polling the device after each message. Polling runs once per event loop
   * iteration. It avoids wake-up latency but occupies a whole core. Defaults to 0.
   */
  readonly spinMicroseconds?: number;
  /**
   * Maximum inbound connections, shared by all groups. Each peer process uses two. Defaults to 256.
   * Each connection needs a lane, so with the defaults `lanesMax` is reached first.
   */
  readonly connectionsMax?: number;
  /**
   * Time allowed for a handshake. A peer that is not on the replica's list of allowed peers is also
   * disconnected after this long. Defaults to 5000.
   */
  readonly handshakeTimeoutMs?: number;
  /** Close a connection that is silent for this long. Defaults to 3000. */
  readonly deadAfterMs?: number;
}

const ranges = {
  ...peeringRanges,
  lanesMax: { default: 24, min: 2, max: 4_096 },
  spinMicroseconds: { default: 0, min: 0, max: 1_000_000 },
} as const;

const internalOptions = {
  /** This is lower than for TCP, because each pending handshake occupies a lane. */
  handshakesMax: 8,
  /**
   * Maximum messages in flight per lane. With more, the default lanes and their queues would not
   * fit in 8 MiB of locked memory.
   */
  credits: 24,
  /** Bytes per RDMA message buffer. Larger protocol messages are split. */
  slotBytes: 4_096,
  /** The device retransmits after 4.096 µs · 2^`ackTimeout` without an ack. */
  ackTimeout: 14,
  /** Retransmissions before the connection fails. */
  retries: 4,
  /** The directory of libibverbs.so.1 and librdmacm.so.1. Empty for the loader's search path. */
  libraryFolder: '',
};

function parseTuning(options: Partial<RdmaOptions>) {
  const internal = { ...internalPeeringOptions(options), ...internalOptions };
  const otherNames = ['listen', 'sharedKey', 'allowUnauthenticated', 'seal', 'trafficClass'];
  const { trafficClass } = options;
  if (trafficClass !== undefined) checkInteger('trafficClass', trafficClass, 0, 255);
  return { ...parseNumericOptions(ranges, internal, options, otherNames), trafficClass };
}

const keyBytesMin = 16;

/** Validated options, with defaults applied. */
export interface RdmaSettings {
  readonly listen: HostPort;
  readonly peering: PeeringSettings;
  /** The sizes and limits of the lanes, among other settings. */
  readonly tuning: ReturnType<typeof parseTuning>;
  readonly security: SecurityMode;
  readonly sharedKey: string;
  readonly workerOptions: RdmaOptions;
}

/** Validates the options and applies defaults. Throws RSL_INVALID_OPTION. */
export function parseRdmaOptions(options: RdmaOptions): RdmaSettings {
  if (typeof options !== 'object' || options === null) {
    throw new InvalidOptionError('listen', "expected { listen: '10.9.0.1:7001', sharedKey: '…' }");
  }
  const tuning = parseTuning(options);
  const { sharedKey = '' } = options;
  return {
    listen: parseListenAddress(options.listen),
    peering: tuning,
    tuning,
    security: parseSecurityMode(options),
    sharedKey,
    workerOptions: { ...options },
  };
}

/** Parses the options of `probeRdma`, where `listen` is optional. Throws RSL_INVALID_OPTION. */
export function parseNetworkOptions(options: Partial<RdmaOptions>): NativeNetworkOptions {
  const { listen } = options;
  const address = listen === undefined ? { host: '', port: 0 } : parseListenAddress(listen);
  return { ...parseTuning(options), ...address };
}

function parseListenAddress(listen: string): HostPort {
  const address = typeof listen === 'string' ? parseAddress(listen) : undefined;
  const isWildcard = address?.host === '0.0.0.0' || address?.host === '::';
  if (address !== undefined && isIP(address.host) !== 0 && !isWildcard) return address;
  throw new InvalidOptionError(
    'listen',
    'must be the IP address of an RDMA device and a port, such as 10.9.0.1:7001 ' +
      `(see 'rdma link' and 'ip address'), got ${JSON.stringify(listen)}`,
  );
}

function parseSecurityMode({ sharedKey, allowUnauthenticated, seal }: RdmaOptions): SecurityMode {
  if (sharedKey === undefined) {
    if (seal === true) throw new InvalidOptionError('seal', 'requires a sharedKey');
    if (allowUnauthenticated === true) return 'none';
    throw new InvalidOptionError(
      'sharedKey',
      'is required, or any host on the fabric could act as a member. Give all members the same ' +
        'key or, on an isolated fabric, set allowUnauthenticated: true',
    );
  }
  if (typeof sharedKey !== 'string' || Buffer.byteLength(sharedKey) < keyBytesMin) {
    throw new InvalidOptionError('sharedKey', `must be a string of at least ${keyBytesMin} bytes`);
  }
  return seal === true ? 'sealed' : 'authenticated';
}
