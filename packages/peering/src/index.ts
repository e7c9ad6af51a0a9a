/**
 * What a transport between replicas is beside the network under it: who dials, greetings, links
 * between processes, channels of groups on them, queues, silence. Private, inlined as source.
 *
 * @module @rsl/peering
 */
export { formatAddress, type HostPort, isLoopback, parseAddress } from './address.ts';
export { tickMs } from './awake-time.ts';
export { Backoff } from './backoff.ts';
export type { Carrier, Greeter, PeerListener } from './carrier.ts';
export { Connection, type HelloReader, type Speech } from './connection.ts';
export type { ConnectionOwner } from './connection-owner.ts';
export {
  type ControlType,
  envelopeBytes,
  envelopeTypes,
  FrameSplitter,
  groupBytesMax,
  writeEnvelope,
} from './framing.ts';
export { decodeGreeting, encodeGreeting, type Greeting, refusals } from './handshake.ts';
export {
  decodeJoin,
  decodeJoined,
  decodeRefused,
  encodeJoin,
  encodeJoined,
  encodeRefused,
} from './joining.ts';
export type { LivenessSettings } from './liveness.ts';
export { Lobby } from './lobby.ts';
export {
  guardPeering,
  mustNotExceed,
  numbersOf,
  type PeeringOptions,
  peeringRanges,
  type PeeringSettings,
} from './options.ts';
export type { SendQueue } from './outgoing.ts';
export { PeerTransport } from './peer-transport.ts';
export { PieceQueue, SlabPool } from './piece-queue.ts';
export {
  type ConnectionSurroundings,
  type ListenerSurroundings,
  type Surroundings,
  clientSurroundingsOf,
  surroundingsOf,
} from './surroundings.ts';
export type { Wire } from './wire.ts';
