import { channels, type Envelope, type Frame, readFrame } from '../codec/frame.ts';
import { type EngineMessage, readEngineMessage } from '../codec/engine-codec.ts';
import { readMessage } from '../codec/message-codec.ts';
import type { Input } from '../paxos/input.ts';
import { type Membership, memberOf, type ReplicaId } from '../paxos/membership.ts';
import type { Message } from '../paxos/messages.ts';
import type { LayerCodec } from '../ports/layer.ts';
import type { PeerIdentity } from '../ports/transport.ts';

type ForLayers = Extract<Input, { readonly kind: 'layer-message' | 'cross-config-message' }>;

export type RoutedFrame =
  | { readonly to: 'protocol'; readonly message: Message }
  | { readonly to: 'engine'; readonly message: EngineMessage }
  /** For layers: in their own words, or of another configuration of the group (R6). */
  | { readonly to: 'layer'; readonly input: ForLayers }
  /** Not for us, or not now: counted under this name and dropped. */
  | { readonly to: 'none'; readonly reason: string };

/**
 * What a frame is for. Votes, promises and heartbeats are believed only from stores that this very
 * configuration names (P5, S2); learning and requests from any store of the group; questions about
 * where the group is from anybody. FrameError for what is no frame.
 */
export function routeFrame(
  from: PeerIdentity,
  bytes: Uint8Array,
  envelope: Envelope,
  membership: Membership,
  membersMax: number,
  layers: ReadonlyMap<number, LayerCodec> = noLayers,
): RoutedFrame {
  const frame = readFrame(bytes);
  if (frame.channel === channels.bootstrap) {
    const message = readEngineMessage(frame, membersMax);
    if (message !== undefined) return { to: 'engine', message };
    return { to: 'none', reason: 'framesDroppedUnknownKind' };
  }
  if (membership.number === 0) return { to: 'none', reason: 'framesDroppedBeforeBootstrap' };
  if (frame.group !== envelope.group) return { to: 'none', reason: 'framesDroppedWrongGroup' };
  if (frame.channel === channels.paxos) {
    const same =
      frame.configuration === envelope.configuration && frame.fingerprint === envelope.fingerprint;
    if (!same) return elsewhere(frame, from, layers);
    const named = memberOf(membership, from.id, from.store) !== undefined;
    if (!named) return { to: 'none', reason: 'framesDroppedNonMember' };
  }
  const layer = layers.get(frame.channel);
  if (layer !== undefined) {
    const message = layer.read(frame);
    if (message === undefined) return { to: 'none', reason: 'framesDroppedUnknownKind' };
    const { channel } = frame;
    return { to: 'layer', input: { kind: 'layer-message', channel, from: from.id, message } };
  }
  const message = readMessage(frame);
  if (message !== undefined) {
    if (isOfAnother(message, from.id)) return { to: 'none', reason: 'framesDroppedWrongProposer' };
    return { to: 'protocol', message };
  }
  const other = readEngineMessage(frame, membersMax);
  if (other !== undefined) return { to: 'engine', message: other };
  return { to: 'none', reason: 'framesDroppedUnknownKind' };
}

/** Nobody but a layer knows of more than one configuration. */
function elsewhere(
  frame: Frame,
  from: PeerIdentity,
  layers: ReadonlyMap<number, LayerCodec>,
): RoutedFrame {
  const message = layers.size === 0 ? undefined : readMessage(frame);
  if (message === undefined) return { to: 'none', reason: 'framesDroppedWrongConfiguration' };
  if (isOfAnother(message, from.id)) return { to: 'none', reason: 'framesDroppedWrongProposer' };
  const { configuration, fingerprint } = frame;
  const sender = { from: from.id, store: from.store };
  const of = { configuration, fingerprint };
  return { to: 'layer', input: { kind: 'cross-config-message', ...sender, ...of, message } };
}

const noLayers: ReadonlyMap<number, LayerCodec> = new Map();

/** A ballot is its proposer's alone: nobody else says what is proposed in it (P1). */
function isOfAnother(message: Message, from: ReplicaId): boolean {
  switch (message.kind) {
    case '1a':
    case '2a':
    case 'heartbeat':
    case 'decided':
    case 'pre-vote':
    case 'timeout-now':
      return message.ballot.proposer !== from;
    default:
      return false;
  }
}
