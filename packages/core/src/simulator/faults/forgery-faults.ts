/**
 * Lets a stranger, or a removed member with its true store ID, send well-formed messages to a
 * replica. The attacker knows the group's ID and configuration, and has recorded its traffic. The
 * usual checkers notice if a forged value takes effect. This file checks what the attacker is told.
 */
import {
  type EngineMessage,
  engineMessageKinds,
  readEngineMessage,
  writeEngineMessage,
} from '../../codec/engine-codec.ts';
import { channels, type Envelope, FrameWriter, readFrame } from '../../codec/frame.ts';
import { encodeMembership, fingerprintOf } from '../../codec/membership-codec.ts';
import { messageKinds, readMessage, writeMessage } from '../../codec/message-codec.ts';
import { type Membership, noGroup, type ReplicaId } from '../../paxos/membership.ts';
import type { Message } from '../../paxos/messages.ts';
import type { Value } from '../../paxos/value.ts';
import type { PeerIdentity } from '../../ports/transport.ts';
import { concatBytes } from '../../testing/concat-bytes.ts';
import { type MemoryEndpoint, MemoryTransport } from '../../testing/memory-transport.ts';
import type { SeededRandom } from '../../testing/seeded-random.ts';
import { check } from '../checkers/check.ts';
import { memoryAddress, type SimProcess } from '../process.ts';
import type { FaultContext } from './fault-context.ts';

const stranger: PeerIdentity = { id: 999, store: 'feedfeedfeedfeed' };
/** How long the attacker waits for replies. */
const attackMs = 30;
/** No frame is this large unless it carries values or a part of a snapshot. */
const controlBytesMax = 64;

interface Attack {
  readonly attacker: PeerIdentity;
  readonly victim: MemoryEndpoint;
  readonly membership: Membership;
}

export class ForgeryFaults {
  readonly #context: FaultContext;
  readonly #configurations: () => readonly Membership[];
  readonly #random: SeededRandom;
  /** The latest frame of each kind, on every channel, including those of layers. */
  readonly #recorded = new Map<number, Uint8Array>();
  #attack: Attack | undefined;

  constructor(context: FaultContext, configurations: () => readonly Membership[]) {
    this.#context = context;
    this.#configurations = configurations;
    this.#random = context.random.fork('forgery');
  }

