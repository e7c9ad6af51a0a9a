/** Runs `.script` files, which describe a failure scenario with one action per line. */
import assert from 'node:assert/strict';
import { defaultLimits, defaultTimings, type Limits, type Timings } from '@rsl/core';
import type { FaultKind } from '../../src/faults/fault-profile.ts';
import { contentsOf } from '../../src/nodes/data-directory.ts';
import type { SimProcess } from '../../src/nodes/process.ts';
import { Simulation } from '../../src/simulation.ts';
import { withSimulatedSystem } from '../../src/system/system-calls.ts';
import { parseFramePattern } from './frame-rules.ts';
import { ScriptFixture } from './fixture.ts';

/** Executes one line of a script, which either does something or asserts something. */
type Action = (fixture: ScriptFixture, args: readonly string[]) => void | Promise<void>;

const parseInteger = (arg: string | undefined): number => {
  const number = Number(arg);
  if (!Number.isInteger(number)) throw new Error(`expected an integer, got ${arg}`);
  return number;
};

const otherIds = (fixture: ScriptFixture, id: number): number[] =>
  fixture.processes.map((process) => process.id).filter((other) => other !== id);

/** `lead ID`: starts dropping all other replicas' pre-votes and waits until this one leads. */
const lead: Action = async (fixture, [arg]) => {
  const id = parseInteger(arg);
  for (const process of fixture.processes) {
    const pattern = parseFramePattern('pre-vote', `${process.id}>*`);
    fixture.rules.remove(pattern);
    if (process.id !== id) fixture.rules.add('lose', pattern);
  }
  await fixture.until(`replica ${id} leads`, () => fixture.process(id).isLeader);
  await fixture.wait(20);
};

/** `partition 1>2` blocks one direction. `partition 1` isolates replica 1 in both directions. */
const partition: Action = (fixture, [arg = '']) => {
  const [from, to] = arg.split('>').map(parseInteger);
  if (from === undefined) throw new Error('expected a replica ID or a link such as 1>2');
  if (to !== undefined) return fixture.blockLink(from, to);
  for (const other of otherIds(fixture, from)) {
    fixture.blockLink(from, other);
    fixture.blockLink(other, from);
  }
};

/** `unplug ID`: isolates the replica without a reset of its connections. */
const unplug: Action = (fixture, [arg]) => {
  const id = parseInteger(arg);
  for (const other of otherIds(fixture, id)) fixture.cutCable(id, other);
};

/** `fail ID`: makes the disk fail, until the next start. The failing write may be torn. */
const fail: Action = (fixture, [arg]) => {
  const process = fixture.process(parseInteger(arg));
  process.expectedErrorCodes.add('RSL_STORAGE_FAILED');
  fixture.failingDisks.add(process.id);
};

/** Returns the bytes of the value that a replica, which must be down, has logged in a slot. */
function loggedBytesOf({ isUp, log }: SimProcess, slot: number): Buffer {
  assert.equal(isUp, false, 'stop the replica before damaging its disk');
  const stored = log.values.get(slot);
  assert.ok(stored, `there is no vote in slot ${slot}`);
  return Buffer.from(stored.value.bytes);
}

/**
 * `damage ID [SLOT]`: flips a bit in the value of a vote, by default in the last slot. After a
 * crash, damage to the last write looks like a torn write, so `close` the replica in that case.
 */
const damage: Action = (fixture, [arg, slot]) => {
  const process = fixture.process(parseInteger(arg));
  const { data, log } = process;
  const bytes = loggedBytesOf(process, slot === undefined ? log.lastSlot : parseInteger(slot));
  assert.ok(data.damageBytes(bytes, data.writes), 'the value is not in the files');
};

/** `lose-tail ID SLOT`: zeroes the write of the first vote in the slot, and every later write. */
const loseTail: Action = (fixture, [arg, slot]) => {
  const process = fixture.process(parseInteger(arg));
  const { data } = process;
  const bytes = loggedBytesOf(process, parseInteger(slot));
  const first = data.writes.findIndex((write) => contentsOf(write).includes(bytes));
  assert.ok(first >= 0, 'the value is not in the files');
  data.loseWrites(data.writes.length - first);
};

const start: Action = async (fixture, [arg]) => {
  const process = fixture.process(parseInteger(arg));
  fixture.failingDisks.delete(process.id);
  process.start();
  await fixture.until('the replica is running', () => process.replica);
};

/**
 * `store-state ID [SLOT TEXT…]`: from its next start on, the replica's state machine keeps its
 * state on disk. The state is empty, or else it is another group's state of that slot.
 */
