/** Tests what happens to a key that the schema of the group's release drops. */
import { errorWith, Solo, withReleases } from '@rsl/fixtures/machine/machines.ts';
import { defineMachine, type Schema } from '@rsl/machine';
import * as v from 'valibot';
import { describe, expect, test, vi } from 'vitest';
import { z } from 'zod';
import { multicallHeader } from '../../../src/codec/multicall-format.ts';
import { ValueListWriter } from '../../../src/codec/value-lists.ts';
import { packTokens } from '../../../src/values/tokens.ts';
import { tokensOf } from '../../../src/values/value-codec.ts';

const echo = (_: object, args: unknown): unknown => args;
const machineWith = (schema: Schema | undefined) =>
  defineMachine({
    state: () => ({}),
    schemas: (schema ? { order: schema, find: schema } : {}) as { order: Schema; find: Schema },
    commands: { order: echo },
    queries: { find: echo },
  });

function startDeploy(active: Schema, own: Schema | undefined) {
  const solo = new Solo(withReleases(machineWith(active), machineWith(own)).create());
  solo.switchTo(0);
  return solo;
}

const old = z.object({ id: z.string() });
const next = old.extend({ n: z.int().max(9).default(1) });
const order = { id: 'a', n: 5 };
const dropping = (path: string) => errorWith('RSL_VERSION_NOT_ACTIVE', `would drop ${path},`);
const inPlace: Schema = {
  '~standard': { validate: (value) => (Reflect.deleteProperty(value as object, 'n'), { value }) },
};
let stamps = 0;
const stamp = { stamp: z.number().default(() => (stamps += 1)) };
const rename = ({ id, ...rest }: { id: string }) => ({ key: id, ...rest });
const renaming = old.transform(rename);
const many = (count: number, value: unknown) =>
  Object.fromEntries(Array.from({ length: count }, (_, i) => [`k${i}`, structuredClone(value)]));

