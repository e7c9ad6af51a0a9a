/** Builds values, memberships and messages for protocol tests, and picks apart effects. */
import { crc32 } from 'node:zlib';
import { SeededRandom } from '@rsl/testing';
import { defaultLimits, defaultTimings, type Limits, type Timings } from '../../src/limits.ts';
import { type Ballot, zeroBallot } from '../../src/paxos/ballot.ts';
import type { Effect } from '../../src/paxos/effect.ts';
import type { LeaseTerms } from '../../src/paxos/reads/lease.ts';
import type { LogRecord } from '../../src/paxos/log-record.ts';
import type { Member, Membership, ReplicaId } from '../../src/paxos/membership.ts';
import type {
  Heartbeat,
  LearnReply,
  Message,
  Phase1a,
  Phase1b,
  Phase2a,
  SlotReport,
} from '../../src/paxos/messages.ts';
import type { PaxosSettings } from '../../src/paxos/settings.ts';
import type { Slot } from '../../src/paxos/slot.ts';
import { batchKindByte, valueKindOf, stopKindByte, type Value } from '../../src/paxos/value.ts';

const toValue = (bytes: Uint8Array): Value => ({ bytes, checksum: crc32(bytes) });

export const batch = (text: string): Value =>
  toValue(Uint8Array.of(batchKindByte, ...new TextEncoder().encode(text)));

export const stop: Value = toValue(Uint8Array.of(stopKindByte));

/** Returns a batch's text, or `(stop)` or `(no-op)` for those kinds of value. */
export function textOf(value: Value): string {
  const kind = valueKindOf(value);
  return kind === 'batch' ? new TextDecoder().decode(value.bytes.subarray(1)) : `(${kind})`;
}

export const ballot = (round: number, proposer: ReplicaId, configuration = 1): Ballot => ({
  configuration,
  round,
  proposer,
});

export const storeOf = (id: ReplicaId): string => id.toString(16).padStart(16, '0');

export const member = (id: ReplicaId, role: Member['role'] = 'voter'): Member => ({
  id,
  store: storeOf(id),
  role,
  addresses: {},
});

/** A membership of voters 1 … `count`, in configuration 1 starting at slot 1. */
export const group = (count: number, overrides: Partial<Membership> = {}): Membership => ({
  group: 'a1b2c3d4e5f60718',
  number: 1,
  firstSlot: 1,
  members: Array.from({ length: count }, (_, i) => member(i + 1)),
  previous: [],
  ...overrides,
});

export interface SettingsOverrides {
  readonly limits?: Partial<Limits>;
  readonly timings?: Partial<Timings>;
  readonly lease?: LeaseTerms;
}

export const settingsOf = (
  self: ReplicaId,
  { limits, timings, lease }: SettingsOverrides = {},
): PaxosSettings => ({
  self,
  store: storeOf(self),
  limits: { ...defaultLimits, ...limits },
  timings: { ...defaultTimings, ...timings },
  random: new SeededRandom(self),
  ...(lease === undefined ? {} : { lease }),
});

export const phase1a = (ballot: Ballot, fromSlot: Slot = 1): Phase1a => ({
  kind: '1a',
  bytesMax: defaultLimits.replyValueBytesMax,
  ballot,
  fromSlot,
  releasedLeaseBallot: zeroBallot,
});

export const phase1b = (ballot: Ballot, overrides: Partial<Phase1b> = {}): Phase1b => ({
  kind: '1b',
  ballot,
  fromSlot: 1,
  nextSlot: undefined,
  firstSlot: 1,
  decidedThrough: 0,
  reports: [],
  ...overrides,
});

export const phase2a = (
  ballot: Ballot,
  slot: Slot,
  text: string | Value,
  overrides: Partial<Phase2a> = {},
): Phase2a => ({
  kind: '2a',
  ballot,
  base: 1,
  slot,
  value: typeof text === 'string' ? batch(text) : text,
  decidedThrough: 0,
  ...overrides,
});

export const phase2b = (ballot: Ballot, through: Slot): Message => ({
  kind: '2b',
  ballot,
  through,
  payload: 0n,
});

export const heartbeat = (ballot: Ballot, overrides: Partial<Heartbeat> = {}): Heartbeat => ({
  kind: 'heartbeat',
  ballot,
  base: 1,
  decidedThrough: 0,
  round: 0,
  leaseMs: 0,
  ...overrides,
});

export const learnReply = (
  fromSlot: Slot,
  texts: readonly string[],
  overrides: Partial<LearnReply> = {},
): LearnReply => ({
  kind: 'learn-reply',
  fromSlot,
  values: texts.map(batch),
  firstSlot: 1,
  decidedThrough: fromSlot + texts.length - 1,
  ...overrides,
});

export const voted = (slot: Slot, ballot: Ballot, text: string): SlotReport => ({
  slot,
  state: 'voted',
  ballot,
  value: batch(text),
});
export const decided = (slot: Slot, text: string): SlotReport => ({
  slot,
  state: 'decided',
  value: batch(text),
});
export const lost = (slot: Slot, ballot: Ballot): SlotReport => ({ slot, state: 'lost', ballot });

// ---- inspecting the effects of a step

type SendEffect = Extract<Effect, { kind: 'send' }>;
type PersistEffect = Extract<Effect, { kind: 'persist' }>;

export const persistEffectsIn = (effects: readonly Effect[]): readonly PersistEffect[] =>
  effects.filter((e) => e.kind === 'persist');

export const recordsOf = (effects: readonly Effect[]): readonly LogRecord[] =>
  persistEffectsIn(effects).flatMap((e) => e.records);

/** The messages that are sent immediately. */
export const sentMessagesOf = (effects: readonly Effect[], to?: ReplicaId): readonly Message[] =>
  effects
    .filter((e): e is SendEffect => e.kind === 'send')
    .filter((e) => to === undefined || e.to === to)
    .map((e) => e.message);

/** The messages that are sent once the log write is durable. */
export const durableMessagesOf = (effects: readonly Effect[], to?: ReplicaId): readonly Message[] =>
  persistEffectsIn(effects)
    .flatMap((e) => e.then)
    .filter((s) => to === undefined || s.to === to)
    .map((s) => s.message);

export const executedOf = (effects: readonly Effect[]): readonly string[] =>
  effects.flatMap((e) => (e.kind === 'execute' ? [textOf(e.value)] : []));

export const violationsOf = (effects: readonly Effect[]): readonly string[] =>
  effects.flatMap((e) => (e.kind === 'violation' ? [e.reason] : []));

export const kindsOf = (messages: readonly Message[]): readonly string[] =>
  messages.map((m) => m.kind);

export const filterByKind = <K extends Message['kind']>(
  messages: readonly Message[],
  kind: K,
): readonly (Message & { kind: K })[] =>
  messages.filter((m): m is Message & { kind: K } => m.kind === kind);