const storeState: Action = (fixture, [id, slot = '0', ...texts]) => {
  const position = { slot: parseInteger(slot), version: 1, history: 'of another group' };
  fixture.storedStates.set(parseInteger(id), { position, texts });
};

const outcome: Action = (fixture, [text = '', expected = 'done']) =>
  fixture.until(
    `the outcome of ${text} is ${expected}`,
    () => fixture.outcomes.get(text) === expected,
  );

const voted: Action = (fixture, [arg, text = '']) =>
  fixture.until(`replica ${arg} has voted for ${text}`, () => {
    const { log } = fixture.process(parseInteger(arg));
    const bytes = Buffer.from(fixture.bytesOf(text));
    return [...log.values.values()].some(({ value }) => Buffer.from(value.bytes).includes(bytes));
  });

const executed: Action = (fixture, [arg, ...texts]) => {
  const id = parseInteger(arg);
  return fixture.until(
    `replica ${id} has executed [${texts.join(' ')}] instead of [${fixture.texts(id).join(' ')}]`,
    () => fixture.texts(id).join(' ') === texts.join(' '),
  );
};

/** `read ID TEXT…`: a linearizable read must observe exactly these commands, in this order. */
const read: Action = async (fixture, [arg, ...texts]) => {
  const id = parseInteger(arg);
  let observed: string | undefined;
  const barrier = fixture.replica(id).barrier('linearizable', { timeoutMs: 15_000 });
  void barrier.then(() => (observed = fixture.texts(id).join(' ')));
  await fixture.until('the read is served', () => observed !== undefined);
  assert.equal(observed, texts.join(' '));
};

/** `read-fails ID`: a linearizable read must fail or time out. */
const readFails: Action = async (fixture, [arg]) => {
  const barrier = fixture.replica(parseInteger(arg)).barrier('linearizable', { timeoutMs: 3_000 });
  let result = '';
  barrier.then(
    () => (result = 'served'),
    () => (result = 'failed'),
  );
  await fixture.until('the read ends', () => result !== '');
  assert.equal(result, 'failed');
};

const noLeader: Action = async (fixture, [arg]) => {
  for (let ms = 0; ms < parseInteger(arg); ms += 50) {
    await fixture.wait(50);
    const leader = fixture.processes.find((process) => process.isLeader);
    assert.equal(leader?.id, undefined, 'expected no leader');
  }
};

const state: Action = (fixture, [arg, expected]) => {
  const { replica } = fixture.process(parseInteger(arg));
  assert.equal(replica === undefined ? 'down' : replica.status().state, expected);
};

const isQuiescent = (fixture: ScriptFixture, arg: string): boolean =>
  fixture.process(parseInteger(arg)).replica?.status().isQuiescent === true;

/** `quiescent ID…`: waits until all of these replicas are quiescent at the same time. */
const quiescent: Action = (fixture, args) =>
  fixture.until(`replicas ${args.join(' ')} are quiescent`, () =>
    args.every((arg) => isQuiescent(fixture, arg)),
  );

/** `awake ID…`: none of these replicas may be quiescent. */
const awake: Action = (fixture, args) =>
  assert.deepEqual(
    args.filter((arg) => isQuiescent(fixture, arg)),
    [],
    'expected these replicas to be awake',
  );

/** `silent MS`: no replica may send a frame or append to its log for this long. */
const silent: Action = async (fixture, [arg]) => {
  // Status requests may still be in flight when the last replica quiesces.
  await fixture.wait(1_000);
  const { effectCount } = fixture;
  await fixture.wait(parseInteger(arg));
  assert.equal(fixture.effectCount, effectCount, 'expected no frames and no appends');
};

const unknownAction: Action = () => {
  throw new Error('unknown action');
};

const notedBallots = new WeakMap<ScriptFixture, string>();
const currentBallot = (fixture: ScriptFixture): string => {
  const leader = fixture.processes.find((process) => process.isLeader)?.replica;
  return JSON.stringify(leader?.status().ballot);
};

const sameBallot: Action = (fixture) =>
  assert.equal(currentBallot(fixture), notedBallots.get(fixture));

/** `simulate JSON`: reruns a saved simulator seed as a regression test. */
const simulate: Action = async (_, args) => {
  const { machine: _machine, ...options } = JSON.parse(args.join(' ')) as {
    readonly seed: number;
    readonly machine?: string;
    readonly faults?: Partial<Record<FaultKind, 0 | 1 | 2 | 3>>;
  };
  await new Simulation(options).run();
};

