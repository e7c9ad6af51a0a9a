/** Tests which release checks and executes a call, and how a switch has it checked again. */
import { silentLogger } from '@rsl/core';
import { clock, until, wait } from '@rsl/fixtures/core/cluster.ts';
import { errorWith, MachineGroup, Solo, withReleases } from '@rsl/fixtures/machine/machines.ts';
import { defineMachine, effect, type Machine, type Schema } from '@rsl/machine';
import { encodeReport, FollowUp } from '@rsl/machine/internal';
import { describe, expect, test } from 'vitest';
import { refusalName } from '../../src/codec/refusals.ts';
import { packTokens } from '../../src/values/tokens.ts';
import { tokensOf } from '../../src/values/value-codec.ts';

const state = () => ({ log: [] as unknown[] });
const add = ({ log }: { log: unknown[] }, args: unknown): unknown => (log.push(args), args);

type Amount = { n: number };

/** Its schema multiplies in place, and refuses `refused`. */
function multiplying(factor: number, refused = 0) {
  const validate = (args: unknown) =>
    (args as Amount).n === refused
      ? { issues: [{ message: `not ${refused}` }] }
      : { value: Object.assign(args as Amount, { n: factor * (args as Amount).n }) };
  const schemas: { add: Schema } = { add: { '~standard': { validate } } };
  return defineMachine({ state, schemas, commands: { add } });
}

const plain = defineMachine({ state, commands: { add }, roles: { add: 'internal' } });
const renamed = defineMachine({ state, commands: { append: add } });
const notActive = (text: string): Error => errorWith('RSL_VERSION_NOT_ACTIVE', text);

/** The replica's own release is the last, and the group runs `active`. */
function start(releases: [...Machine[], Machine], active = 0) {
  const solo = new Solo(withReleases(...releases).create());
  const { codec } = solo.machine;
  const execute = (command: Uint8Array): unknown =>
    codec.decodeResult(solo.executeBytes([command])[0]?.bytes as Uint8Array);
  const recheckAt = (id: number, command: Uint8Array): Uint8Array => {
    solo.switchTo(id);
    return solo.machine.releases.recheck(command);
  };
  solo.switchTo(active);
  return { codec, execute, recheckAt, solo };
}

const addOf = (n: number) => ({ name: 'add', args: { n } });

describe('a call that a switch overtakes', () => {
  test('is checked from its original input, at each switch', () => {
    const { codec, execute, recheckAt } = start([multiplying(2), multiplying(3), multiplying(5)]);
    const call = addOf(1);
    const first = codec.encodeCommand(call);
    call.args.n = 100;
    const second = recheckAt(1, first);
    const third = recheckAt(2, second);
    expect([first, second, third].map(execute)).toEqual([{ n: 2 }, { n: 3 }, { n: 5 }]);
  });

  test('fails if the new release refuses its argument, or lacks its command', () => {
    const refusing = start([multiplying(2), multiplying(3, 1)]);
    expect(() => refusing.recheckAt(1, refusing.codec.encodeCommand(addOf(1)))).toThrow(
      errorWith('RSL_INVALID_ARGUMENT', 'not 1'),
    );
    const { codec, recheckAt } = start([plain, renamed]);
    expect(() => recheckAt(1, codec.encodeCommand(addOf(1)))).toThrow(notActive('named add'));
  });

  test("stays the call of an effect's function", () => {
    const { codec, recheckAt } = start([multiplying(2), multiplying(3)]);
    const rechecked = recheckAt(1, codec.encodeCommand(new FollowUp(addOf(1))));
    expect(rechecked).toEqual(codec.encodeCommand(new FollowUp(addOf(1))));
  });

  test('is kept until the first result, since the replica may be switches behind', () => {
    const { codec, execute, recheckAt } = start([multiplying(2), multiplying(3)], 1);
    expect(execute(recheckAt(0, codec.encodeCommand(addOf(1))))).toEqual({ n: 2 });
  });
});

