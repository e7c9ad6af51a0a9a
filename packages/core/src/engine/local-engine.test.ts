/** Tests `LocalEngine` with a scripted protocol and a log whose writes can be held. */
import { HostClock, ProcessClock, SimWorld } from '@rsl/simulator/src/system/world.ts';
import { expect, test } from 'vitest';
import { DigestMachine } from '@rsl/testing';
import type { Leadership } from '../api/api.ts';
import { sealBatch } from '../codec/batch.ts';
import { sealValue } from '../codec/checksum.ts';
import { FrameWriter } from '../codec/frame.ts';
import { fingerprintOf } from '../codec/membership-codec.ts';
import { engineMessageKinds, writeEngineMessage } from '../codec/engine-codec.ts';
import { messageKinds, writeMessage } from '../codec/message-codec.ts';
import { defaultLimits, defaultSlowThresholds, defaultTimings, type Limits } from '../limits.ts';
import type { Ballot } from '../paxos/ballot.ts';
import type { Effect } from '../paxos/effect.ts';
import type { LogRecord } from '../paxos/log-record.ts';
import type { Member, Membership } from '../paxos/membership.ts';
import type { Message } from '../paxos/messages.ts';
import type { Protocol, ReplicaView } from '../paxos/protocol.ts';
import { emptyRestoredState } from '@rsl/fixtures/core/empty-restored-state.ts';
import { silentLogger } from '../system/silent-logger.ts';
import type { LogInfo, LogStore } from '../ports/log-store.ts';
import { resolveElectionPolicy } from '../options/election-options.ts';
import { LocalEngine } from './local-engine.ts';
import { LocalApplication } from '../application/local-application.ts';
import { createInstrumentation } from '../metrics/instrumentation.ts';

const member = (id: number): Member => ({
  id,
  store: `000000000000000${id}`,
  role: 'voter',
  addresses: {},
});
const membership: Membership = {
  group: 'aaaaaaaaaaaaaaaa',
  number: 1,
  firstSlot: 1,
  members: [1, 2, 3].map(member),
  previous: [],
};
const ballot: Ballot = { configuration: 1, round: 1, proposer: 2 };
const value = sealValue(new Uint8Array(1_000).fill(1));

/** A log whose appends stay pending while `isHolding` is set, until `release` is called. */
class SlowLog implements Partial<LogStore> {
  readonly held: (() => void)[] = [];
  readonly reads: number[] = [];
  /** Appends, truncations, reads and delivered messages about changes, in order. */
  readonly trace: string[] = [];
  isHolding = false;
  bytesFree = Infinity;
  created = true;
  renewals = 0;

  info(): LogInfo {
    return {
      store: member(1).store,
      created: this.created,
      firstSlot: 1,
      position: 0,
      bytesFree: this.bytesFree,
    } as LogInfo;
  }

  append(records: readonly LogRecord[], done: () => void): void {
    for (const { kind } of records) this.trace.push(`append ${kind}`);
    if (this.isHolding) this.held.push(done);
    else queueMicrotask(done);
  }

  truncate(before: number): void {
    this.trace.push(`truncate ${before}`);
  }

  read(from: number): Promise<never[]> {
    this.trace.push('read');
    this.reads.push(from);
    return Promise.resolve([]);
  }

  changeStoreId(): Promise<string> {
    this.renewals += 1;
    return new Promise(() => {});
  }

  release(): void {
    this.isHolding = false;
    for (const done of this.held.splice(0)) done();
  }
}

/** Responds to every message with the effects that the test has set. */
class ScriptedProtocol implements Protocol {
  readonly messages: Message[] = [];
  /** The `isDiskFull` flag of each `storage` input. */
  readonly diskFullReports: boolean[] = [];
  /** Every input, with its timestamp. */
  readonly inputs: { readonly kind: string; readonly nowMs: number }[] = [];
  effects: Effect[] = [];
  view: ReplicaView = {
    role: 'follower',
    ballot,
    promised: ballot,
    isVoter: true,
    leader: undefined,
    membership,
    firstSlot: 1,
    dispatchedThrough: 0,
    executedThrough: 0,
    proposedThrough: 0,
    freeSlots: 0,
  };

  isIdle = false;
  readonly #trace: string[];

  constructor(trace: string[]) {
    this.#trace = trace;
  }

  step(input: Parameters<Protocol['step']>[0], nowMs: number): readonly Effect[] {
    this.inputs.push({ kind: input.kind, nowMs });
    if (input.kind === 'storage') this.diskFullReports.push(input.isDiskFull);
    if (input.kind === 'change-message') this.#trace.push(input.kind);
    if (input.kind !== 'message') return [];
    this.messages.push(input.message);
    return this.effects;
  }
}