const actions: Readonly<Record<string, Action>> = {
  lead,
  partition,
  unplug,
  heal: (fixture) => fixture.healPartitions(),
  hold: (fixture, [kind = '', route = '', times = 'Infinity']) =>
    fixture.rules.add('hold', parseFramePattern(kind, route), Number(times)),
  lose: (fixture, [kind = '', route = '', times = 'Infinity']) =>
    fixture.rules.add('lose', parseFramePattern(kind, route), Number(times)),
  pass: (fixture, [kind = '', route = '']) => fixture.rules.remove(parseFramePattern(kind, route)),
  deliver: (fixture, [kind = '', route = '']) =>
    fixture.rules.release(parseFramePattern(kind, route), 'deliver'),
  discard: (fixture, [kind = '', route = '']) =>
    fixture.rules.release(parseFramePattern(kind, route), 'discard'),
  propose: (fixture, [id, text = '']) => fixture.propose(parseInteger(id), text),
  wait: (fixture, [ms]) => fixture.wait(parseInteger(ms)),
  crash: (fixture, [id]) => fixture.crash(parseInteger(id)),
  'lose-power': (fixture, [id]) => {
    fixture.process(parseInteger(id)).losePower();
    fixture.endStall(parseInteger(id));
  },
  close: (fixture, [id]) =>
    fixture.finish('the replica has closed', fixture.process(parseInteger(id)).close()),
  start,
  'store-state': storeState,
  pause: (fixture, [id, ms]) => fixture.process(parseInteger(id)).pause(parseInteger(ms)),
  clock: (fixture, [id, rate]) => {
    fixture.process(parseInteger(id)).hostClock.rate = Number(rate);
  },
  stall: (fixture, [id]) => fixture.stall(parseInteger(id)),
  unstall: (fixture, [id]) => fixture.wait(fixture.endStall(parseInteger(id))),
  fail,
  damage,
  'lose-tail': loseTail,
  wipe: (fixture, [id]) => {
    fixture.crash(parseInteger(id));
    fixture.process(parseInteger(id)).data.wipe();
  },
  copy: (fixture, [id]) =>
    void fixture.diskCopies.set(parseInteger(id), fixture.process(parseInteger(id)).data.copy()),
  'roll-back': (fixture, [id]) => fixture.rollBackStore(parseInteger(id)),
  stops: async (fixture, [id, code = '']) => {
    const process = fixture.process(parseInteger(id));
    process.expectedErrorCodes.add(code);
    await fixture.until(`the replica stops with ${code}`, () => !process.isUp);
  },
  outcome,
  'no-outcome': (fixture, [text = '']) => assert.equal(fixture.outcomes.get(text), undefined),
  voted,
  executed,
  quiescent,
  awake,
  silent,
  read,
  'read-fails': readFails,
  'no-leader': noLeader,
  state,
  'note-ballot': (fixture) => void notedBallots.set(fixture, currentBallot(fixture)),
  'same-ballot': sameBallot,
  simulate,
};

/**
 * Runs a script. `#` starts a comment. The first action may be `replicas N`, followed by any limits
 * and timings as `name=number`.
 */
export const runScript = (script: string): Promise<void> =>
  withSimulatedSystem(() => interpret(script));

async function interpret(script: string): Promise<void> {
  const lines = script
    .split('\n')
    .map((line) => line.split('#')[0]?.trim() ?? '')
    .filter((line) => line !== '');
  const hasHeader = lines[0]?.startsWith('replicas ') ?? false;
  const [, members = '3', ...settings] =
    (hasHeader ? lines.shift() : 'replicas 3')?.split(/\s+/) ?? [];
  const fixture = new ScriptFixture(parseInteger(members), {
    limits: pickSettings<Limits>(defaultLimits, settings),
    timings: pickSettings<Timings>(defaultTimings, settings),
  });
  if (!lines.every((line) => line.startsWith('simulate '))) await fixture.createGroup();
  for (const line of lines) {
    const [name = '', ...args] = line.split(/\s+/);
    const action = actions[name] ?? unknownAction;
    try {
      await action(fixture, args);
    } catch (error) {
      throw new Error(`${line}: ${(error as Error).message}`, { cause: error });
    }
  }
  await fixture.wait(100);
}

/** Parses the `name=number` settings whose names are keys of `defaults`. */
function pickSettings<T extends object>(defaults: T, settings: readonly string[]): Partial<T> {
  const pairs = settings.map((setting) => setting.split('='));
  for (const [name = ''] of pairs) {
    assert.ok(name in defaultLimits || name in defaultTimings, `unknown limit or timing ${name}`);
  }
  const matching = pairs.filter(([name = '']) => name in defaults);
  return Object.fromEntries(
    matching.map(([name, number]) => [name, parseInteger(number)]),
  ) as Partial<T>;
}
