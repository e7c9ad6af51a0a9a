/** Decodes incoming frames, checks their sender, and decides which component receives them. */
import { channels, type Envelope, type Frame } from '../codec/frame.ts';
import { type EngineMessage, readEngineMessage } from '../codec/engine-codec.ts';
import { readMessage } from '../codec/message-codec.ts';
import type { Input } from '../paxos/input.ts';
import type { GroupId, Membership, ReplicaId } from '../paxos/membership.ts';
import type { Message } from '../paxos/messages.ts';
import { type PeerClass, logReaderClasses } from '../paxos/peer-class.ts';
import type { WrapperCodec } from '../ports/optional-parts.ts';
import type { PeerIdentity } from '../ports/transport.ts';
import { trimToEarlierConfigurations } from './admission/former-member-slots.ts';
import { accessOf, crossConfigSenders, isAllowed } from './admission/message-access.ts';

type WrapperInput = Extract<
  Input,
  { readonly kind: 'snapshot-message' | 'change-message' | 'cross-config-message' }
>;

/** The message codecs of the optional parts that the replica has. */
export interface WrapperCodecs {
  readonly snapshots?: WrapperCodec | undefined;
  readonly configChange?: WrapperCodec | undefined;
}

export type RoutedFrame =
  | { readonly to: 'protocol'; readonly message: Message }
  | { readonly to: 'engine'; readonly message: EngineMessage }
  /** A message of an optional part, or a Paxos message from another configuration. */
  | { readonly to: 'wrapper'; readonly input: WrapperInput }
  /**
   * The frame is dropped. `reason` is the name of the counter to increment. `configuration` is set
   * if the frame was dropped because it came from another configuration.
   */
  | { readonly to: 'none'; readonly reason: string; readonly configuration?: number }
  /** The frame is dropped, because the sender's group has the same name but another ID. */
  | {
      readonly to: 'none';
      readonly reason: string;
      readonly configuration?: undefined;
      readonly otherGroup: GroupId;
    };

/** What this replica knows of the sender and of its own group. */
export interface RoutingContext {
  /** The sender's relationships to this replica, such as `member`. An unknown peer is a `guest`. */
  readonly classes: ReadonlySet<PeerClass>;
  /** Identifies the local group and configuration. */
  readonly envelope: Envelope;
  readonly membership: Membership;
  readonly codecs: WrapperCodecs;
}

/** The result for a frame that its sender is not allowed to send. */
export const denied: RoutedFrame = { to: 'none', reason: 'framesDroppedNonMember' };
const unknownKind: RoutedFrame = { to: 'none', reason: 'framesDroppedUnknownKind' };

/**
 * Decodes a frame and returns its destination. Returns `denied` unless `accessOf` or the
 * wrapper's codec allows the sender to send the message. Throws RSL_FRAME_INVALID for a malformed
 * frame.
 */
export function routeFrame(from: PeerIdentity, frame: Frame, context: RoutingContext): RoutedFrame {
  const { classes, envelope, membership, codecs } = context;
  if (classes.has('guest')) return denied;
  if (frame.channel === channels.creation) return routeEngineMessage(frame, classes);
  const hasGroup = membership.number !== 0;
  if (!hasGroup) return { to: 'none', reason: 'framesDroppedWithoutGroup' };
  // `otherGroup` raises an alarm, which is cleared when the peer disconnects. Disconnections are
  // tracked only for peers that may read the log, so no other peer may raise that alarm.
  if (frame.group !== envelope.group)
    return isAllowed(logReaderClasses, classes)
      ? { to: 'none', reason: 'framesDroppedWrongGroup', otherGroup: frame.group }
      : denied;
  if (frame.channel === channels.paxos) {
    const isSameConfiguration =
      frame.configuration === envelope.configuration && frame.fingerprint === envelope.fingerprint;
    if (!isSameConfiguration)
      return isAllowed(crossConfigSenders, classes)
        ? routeCrossConfig(frame, from, codecs)
        : denied;
  }
  if (frame.channel === channels.snapshots)
    return routeWrapperMessage('snapshot-message', codecs.snapshots, from, frame, context);
  if (frame.channel === channels.configChange)
    return routeWrapperMessage('change-message', codecs.configChange, from, frame, context);
  const message = readMessage(frame);
  if (message === undefined) return routeEngineMessage(frame, classes);
  if (!isAllowed(accessOf(message.kind).from, classes)) return denied;
  if (isWrongProposer(message, from.id))
    return { to: 'none', reason: 'framesDroppedWrongProposer' };
  // A `successor` is a member of a later configuration.
  if (message.kind !== 'learn-reply' || classes.has('member') || classes.has('successor'))
    return { to: 'protocol', message };
  // The sender is a former member, so trust it only for slots before the current configuration.
  const earlierSlots = trimToEarlierConfigurations(message, membership);
  return earlierSlots === undefined ? denied : { to: 'protocol', message: earlierSlots };
}

function routeWrapperMessage(
  kind: 'snapshot-message' | 'change-message',
  codec: WrapperCodec | undefined,
  from: PeerIdentity,
  frame: Frame,
  { classes, membership }: RoutingContext,
): RoutedFrame {
  const message = codec?.read(frame);
  if (codec === undefined || message === undefined) return unknownKind;
  if (!isAllowed(codec.sendersOf(message, from, membership), classes)) return denied;
  return { to: 'wrapper', input: { kind, from: from.id, message } };
}

function routeEngineMessage(frame: Frame, classes: ReadonlySet<PeerClass>): RoutedFrame {
  const message = readEngineMessage(frame);
  if (message === undefined) return unknownKind;
  return isAllowed(accessOf(message.kind).from, classes) ? { to: 'engine', message } : denied;
}

/** Routes a Paxos message from another configuration. Only @rsl/config-change has a use for it. */
function routeCrossConfig(frame: Frame, from: PeerIdentity, codecs: WrapperCodecs): RoutedFrame {
  const { configuration, fingerprint } = frame;
  const message = codecs.configChange && readMessage(frame);
  if (message === undefined)
    return { to: 'none', reason: 'framesDroppedWrongConfiguration', configuration };
  if (isWrongProposer(message, from.id))
    return { to: 'none', reason: 'framesDroppedWrongProposer' };
  const sender = { from: from.id, store: from.store, configuration, fingerprint };
  return { to: 'wrapper', input: { kind: 'cross-config-message', ...sender, message } };
}

/** Returns the configuration number of a Paxos frame from another configuration, or else 0. */
export function otherConfigurationOf(routed: RoutedFrame): number {
  if (routed.to === 'none') return routed.configuration ?? 0;
  if (routed.to !== 'wrapper' || routed.input.kind !== 'cross-config-message') return 0;
  return routed.input.configuration;
}

/** True if `message` must come from its ballot's proposer, but came from another replica. */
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
