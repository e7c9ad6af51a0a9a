/** Decodes incoming frames, checks their sender, and decides which component receives them. */
import { channels, type Envelope, type Frame, readFrame } from '../codec/frame.ts';
import { type EngineMessage, readEngineMessage } from '../codec/engine-codec.ts';
import { readMessage } from '../codec/message-codec.ts';
import type { Input } from '../paxos/input.ts';
import { type GroupId, type Membership, memberOf, type ReplicaId } from '../paxos/membership.ts';
import type { Message } from '../paxos/messages.ts';
import type { LayerCodec } from '../ports/layer.ts';
import type { PeerIdentity } from '../ports/transport.ts';

type LayerInput = Extract<Input, { readonly kind: 'layer-message' | 'cross-config-message' }>;

export type RoutedFrame =
  | { readonly to: 'protocol'; readonly message: Message }
  | { readonly to: 'engine'; readonly message: EngineMessage }
  /** For a layer (protocol plug-in): its own message, or one sent in another configuration. */
  | { readonly to: 'layer'; readonly input: LayerInput }
  /** The frame is dropped. `reason` names the counter. `configuration` is set if it differs. */
  | { readonly to: 'none'; readonly reason: string; readonly configuration?: number }
  /** The frame is dropped, because the sender's group has the same name but another ID. */
  | {
      readonly to: 'none';
      readonly reason: string;
      readonly configuration?: undefined;
      readonly otherGroup: GroupId;
    };

/**
 * Votes, promises and heartbeats are accepted only from members of the current configuration.
 * Bootstrap messages are accepted from any peer. The rest, such as catch-up messages and forwarded
 * commands, are accepted from any replica of the group. `envelope` identifies the local group and
 * configuration. Throws FrameError for a malformed frame.
 */
export function routeFrame(
  from: PeerIdentity,
  bytes: Uint8Array,
  envelope: Envelope,
  membership: Membership,
  layers: ReadonlyMap<number, LayerCodec> = noLayers,
): RoutedFrame {
  const frame = readFrame(bytes);
  if (frame.channel === channels.bootstrap) {
    const message = readEngineMessage(frame);
    if (message !== undefined) return { to: 'engine', message };
    return { to: 'none', reason: 'framesDroppedUnknownKind' };
  }
  if (membership.number === 0) return { to: 'none', reason: 'framesDroppedBeforeBootstrap' };
  if (frame.group !== envelope.group)
    return { to: 'none', reason: 'framesDroppedWrongGroup', otherGroup: frame.group };
  if (frame.channel === channels.paxos) {
    const isSameConfiguration =
      frame.configuration === envelope.configuration && frame.fingerprint === envelope.fingerprint;
    if (!isSameConfiguration) return routeCrossConfig(frame, from, layers);
    const isMember = memberOf(membership, from.id, from.store) !== undefined;
    if (!isMember) return { to: 'none', reason: 'framesDroppedNonMember' };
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
    if (isWrongProposer(message, from.id))
      return { to: 'none', reason: 'framesDroppedWrongProposer' };
    return { to: 'protocol', message };
  }
  const engineMessage = readEngineMessage(frame);
  if (engineMessage !== undefined) return { to: 'engine', message: engineMessage };
  return { to: 'none', reason: 'framesDroppedUnknownKind' };
}

/** A Paxos message from another configuration goes to the layers, or is dropped if none exist. */
function routeCrossConfig(
  frame: Frame,
  from: PeerIdentity,
  layers: ReadonlyMap<number, LayerCodec>,
): RoutedFrame {
  const { configuration, fingerprint } = frame;
  const message = layers.size === 0 ? undefined : readMessage(frame);
  if (message === undefined)
    return { to: 'none', reason: 'framesDroppedWrongConfiguration', configuration };
  if (isWrongProposer(message, from.id))
    return { to: 'none', reason: 'framesDroppedWrongProposer' };
  const sender = { from: from.id, store: from.store, configuration, fingerprint };
  return { to: 'layer', input: { kind: 'cross-config-message', ...sender, message } };
}

/** The sender's configuration, for a Paxos frame that was not sent in the local one; else 0. */
export function foreignConfigurationOf(routed: RoutedFrame): number {
  if (routed.to === 'none') return routed.configuration ?? 0;
  if (routed.to !== 'layer' || routed.input.kind !== 'cross-config-message') return 0;
  return routed.input.configuration;
}

const noLayers: ReadonlyMap<number, LayerCodec> = new Map();

/** The message kinds listed here may be sent only by the proposer that owns their ballot. */
function isWrongProposer(message: Message, from: ReplicaId): boolean {
  switch (message.kind) {
    case '1a':
    case '2a':
    case 'heartbeat':
    case 'decided':
    case 'pre-vote':
    case 'timeout-now':
    case 'transfer-reply':
      return message.ballot.proposer !== from;
    default:
      return false;
  }
}