async function setUp(limits: Partial<Limits> = {}, log = new SlowLog()) {
  const world = new SimWorld();
  const machine = new HostClock(world);
  const protocol = new ScriptedProtocol(log.trace);
  const leaderships: Leadership[] = [];
  const info = log.info();
  const recovered = {
    info,
    restored: emptyRestoredState,
    membership,
    acceptedMembership: membership,
    startCount: 0,
    lastStartNonce: 0,
    storeVersions: [],
    skippedSlots: [],
    recordedDivergence: undefined,
  };
  const none = new Set<number>();
  const merged = { ...defaultLimits, ...limits };
  const timings = defaultTimings;
  const clock = new ProcessClock(world, machine);
  const instrumentation = createInstrumentation(
    { slow: defaultSlowThresholds, limits: merged, timings },
    clock,
    silentLogger,
  );
  const application = new LocalApplication(
    {
      group: 'tested',
      self: 1,
      runId: 1,
      limits: merged,
      skip: new Set<number>(),
      clock,
      logger: silentLogger,
      stateMachine: new DigestMachine(),
      metrics: instrumentation.metrics,
      emit: (event, payload) => {
        if (event === 'leading') leaderships.push(payload as Leadership);
      },
    },
    (created) =>
      new LocalEngine({
        ...instrumentation,
        application: created,
        group: 'tested',
        self: 1,
        limits: merged,
        timings,
        clock,
        logger: silentLogger,
        log: log as unknown as LogStore,
        recovered,
        skipPlan: {
          requested: [],
          stuckSlot: undefined,
          heldSlot: undefined,
          options: { skip: none, without: none },
        },
        createProtocolFactory: () => () => protocol,
        codecs: {},
        peers: [],
        runId: 1,
        detectSuspends: true,
        installed: {
          applicationVersion: 1,
          hasSnapshots: false,
          hasConfigChange: false,
          runtime: 'a runtime; ',
          jsRuntime: 'Node',
        },
        offers: { applicationVersion: 1, memoryBytesMax: 2 ** 30 },
        userData: { leaderCookie: undefined, votePayload: 0n },
        electionState: { policy: resolveElectionPolicy({}, timings), timings: { ...timings } },
      }),
  );
  const { engine } = application;
  const endpoint = { setPeers() {}, send: () => true, queuedBytes: () => 0, close() {} };
  engine.start(() => endpoint, recovered.restored);
  // A new store may vote once its start record is durable.
  await world.run(world.nowMs + 1);
  log.trace.length = 0;
  const receive = async (message: Message): Promise<void> => {
    engine.frame({ id: 2, store: member(2).store }, frameOf(message));
    await world.run(world.nowMs + 1);
  };
  return { application, engine, log, machine, protocol, receive, world, leaderships };
}

function frameOf(message: Message): Uint8Array {
  const writer = new FrameWriter();
  const [channel, kind] = messageKinds[message.kind];
  const { group, number: configuration } = membership;
  writer.begin(channel, kind, { group, configuration, fingerprint: fingerprintOf(membership) });
  writeMessage(message, writer);
  return new Uint8Array(Buffer.concat(writer.end()));
}

/** Member 2's reply to the rollback check of this start, whose nonce is 1. */
function versionReply(isRollback: boolean): Uint8Array {
  const writer = new FrameWriter();
  const [channel, kind] = engineMessageKinds['store-version-reply'];
  writer.begin(channel, kind, { group: membership.group, configuration: 1, fingerprint: 0 });
  writeEngineMessage({ kind: 'store-version-reply', nonce: 1, isRollback, position: 9 }, writer);
  return new Uint8Array(Buffer.concat(writer.end()));
}

/** The log of an existing store, which must pass the rollback check. */
function existingLog(): SlowLog {
  const log = new SlowLog();
  log.created = false;
  return log;
}

const request: Message = { kind: 'learn-request', fromSlot: 1, bytesMax: 100 };
const phase2a = (slot: number): Message => ({
  kind: '2a',
  ballot,
  base: 1,
  slot,
  value,
  decidedThrough: 0,
});
const heartbeat: Message = {
  kind: 'heartbeat',
  ballot,
  base: 1,
  decidedThrough: 0,
  round: 1,
  leaseMs: 0,
};

const persistDecided: Effect = {
  kind: 'persist',
  records: [{ kind: 'decided', slot: 1, value }],
  then: [],
};
const slots = { fromSlot: 1, through: 1, bytesMax: 100, firstSlot: 1, decidedThrough: 1 };
const serve: Effect = { kind: 'serve', to: 2, ...slots };

