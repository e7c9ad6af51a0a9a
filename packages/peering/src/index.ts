/**
 * What a transport between replicas is beside the network under it: who dials, greetings, links
 * between processes, channels of groups on them, queues, silence. Private, inlined as source.
 *
 * @module @rsl/peering
 */
export { formatAddress, type HostPort, isLoopback, parseAddress } from './address.ts';
export { tickMs } from './connection/pause-tolerant-clock.ts';
export { Backoff } from './backoff.ts';
export type {
  TransportBackend,
  HandshakeHandler,
  PeerListener,
} from './connection/transport-backend.ts';
export { Connection, type HelloReader, type ConnectionProtocol } from './connection/connection.ts';
export type { ConnectionOwner } from './connection/connection-owner.ts';
export {
  type ControlType,
  envelopeBytes,
  envelopeTypes,
  FrameSplitter,
  groupBytesMax,
  writeEnvelope,
} from './connection/framing.ts';
export {
  decodeHandshake,
  encodeHandshake,
  type Handshake,
  refusalReasons,
} from './connection/handshake.ts';
export {
  decodeJoin,
  decodeJoined,
  decodeRefused,
  encodeJoin,
  encodeJoined,
  encodeRefused,
} from './link/join-codec.ts';
export type { LivenessSettings } from './connection/liveness.ts';
export { PendingHandshakes } from './connection/pending-handshakes.ts';
export {
  validatePeeringSettings,
  validateNotGreater,
  parseNumericOptions,
  type PeeringOptions,
  peeringRanges,
  type PeeringSettings,
} from './options.ts';
export type { SendQueue } from './connection/write-scheduler.ts';
export { PeerTransport } from './transport/peer-transport.ts';
export { ChunkQueue, SlabPool } from './connection/chunk-queue.ts';
export {
  type ConnectionContext,
  type ListenerContext,
  type TransportContext,
  createClientConnectionContext,
  createConnectionContext,
} from './connection/context.ts';
export type { SocketLike } from './connection/socket-like.ts';