describe('an upgraded member', () => {
  type Wrap = (schema: z.ZodType) => Schema;
  test.each<[string, Wrap, unknown]>([
    ['args.n', (one) => one, order],
    ['args.n', (one) => one, { ...many(100, 0), ...order }],
    ['args.a.n', (a) => z.object({ a }), { a: order }],
    ['args.a.n', (a) => z.object({ a }).transform((all) => ({ b: all.a })), { a: order }],
    ['args[].n', (one) => z.array(one), [...Object.values(many(300, { id: 'b' })), order]],
    ['args[].n', (one) => z.set(one), new Set([order])],
    ['args.a.n', (one) => z.map(z.string(), one), new Map([['a', order]])],
    [
      'args.a.n',
      (one) => z.record(z.string(), one).transform(Object.values),
      { ...many(50, { id: 'b' }), a: order },
    ],
  ])('refuses to drop %s until the switch (%#)', async (path, wrap, args) => {
    const solo = startDeploy(wrap(old), wrap(next));
    await expect(solo.commands.order(args)).rejects.toEqual(dropping(path));
    await expect(solo.queries.find(args)).rejects.toEqual(dropping(path));
    solo.switchTo(1);
    expect({ value: await solo.commands.order(args) }).toEqual(
      wrap(next)['~standard'].validate(args),
    );
  });

  test.each<[string, Schema, Schema | undefined]>([
    ['the old schema deletes in place', inPlace, next],
    ['equals its new default', old, old.extend({ n: z.int().default(5) })],
    ['no schema checks any more', old, undefined],
    ['is next to a generated one', old.extend(stamp), next.extend(stamp)],
    ['valibot strips', v.object({ id: v.string() }), v.object({ id: v.string(), n: v.number() })],
  ])('refuses a key that %s', async (_, active, own) => {
    const { commands } = startDeploy(active, own);
    await expect(commands.order({ ...order })).rejects.toEqual(dropping('args.n'));
  });

  test('runs a call that omits a new key whose name occurs elsewhere', async () => {
    const wrap = (line: z.ZodType) => z.object({ n: z.int(), line });
    const args = { n: 2, line: { id: 'a' } };
    expect(await startDeploy(wrap(old), wrap(next)).commands.order(args)).toEqual(args);
  });

  test('refuses a key of a class instance, and a value that its own schema rejects', async () => {
    class Order {
      id = 'a';
      n = 5;
    }
    const { commands } = startDeploy(old, next);
    await expect(commands.order(new Order())).rejects.toEqual(dropping('args.n'));
    const invalid = errorWith('RSL_INVALID_ARGUMENT', 'args.n');
    await expect(commands.order({ id: 'a', n: 10 })).rejects.toEqual(invalid);
  });

  test.each<[string, Schema, object]>([
    ['an unknown key', next.strict(), { other: 1 }],
    ['a missing key', next.extend({ unit: z.string() }), {}],
    ['a rule for the whole object', next.refine(({ id, n }) => id !== 'a' || n < 3), {}],
  ])('does not drop a new key if its own schema fails on %s', async (_, own, fields) => {
    const call = startDeploy(old, own).commands.order({ ...order, ...fields });
    await expect(call).rejects.toMatchObject({ code: 'RSL_INVALID_ARGUMENT' });
  });

  test.each<[string, Schema, Schema, object]>([
    ['omits the new key', old, next, {}],
    ['leaves the new key undefined', old, next, { n: undefined }],
    ['has a key that both releases strip', old.extend(stamp), next.extend(stamp), { other: 1 }],
    ['has a key that both releases rename', renaming, next.transform(rename), {}],
  ])('runs a call that %s', async (_, active, own, fields) => {
    const result = await startDeploy(active, own).commands.order({ id: 'a', ...fields });
    expect(Object.values(result as object)).toContain('a');
  });

  test('refuses the key in remote calls, and keeps the other calls of a multicall', () => {
    const solo = startDeploy(old, next);
    const { codec } = solo.machine;
    const encode = (name: string): Uint8Array => packTokens(tokensOf(name, order, 'args'));
    const [result] = solo.executeBytes([codec.validateCommand?.(encode('order')) as Uint8Array]);
    expect(() => codec.decodeResult(result?.bytes as Uint8Array)).toThrow(dropping('args.n'));
    expect(() => solo.machine.query?.(encode('find'))).toThrow(dropping('args.n'));

    const writer = new ValueListWriter(multicallHeader, Infinity);
    for (const args of [{ id: 'b' }, order]) writer.add(tokensOf('order', args, 'args'));
    const gate = { refusalOf: () => undefined, onRefused: vi.fn<() => void>() };
    const multicall = codec.validateCommand?.(packTokens(writer.end()), gate) as Uint8Array;
    expect(gate.onRefused.mock.calls).toEqual([[1, dropping('args.n')]]);
    expect(codec.decodeCommands?.(multicall)).toEqual([{ name: 'order', args: { id: 'b' } }]);
  });

  test('runs a refused call with its key if the switch overtakes it', () => {
    const solo = startDeploy(old, next);
    const { codec, releases } = solo.machine;
    const call = { name: 'order', args: order };
    const command = codec.encodeCommand(call);
    solo.switchTo(1);
    expect(codec.decodeCommands?.(releases.recheck(command))).toEqual([call]);
  });
});

test('a schema runs once per call, unless a deploy makes it drop a key', async () => {
  const validate = vi.fn(old['~standard'].validate);
  const solo = startDeploy({ '~standard': { validate } }, { '~standard': { validate } });
  await solo.commands.order({ id: 'a' });
  expect(validate).toHaveBeenCalledTimes(1);
  await solo.commands.order(order);
  expect(validate).toHaveBeenCalledTimes(3);
  solo.switchTo(1);
  validate.mockClear();
  for (const args of [order, { id: 'x'.repeat(100_000) }, { ...order, ...many(2_000, {}) }])
    await solo.commands.order(args);
  expect(validate).toHaveBeenCalledTimes(3);
});

test('the run that looks for dropped keys does not change the output again', async () => {
  const double = (array: Float64Array) => array.fill(2 * (array[0] ?? 0));
  const doubled = z.instanceof(Float64Array).transform(double);
  const schema = z.object({ price: doubled, stock: z.map(doubled, z.number()) });
  const orderOf = (price: number) => ({
    price: Float64Array.of(price),
    stock: new Map([[Float64Array.of(price), 1]]),
  });
  const { commands } = startDeploy(schema, schema);
  expect(await commands.order({ ...orderOf(1), unknown: 0 })).toEqual(orderOf(2));
});