test('reads the log for a peer only after the dispatched slots are durable (R1)', async () => {
  // While the decided value waits for a stalled disk, the log still holds an older vote. A peer
  // that received that vote as the decided value would diverge permanently.
  const { log, protocol, receive, world } = await setUp();
  log.isHolding = true;
  protocol.effects = [persistDecided, serve];
  await receive(request);
  expect(log.reads).toEqual([]);
  log.release();
  await world.run(world.nowMs + 1);
  expect(log.reads).toEqual([1]);
  expect(log.trace).toEqual(['append decided', 'read']);
});

test('does not start a log read after the engine has stopped', async () => {
  const { engine, log, protocol, receive, world } = await setUp();
  log.isHolding = true;
  protocol.effects = [serve];
  await receive(request);
  expect(log.held).toHaveLength(1);
  engine.stop();
  log.release();
  await world.run(world.nowMs + 1);
  // The one write records where execution has stopped.
  expect(log.trace).toEqual(['append start']);
});

test('truncates slots before appending a record that marks them as decided (P11)', async () => {
  // After a snapshot install, those slots are missing from the log or hold unconfirmed votes. The
  // truncation point itself implies that all earlier slots are decided.
  const { log, protocol, receive } = await setUp();
  protocol.effects = [
    { kind: 'truncate-log', before: 5 },
    { kind: 'persist', records: [{ kind: 'decided-through', slot: 4 }], then: [] },
  ];
  await receive(request);
  expect(log.trace).toEqual(['truncate 5', 'append decided-through']);
});

test('delivers a wrapper’s durable message to its own replica after the write (P2)', async () => {
  const { log, protocol, receive, world } = await setUp();
  log.isHolding = true;
  protocol.effects = [persistDecided, { kind: 'change-send-durable', to: 1, message: {} }];
  await receive(request);
  expect(log.trace).toEqual(['append decided']);
  log.release();
  await world.run(world.nowMs + 1);
  expect(log.trace).toEqual(['append decided', 'change-message']);
});

test('drops messages that carry values while the disk is stalled', async () => {
  // Values stay in memory until they are durable, so a follower's backlog must be bounded.
  const { engine, log, protocol, receive } = await setUp({ logQueueBytesMax: 2_500 });
  log.isHolding = true;
  for (let slot = 1; slot <= 10; slot += 1) {
    protocol.effects = [
      { kind: 'persist', records: [{ kind: 'vote', slot, vote: { ballot, value } }], then: [] },
    ];
    await receive(phase2a(slot));
  }
  expect(protocol.messages).toHaveLength(3);
  expect(engine.counters().framesDroppedLogFull).toBe(7);
  // Heartbeats must still get through, or this follower would start an election.
  await receive(heartbeat);
  expect(protocol.messages.at(-1)?.kind).toBe('heartbeat');
  log.release();
  await receive(phase2a(4));
  expect(protocol.messages.at(-1)).toMatchObject({ kind: '2a', slot: 4 });
});

test('on low disk space, a leader rejects commands and a follower drops values (S5)', async () => {
  // The reserve is for slots already in flight. The replica resumes once space is freed.
  const { application, log, protocol, receive, world } = await setUp({ logReserveBytes: 1_000 });
  const propose = (): unknown =>
    application.scheduler.propose([new Uint8Array(1)], { result() {}, error() {} }, 1e9);
  log.bytesFree = 999;
  await world.run(world.nowMs + 50);
  expect(protocol.diskFullReports).toEqual([true]);
  await receive(phase2a(1));
  expect(protocol.messages).toHaveLength(1);
  protocol.view = { ...protocol.view, role: 'phase2' };
  expect(propose).toThrowError(expect.objectContaining({ code: 'RSL_STORAGE_FULL' }) as Error);

  log.bytesFree = 499;
  await world.run(world.nowMs + 50);
  await receive(phase2a(2));
  await receive(heartbeat);
  expect(protocol.messages.map(({ kind }) => kind)).toEqual(['2a', 'heartbeat']);

  log.bytesFree = 2_000;
  await world.run(world.nowMs + 50);
  expect(protocol.diskFullReports).toEqual([true, false]);
  expect(propose).not.toThrow();
  await receive(phase2a(3));
  expect(protocol.messages).toHaveLength(3);
});

