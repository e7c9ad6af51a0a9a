/**
 * Simulates an attacker that sends well-formed messages to a replica. The attacker is either an
 * unknown peer (a *stranger*) or a removed member that uses its real identity. It knows the group's
 * ID and configuration, and has recorded the group's traffic. This file checks that the replies
 * leak no data. The usual checkers detect a forged value that takes effect.
 */
import { type Membership, type ReplicaId, silentLogger } from '@rsl/core';
import { decodeMessage, encodeMessage, fingerprintOf, wireCodes } from '@rsl/core/internal';
import {
  encodeMembership,
  noGroup,
  type PeerIdentity,
  readFrame,
  type Value,
} from '@rsl/core/protocol';
import type { SeededRandom } from '@rsl/testing';
import { tcp } from '@rsl/transport-tcp';
import { check } from '../checkers/check.ts';
import { groupName } from '../nodes/data-directory.ts';
import type { SimProcess } from '../nodes/process.ts';
import { Host } from '../system/host.ts';
import type { FaultContext } from './fault-context.ts';

const stranger: PeerIdentity = { id: 999, store: 'feedfeedfeedfeed' };
/** How long the attacker has to connect and to get replies. */
const attackMs = 100;
/** The size limit for a frame that carries neither values nor part of a snapshot. */
const controlFrameBytesMax = 64;
const [creationChannel] = wireCodes.discover;
const firstWrapperChannel = 16;

interface Attack {
  readonly attacker: PeerIdentity;
  readonly victim: SimProcess;
  readonly membership: Membership;
}

export class ForgeryFaults {
  readonly #context: FaultContext;
  readonly #configurations: () => readonly Membership[];
  readonly #random: SeededRandom;
  /** The latest frame of each message kind, including the kinds of protocol extensions. */
  readonly #recordedFrames = new Map<number, Uint8Array>();
  readonly #host: Host;
  #attack: Attack | undefined;

  constructor(context: FaultContext, configurations: () => readonly Membership[]) {
    this.#context = context;
    this.#configurations = configurations;
    this.#random = context.random.fork('forgery');
    this.#host = new Host(context.network, '10.2.0.1', this.#random);
  }