describe("a call that the group's release refuses", () => {
  test.each([
    [multiplying(2, 1), { code: 'RSL_INVALID_ARGUMENT', issues: [{ message: 'not 1', path: [] }] }],
    [renamed, { code: 'RSL_VERSION_NOT_ACTIVE', outcome: 'not-executed' }],
  ])('fails in its slot, unless a switch comes first (%#)', (old, error) => {
    const { codec, execute, recheckAt, solo } = start([old, multiplying(3)]);
    const local = codec.encodeCommand(addOf(1));
    const remote = codec.validateCommand?.(packTokens(tokensOf('add', { n: 1 }, 'args')));
    for (const command of [local, remote as Uint8Array]) {
      expect(codec.decodeCommands?.(command)).toEqual([]);
      expect(() => execute(command)).toThrow(expect.objectContaining(error));
    }
    expect(solo.machine.state).toEqual(state());
    expect(execute(recheckAt(1, local))).toEqual({ n: 3 });
  });

  test('does not stop the replica if its bytes are malformed', () => {
    const command = packTokens(tokensOf(refusalName, { message: { toString: 0 } }, 'args'));
    expect(() => start([plain]).execute(command)).toThrow(notActive(''));
  });
});

describe("a switch away from the replica's own release", () => {
  const multicall = packTokens([true, 1, 2, 'add', 1]);

  function startCaughtUp(...releases: [...Machine[], Machine]) {
    const started = start(releases, releases.length - 1);
    started.execute(started.codec.encodeCommand(addOf(1)));
    return started;
  }

  test('checks a call that had no schema, and keeps a report', () => {
    const { codec, execute, recheckAt } = startCaughtUp(multiplying(2), multiplying(3), plain);
    expect(execute(recheckAt(1, recheckAt(0, codec.encodeCommand(addOf(1)))))).toEqual({ n: 3 });
    const report = encodeReport([]);
    expect(recheckAt(0, report)).toBe(report);
  });

  test('fails a call whose original input a schema has replaced', () => {
    const { codec, recheckAt } = startCaughtUp(multiplying(2), multiplying(3));
    expect(() => recheckAt(0, codec.encodeCommand(addOf(1)))).toThrow(notActive('call again'));
  });

  test('keeps a multicall, even of an internal command, unless it needs a schema', () => {
    const { codec, recheckAt } = startCaughtUp(plain, multiplying(2), plain);
    expect(codec.decodeCommands?.(recheckAt(0, multicall))).toEqual([{ name: 'add', args: 1 }]);
    expect(() => recheckAt(1, multicall)).toThrow(notActive('call again'));
  });
});

describe('a machine without a module', () => {
  const charging = (fee: number) =>
    defineMachine({ state, commands: { charge: (s) => add(s, fee) } });

  test.each([
    ['RSL_RELEASE_MISSING', 'cannot change once its group has data', renamed],
    ['RSL_REPLAY_MISMATCH', 'the command charge', charging(2)],
  ])('does not start with changed code: %s', async (code, text, changed) => {
    const group = await new MachineGroup(charging(1)).createGroup();
    await group.commands(3).charge();
    await wait(200); // In simulated time. Lets the replica record the slot's outcome.
    await expect(group.restart(3, changed)).rejects.toEqual(errorWith(code, text));
  });
});

test('a new group accepts calls before its first slot', async () => {
  const machine = defineMachine({ state, commands: { add }, queries: { log: ({ log }) => log } });
  const group = new MachineGroup(machine);
  await Promise.all(group.cluster.ids.map((id) => group.cluster.start(id)));
  await group.replica(1).createGroup(group.cluster.members);
  const calls = [group.queries(2).log(), group.commands(2).add('a')];
  expect(await Promise.all(calls)).toEqual([expect.any(Array), 'a']);
});

test('a leader runs the effects as a migration has left them', async () => {
  const effects = { send: effect<string>() };
  const old = defineMachine({
    state,
    effects,
    commands: { send: (_, text: string, context) => context.effects.send(text) },
  });
  const next = defineMachine({
    state,
    effects,
    commands: {},
    migrate: {
      2(_, context) {
        context.pendingWork.cancel(1);
        context.pendingWork.rewrite(2, { args: 'new b' });
        context.effects.send('new c');
      },
    },
  });
  const group = await new MachineGroup(withReleases(old)).createGroup();
  for (const text of ['a', 'b']) await group.commands().send(text);
  const attempts: string[] = [];
  const isNew = (text: string): boolean => text.startsWith('new');
  const send = (text: string): void => {
    attempts.push(text);
    if (!isNew(text)) throw new Error('down');
  };
  for (const id of [1, 2]) await group.restart(id, withReleases(old, next));
  const replica = group.replica(1);
  await replica.campaign();
  group.machine(1).runEffects(replica, { handlers: { send }, clock, logger: silentLogger });
  await until('both old effects to fail', () => attempts.length >= 2);
  await group.cluster.stop(3);
  await until('the effects to end', () => replica.status().effects[0]?.pending === 0);
  expect(attempts.slice(attempts.findIndex(isNew)).sort()).toEqual(['new b', 'new c']);
});