test.each([
  ['at its next tick', false],
  ['at once if a caller waits', true],
])('a follower executes the slot that a 2a announces %s', async (_, isCallerWaiting) => {
  const { application, engine, log, protocol, receive, world } = await setUp();
  const vote = { kind: 'vote', slot: 2, vote: { ballot, value } } as const;
  protocol.effects = [
    { kind: 'persist', records: [vote], then: [] },
    { kind: 'execute', slot: 1, value: sealBatch(0, ballot, []), membership },
  ];
  if (isCallerWaiting)
    application.scheduler.propose([new Uint8Array(1)], { result() {}, error() {} }, 1e9);
  // A full log completes no write until a snapshot frees space, which may need this slot.
  log.isHolding = true;
  await receive(phase2a(2));
  expect([log.trace, engine.executedThrough]).toEqual([['append vote'], Number(isCallerWaiting)]);
  await world.run(world.nowMs + defaultTimings.tickMs);
  expect(engine.executedThrough).toBe(1);
});

test('reports low disk space to a protocol that starts afterwards (S5)', async () => {
  // Otherwise the replica could become leader and stay leader without accepting any command.
  const { engine, log, protocol, world } = await setUp({ logReserveBytes: 1_000 }, existingLog());
  log.bytesFree = 999;
  await world.run(world.nowMs + 50);
  expect(engine.protocol).toBeUndefined();
  engine.frame({ id: 2, store: member(2).store }, versionReply(false));
  await world.run(world.nowMs + 100);
  expect(engine.protocol).toBe(protocol);
  expect(protocol.diskFullReports).toEqual([true]);
});

test('starts the protocol while a full log holds up the start record (S5)', async () => {
  // Only the protocol can save a snapshot and truncate the log.
  const { engine, log, protocol, world } = await setUp({}, existingLog());
  log.isHolding = true;
  engine.frame({ id: 2, store: member(2).store }, versionReply(false));
  await world.run(world.nowMs + 50);
  expect(engine.protocol).toBe(protocol);
});

test('does not restart the protocol if the start is recorded after a rollback (S2a)', async () => {
  // The start record may already be in flight when the rollback is reported.
  const { engine, log, protocol, world } = await setUp({}, existingLog());
  log.isHolding = true;
  engine.frame({ id: 2, store: member(2).store }, versionReply(false));
  await world.run(world.nowMs + 50);
  engine.frame({ id: 2, store: member(2).store }, versionReply(true));
  log.release();
  await world.run(world.nowMs + 100);
  expect(log.renewals).toBe(1);
  expect(engine.protocol).toBeUndefined();
  expect(protocol.messages).toEqual([]);
});

test('stops the protocol if a rollback is reported after the check (S2a)', async () => {
  const { engine, leaderships, log, protocol, receive, world } = await setUp({}, existingLog());
  protocol.effects = [{ kind: 'leading', ballot }];
  engine.frame({ id: 2, store: member(2).store }, versionReply(false));
  await world.run(world.nowMs + 50);
  await receive(heartbeat);
  expect(protocol.messages).toHaveLength(1);
  expect(leaderships.map(({ signal }) => signal.aborted)).toEqual([false]);
  engine.frame({ id: 2, store: member(2).store }, versionReply(true));
  expect(leaderships.map(({ signal }) => signal.aborted)).toEqual([true]);
  await receive(heartbeat);
  expect(log.renewals).toBe(1);
  expect(protocol.messages).toHaveLength(1);
});

test('throws a corrupt frame back to the transport and keeps running', async () => {
  const { engine } = await setUp();
  const damaged = frameOf(heartbeat);
  damaged[40] = (damaged[40] ?? 0) ^ 1;
  const from = { id: 2, store: member(2).store };
  expect(() => engine.frame(from, damaged)).toThrowError(
    expect.objectContaining({ code: 'RSL_FRAME_INVALID' }) as Error,
  );
  expect(engine.status().state).not.toBe('stopped');
});

test('drops votes from a store that is not in the configuration (S2)', async () => {
  const { engine, protocol, world } = await setUp();
  engine.frame({ id: 2, store: 'ffffffffffffffff' }, frameOf(heartbeat));
  await world.run(world.nowMs + 1);
  expect(protocol.messages).toEqual([]);
  expect(engine.counters().framesDroppedNonMember).toBe(1);
});

test('reports a suspend once, before any input that arrived during it (Q2)', async () => {
  // The monotonic clock stops during a suspend, so by that clock no time has passed.
  const { protocol, machine, receive, engine, world } = await setUp();
  await world.run(100);
  machine.suspend(5_000);
  protocol.inputs.length = 0;
  await receive(request);
  await world.run(world.nowMs + 5_100);
  const [first, second] = protocol.inputs;
  expect(first).toMatchObject({ kind: 'suspended', nowMs: second?.nowMs });
  expect(first?.nowMs).toBeLessThan(200);
  expect(protocol.inputs.filter(({ kind }) => kind === 'suspended')).toHaveLength(1);
  expect(engine.counters()).toMatchObject({ suspends: 1 });
});
