/**
 * A private package that is bundled into both the TCP and the RDMA transport. It handles dialing,
 * handshakes, multiplexing groups over shared connections, send queues and failure detection.
 *
 * @module @rsl/peering
 */
export { formatAddress, type HostPort, isLoopback, parseAddress } from './address.ts';
export { PauseTolerantClock, tickMs } from './connection/pause-tolerant-clock.ts';
export { TransportLog } from './connection/transport-log.ts';
export {
  closeUnusedResolver,
  enableLookupProcess,
  lookUpHost,
  withHostLookup,
} from './host-lookup.ts';
export { Backoff } from './backoff.ts';
export type {
  TransportBackend,
  HandshakeHandler,
  PeerHandler,
  PeerListener,
} from './connection/transport-backend.ts';
export {
  Connection,
  type ConnectionOwner,
  type ConnectionProtocol,
  type HelloReader,
  lingerMs,
} from './connection/connection.ts';
export {
  describeDialError,
  describeDialTimeout,
  DialError,
  type DialFailure,
  type DialPhase,
  ForeignProtocolError,
} from './connection/dial-failure.ts';
export {
  type ControlType,
  envelopeBytes,
  envelopeTypes,
  FrameSplitter,
  groupNameBytesMax,
  writeEnvelope,
} from './connection/framing.ts';
export {
  decodeHandshake,
  encodeHandshake,
  type Handshake,
  protocolVersion,
  refusalReasons,
} from './connection/handshake.ts';
export {
  decodeJoin,
  decodeJoinIdentity,
  decodeRefusalCode,
  encodeJoin,
  encodeJoinIdentity,
  encodeRefused,
} from './link/join-codec.ts';
export { chooseConnectionToEvict } from './connection/eviction.ts';
export type { LivenessSettings } from './connection/liveness.ts';
export { PendingHandshakes } from './connection/pending-handshakes.ts';
export {
  internalPeeringOptions,
  parseNumericOptions,
  peeringRanges,
  type PeeringSettings,
} from './options.ts';
export type { SendQueue } from './connection/write-scheduler.ts';
export { PeerTransport } from './transport/peer-transport.ts';
export { ChunkQueue, SlabPool, zeroCopyBytesMin } from './connection/chunk-queue.ts';
export {
  type ConnectionContext,
  type HandshakeContext,
  type TransportContext,
  createClientConnectionContext,
  createConnectionContext,
} from './connection/context.ts';
export type { SocketLike, SocketSecurity } from './connection/socket-like.ts';