  /** Called for every frame that a replica sends. */
  onSend(from: ReplicaId, to: ReplicaId, frame: Uint8Array): void {
    if (this.#context.faultProfile.forgery === 0) return;
    const attack = this.#attack;
    if (attack?.attacker.id !== to || attack.victim.local.id !== from)
      return void this.#recorded.set(wireCodeOf(frame), frame);
    if (attack.attacker === stranger) return checkToldNothing(from, frame);
    // The removed member may have been added again meanwhile.
    if (!isDialedBy(attack.victim, to) && this.#configurations().at(-1) === attack.membership)
      checkToldOnlyThePast(from, frame, attack.membership);
  }

  tick(): void {
    const { network, processes } = this.#context;
    if (this.#attack !== undefined || !this.#context.shouldInject('forgery', this.#random)) return;
    const process = this.#random.pick(processes);
    const [victim] = network.transports.get(memoryAddress(process.id))?.endpoints.values() ?? [];
    const membership = this.#configurations().at(-1);
    // A replica without peers trusts the first group that contacts it.
    if (!victim || !membership || !process.replica || process.peers.length === 0) return;
    const removed = this.#removedMembers(process, victim, membership);
    const attacker = this.#random.pick([stranger, ...removed]);
    this.#context.recordFault('forgery', process.id);
    this.#run({ attacker, victim, membership }, process.replica.executedThrough + 1);
  }

  /** The stopped former members, except those that the victim has reason to trust or await. */
  #removedMembers(process: SimProcess, victim: MemoryEndpoint, latest: Membership): PeerIdentity[] {
    if (process.replica?.status().configuration !== latest.number) return [];
    return this.#configurations()
      .flatMap(({ members }) => members)
      .filter(({ id }) => !latest.members.some((member) => member.id === id))
      .filter(({ id }) => !this.#context.allProcesses[id - 1]?.isUp && !isDialedBy(victim, id))
      .map(({ id, store }) => ({ id, store }));
  }

  #run(attack: Attack, nextSlot: number): void {
    const { attacker, victim } = attack;
    const { network, world } = this.#context;
    const home = network.transports.get(memoryAddress(victim.local.id));
    if (home === undefined) return;
    const transport = new MemoryTransport(network, 'attacker', home.clock, home.limits);
    const local = { ...attacker, group: victim.local.group, instance: 0 };
    const endpoint = transport.open(local, { frame() {}, peer() {}, drain() {} }) as MemoryEndpoint;
    this.#attack = attack;
    endpoint.knownPeers = [{ id: victim.local.id, addresses: {} }];
    endpoint.link(victim);
    // A removed member may lie about its own store, which harms only itself if it is added again.
    const ownVersion = attacker === stranger ? -1 : codeOf(engineMessageKinds['store-version']);
    const replayed = [...this.#recorded].filter(([code]) => code !== ownVersion);
    for (const frame of [...this.#forge(attack, nextSlot), ...replayed.map(([, bytes]) => bytes)])
      victim.receive(attacker.id, frame);
    world.schedule(attackMs, () => {
      this.#attack = undefined;
      void transport.close();
    });
  }

  /** The messages that would do the most harm, with fields that fit the victim's state. */
  #forge({ attacker, membership }: Attack, fromSlot: number): Uint8Array[] {
    const { group, number, members } = membership;
    const envelope = { group, configuration: number, fingerprint: fingerprintOf(membership) };
    const takeover: Membership = {
      ...membership,
      number: number + 2,
      members: [{ ...attacker, role: 'voter', addresses: {} }],
      previous: members,
    };
    const values = this.#recordedValues();
    const messages: (Message | EngineMessage)[] = [
      { kind: 'discover' },
      { kind: 'bootstrapped', membership: takeover },
      { kind: 'reconfiguration-complete', membership: takeover },
      { kind: 'learn-reply', fromSlot, values, firstSlot: 1, decidedThrough: fromSlot },
      { kind: 'learn-request', fromSlot: Math.max(1, fromSlot - 2), bytesMax: 1_000 },
      { kind: 'learn-request', fromSlot: Math.max(1, membership.firstSlot - 1), bytesMax: 1_000 },
      { kind: 'subscribe' },
      { kind: 'read-request', number: 1 },
    ];
    return messages.map((message) => encode(message, envelope));
  }

  /** A valid value, which was proposed for another slot. */
  #recordedValues(): Value[] {
    const frame = this.#recorded.get(codeOf(messageKinds['2a']));
    const message = frame === undefined ? undefined : readMessage(readFrame(frame));
    return message?.kind === '2a' ? [message.value] : [];
  }
}

const codeOf = ([channel, kind]: readonly [number, number]): number => channel * 256 + kind;
/** Byte 2 of a frame is its channel, and byte 3 is the message kind within that channel. */
const wireCodeOf = (frame: Uint8Array): number => codeOf([frame[2] ?? 0, frame[3] ?? 0]);

const isDialedBy = ({ knownPeers }: MemoryEndpoint, id: ReplicaId): boolean =>
  knownPeers.some((peer) => peer.id === id && peer.addresses.memory !== undefined);

const isPaxosMessage = (message: Message | EngineMessage): message is Message =>
  Object.hasOwn(messageKinds, message.kind);

function encode(message: Message | EngineMessage, envelope: Envelope): Uint8Array {
  const writer = new FrameWriter();
  if (isPaxosMessage(message)) {
    writer.begin(...messageKinds[message.kind], envelope);
    writeMessage(message, writer);
  } else {
    writer.begin(...engineMessageKinds[message.kind], envelope);
    writeEngineMessage(message, writer);
  }
  const parts = writer.end();
  return concatBytes(
    parts,
    parts.reduce((sum, { length }) => sum + length, 0),
  );
}

function checkToldNothing(from: ReplicaId, bytes: Uint8Array): void {
  const frame = readFrame(bytes);
  const kind = readEngineMessage(frame)?.kind;
  check(
    (kind === 'discover' || kind === 'not-admitted') && frame.group === noGroup,
    () => `replica ${from} sent a stranger frame ${frame.channel}/${frame.kind} of ${frame.group}`,
  );
}

/** A removed member may learn the configuration that removed it, and the slots before that. */
function checkToldOnlyThePast(from: ReplicaId, bytes: Uint8Array, latest: Membership): void {
  const frame = readFrame(bytes);
  const problem = `replica ${from} sent a removed member frame ${frame.channel}/${frame.kind}`;
  if (frame.channel === channels.bootstrap) return;
  // The member probes the link while it fetches those slots. An echo holds only its own timestamp.
  if (readEngineMessage(frame)?.kind === 'link-echo') return;
  const message = readMessage(frame);
  if (message?.kind === 'learn-reply') {
    const end = message.fromSlot + message.values.length;
    return check(end <= latest.firstSlot, () => `${problem}, with slots up to ${end - 1}`);
  }
  // Of the layers' messages, only the announcement of that configuration may be large.
  const isAnnouncement = Buffer.from(bytes).includes(Buffer.from(encodeMembership(latest)));
  const isSmall = bytes.length <= controlBytesMax;
  check(frame.channel > channels.clients && (isSmall || isAnnouncement), () => problem);
}
