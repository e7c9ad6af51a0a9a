/** Plants a marker in the arguments of calls that fail, and searches a node's log for it. */
import { inspect } from 'node:util';
import { patiently, TestGroup } from '@rsl/fixtures/node/test-group.ts';
import { expect, onTestFinished, test, vi } from 'vitest';
import {
  ApplicationError,
  connect,
  defineMachine,
  effect,
  startNode,
  timer,
} from '../src/index.ts';

const marker = 'MARKER_4111';

type State = { users: Map<string, object>; byName: Record<string, object> };

/** Each way to fail, by its name. */
const failures = {
  message: (_, text) => {
    throw new Error(`no user ${text}`, { cause: new Error(text) });
  },
  fields: (_, text) => {
    throw Object.assign(new Error('rejected'), { request: { body: text } });
  },
  object: (_, text) => {
    throw { text };
  },
  refusal: (_, text) => {
    throw new ApplicationError('refused', `refused ${text}`, { text });
  },
  property: (_, text) => (undefined as unknown as State['byName'])[text],
  json: (_, text) => JSON.parse(`{"padding": 0, "a": ${text}, "more padding": 0}`),
  bigint: (_, text) => BigInt(text),
  url: (_, text) => new URL(text),
  // These keys are the argument of an earlier call.
  mapKey: ({ users }) => Object.assign([...users.values()][0] ?? {}, { run() {} }),
  objectKey: ({ byName }) => Object.assign(Object.values(byName)[0] ?? {}, { run() {} }),
} satisfies Record<string, (state: State, text: string) => unknown>;

type How = keyof typeof failures;
const names = Object.keys(failures) as How[];

type Failing = { how: How; text: string };
const fail = (state: State, { how, text }: Failing) => void failures[how](state, text);
const quotingSchema = {
  '~standard': {
    version: 1,
    vendor: 'test',
    validate: (value: unknown) => ({
      issues: [{ message: `got ${String(value)}`, path: [String(value)] }],
    }),
  },
} as const;

test('the log names each call that fails, but none of its arguments', async () => {
  const group = await TestGroup.create(1);
  const lines: string[] = [];
  const log = (fields: object, message: string) =>
    void lines.push(`${message} ${inspect(fields, { depth: null, showHidden: true })}`);
  // The log's rate is limited for each handler, so each way to fail has its own.
  const forEach = <Prefix extends string, T>(prefix: Prefix, value: T) =>
    Object.fromEntries(names.map((how) => [`${prefix}-${how}`, value])) as Record<
      `${Prefix}-${How}`,
      T
    >;
  const machine = defineMachine({
    state: (): State => ({ users: new Map(), byName: {} }),
    effects: forEach('effect', effect<Failing>()),
    timers: forEach('timer', timer<Failing>()),
    commands: {
      ...forEach('command', fail),
      ...forEach('timer', fail),
      checked: (_: State, text: unknown) => text,
      add(state: State, name: string) {
        state.users.set(name, {});
        state.byName[name] = {};
      },
      later(_: State, args: Failing, { effects, timers }) {
        effects[`effect-${args.how}`](args);
        timers.after(0)[`timer-${args.how}`](args);
      },
    },
    queries: forEach('query', fail),
    schemas: { checked: quotingSchema },
  });
  const node = await startNode({
    ...group.options(1, [1]),
    machine,
    logger: { debug: log, info: log, warn: log, error: log },
    effects: forEach('effect', async (args: Failing) => {
      if (args.how.endsWith('Key')) await node.commands.checked(`${marker}-earlier`);
      fail({} as State, args);
    }),
  });
  onTestFinished(() => node.close());
  await node.createGroup();
  const client = connect<typeof machine>({ addresses: [group.address(1)] });
  onTestFinished(() => client.close());

  await node.commands.add(`${marker}_earlier`, patiently);
  await expect(client.commands.checked(marker, patiently)).rejects.toThrow(marker);
  for (const how of names) {
    const args = { how, text: marker };
    await expect(client.commands[`command-${how}`](args, patiently)).rejects.toThrow();
    await expect(client.queries[`query-${how}`](args, patiently)).rejects.toThrow();
    await node.commands.later(args, patiently);
  }
  // An ApplicationError is logged only if there is no caller to receive it.
  const expected = ['command', 'query', 'timer', 'effect']
    .flatMap((kind) => names.map((how) => `'${kind}-${how}'`))
    .filter((name) => !/(command|query)-refusal|command-\w+Key/.test(name));
  await vi.waitFor(
    () => expect(expected.filter((name) => !lines.join().includes(name))).toEqual([]),
    60_000,
  );
  expect(lines.filter((line) => line.includes(marker.slice(0, 5)))).toEqual([]);
  expect(lines.join()).toContain('no user [argument]');
  expect(lines.join()).toContain('state.users… is a function');
  expect(lines.join()).toMatch(/at .*logged-arguments\.test\.ts:\d+/);
});