  /** Called for every frame that a replica sends. */
  onSend(from: ReplicaId, to: ReplicaId, frame: Uint8Array): void {
    if (this.#context.faultProfile.forgery === 0) return;
    const attack = this.#attack;
    // Remember ordinary traffic. Check only the frames that the victim sends to the attacker.
    if (attack?.attacker.id !== to || attack.victim.id !== from) {
      this.#recordedFrames.set(codeOfFrame(frame), Uint8Array.from(frame));
      return;
    }
    if (attack.attacker === stranger) return checkFrameToStranger(from, frame);
    // Skip the check if the removed member may have been added again since the attack began.
    if (!isDialedBy(attack.victim, to) && this.#configurations().at(-1) === attack.membership)
      checkFrameToRemovedMember(from, frame, attack.membership);
  }

  tick(): void {
    const { processes } = this.#context;
    if (this.#attack !== undefined || !this.#context.shouldInject('forgery', this.#random)) return;
    const process = this.#random.pick(processes);
    const membership = this.#configurations().at(-1);
    // Do not attack a replica that was started without a list of peers. By design, such a replica
    // trusts the first group that contacts it.
    if (!membership || !process.replica || Object.keys(process.startedPeers).length === 0) return;
    const removed = this.#removedMembers(process, membership);
    const attacker = this.#random.pick([stranger, ...removed]);
    this.#context.recordFault('forgery', process.id);
    this.#run({ attacker, victim: process, membership }, process.replica.executedThrough + 1);
  }

  /**
   * Returns the former members that the attacker may impersonate. They are not running, the victim
   * knows of their removal, and the victim no longer dials them.
   */
  #removedMembers(victim: SimProcess, latest: Membership): PeerIdentity[] {
    if (victim.replica?.status().configuration !== latest.number) return [];
    return this.#configurations()
      .flatMap(({ members }) => members)
      .filter(({ id }) => !latest.members.some((member) => member.id === id))
      .filter(({ id }) => !this.#context.allProcesses[id - 1]?.isUp && !isDialedBy(victim, id))
      .map(({ id, store }) => ({ id, store }));
  }

  #run(attack: Attack, nextSlot: number): void {
    const { attacker, victim } = attack;
    const process = this.#host.spawn();
    this.#attack = attack;
    // Do not replay `store-version` as a removed member, which is allowed to send that message.
    const skippedCode = attacker === stranger ? -1 : codeOf(wireCodes['store-version']);
    const replayed = [...this.#recordedFrames].filter(([code]) => code !== skippedCode);
    const frames = [...this.#forge(attack, nextSlot), ...replayed.map(([, bytes]) => bytes)];
    const context = { limits: victim.limits, clock: process, random: this.#random };
    void process.call(async () => {
      const factory = tcp({ listen: `${this.#host.ip}:0`, allowPlaintext: true });
      const transport = await factory.open({ ...context, logger: silentLogger });
      const sendFrames = (): void => {
        for (const frame of frames.splice(0)) endpoint.send(victim.id, 'votes', [frame]);
      };
      const local = { ...attacker, group: groupName, instance: 0 };
      const endpoint = transport.open(local, { frame() {}, peer: sendFrames, drain() {} });
      endpoint.setPeers([{ id: victim.id, addresses: { tcp: victim.address } }]);
    });
    process.schedule(attackMs, () => {
      this.#attack = undefined;
      process.kill();
    });
  }

  /** Builds the most harmful messages, with fields that match the victim's state. */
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
    const messages: Parameters<typeof encodeMessage>[0][] = [
      { kind: 'discover' },
      { kind: 'group-created', membership: takeover },
      { kind: 'reconfiguration-complete', membership: takeover },
      { kind: 'learn-reply', fromSlot, values, firstSlot: 1, decidedThrough: fromSlot },
      { kind: 'learn-request', fromSlot: Math.max(1, fromSlot - 2), bytesMax: 1_000 },
      { kind: 'learn-request', fromSlot: Math.max(1, membership.firstSlot - 1), bytesMax: 1_000 },
      { kind: 'subscribe' },
      { kind: 'read-request', number: 1 },
    ];
    return messages.map((message) => encodeMessage(message, envelope));
  }

  /**
   * Returns the value of the last recorded 2a, if any. It is well-formed, so it makes a plausible
   * forgery for another slot.
   */
  #recordedValues(): Value[] {
    const frame = this.#recordedFrames.get(codeOf(wireCodes['2a']));
    const message = frame === undefined ? undefined : decodeMessage(readFrame(frame));
    return message?.kind === '2a' ? [message.value] : [];
  }
}

const codeOf = ([channel, kind]: readonly [number, number]): number => channel * 256 + kind;
/** Byte 2 of a frame is its channel, and byte 3 is the message kind within that channel. */
const codeOfFrame = (frame: Uint8Array): number => codeOf([frame[2] ?? 0, frame[3] ?? 0]);

const isDialedBy = ({ transport }: SimProcess, id: ReplicaId): boolean =>
  transport.peers.some((peer) => peer.id === id && peer.addresses.tcp !== undefined);

function checkFrameToStranger(from: ReplicaId, bytes: Uint8Array): void {
  const frame = readFrame(bytes);
  const kind = decodeMessage(frame)?.kind;
  check(
    (kind === 'discover' || kind === 'not-admitted') && frame.group === noGroup,
    () =>
      `replica ${from} sent frame ${frame.channel}/${frame.kind} to a stranger, ` +
      `with group ID ${frame.group}`,
  );
}

/**
 * Checks a frame sent to a removed member. The member may learn only the configuration that removed
 * it and the slots before that configuration.
 */
function checkFrameToRemovedMember(from: ReplicaId, bytes: Uint8Array, latest: Membership): void {
  const frame = readFrame(bytes);
  const problem = `replica ${from} sent frame ${frame.channel}/${frame.kind} to a removed member`;
  if (frame.channel === creationChannel) return;
  const message = decodeMessage(frame);
  // A `link-echo` leaks nothing: it only returns a timestamp that the removed member sent.
  if (message?.kind === 'link-echo') return;
  if (message?.kind === 'learn-reply') {
    const end = message.fromSlot + message.values.length;
    return check(end <= latest.firstSlot, () => `${problem}, with slots up to ${end - 1}`);
  }
  // Any other frame must belong to a protocol extension. It must also be small, unless it announces
  // the latest configuration.
  const isAnnouncement = Buffer.from(bytes).includes(Buffer.from(encodeMembership(latest)));
  const isSmall = bytes.length <= controlFrameBytesMax;
  const isFromExtension = frame.channel >= firstWrapperChannel;
  check(isFromExtension && (isSmall || isAnnouncement), () => problem);
}
