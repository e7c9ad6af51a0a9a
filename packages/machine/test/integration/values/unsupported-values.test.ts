/** Tests what callers learn when a command stores a value that the state cannot hold. */
import { errorWith, MachineGroup } from '@rsl/fixtures/machine/machines.ts';
import { defineMachine } from '@rsl/machine';
import { expect, test } from 'vitest';

class Account {}

const createState = () => ({
  calls: 0,
  users: new Map<string, Record<PropertyKey, unknown>>([['ann', {}]]),
  list: [] as unknown[],
});
type State = ReturnType<typeof createState>;
const annOf = ({ users }: State) => users.get('ann') ?? {};

/** Each mistake comes with a part of its error's message. */
const mistakes: [string, (state: State) => unknown][] = [
  ['state.list[0] is a function', ({ list }) => list.push(() => {})],
  ['state.list[0] is a symbol', ({ list }) => list.push(Symbol('s'))],
  ['state.list[0] is an instance of Account', ({ list }) => list.push(new Account())],
  ['state.list.extra is an extra property', ({ list }) => Object.assign(list, { extra: 1 })],
  ['state.list would have holes', ({ list }) => (list[2_000_000] = 1)],
  ['state.users.get("bob").a[0] is a function', ({ users }) => users.set('bob', { a: [() => {}] })],
  ['state.users.get("ann") is part of the state', (state) => Object.freeze(annOf(state))],
  ['state.users.get("ann")[Symbol(s)] has a symbol', (state) => (annOf(state)[Symbol('s')] = 1)],
  [
    'state.users.get("ann").a is a getter',
    (state) => Object.defineProperty(annOf(state), 'a', { get: () => 1 }),
  ],
];

const withEmptyPrototype = (fields: object): object =>
  Object.assign(Object.create(Object.create(null)) as object, fields);

const machine = defineMachine({
  state: createState,
  commands: {
    run(state, mistake: number) {
      state.calls += 1;
      mistakes[mistake]?.[1](state);
      return 'done';
    },
    store({ list }, args: object) {
      list.splice(0, list.length, args, withEmptyPrototype({ id: 'stored' }));
      return withEmptyPrototype({ id: 'returned' });
    },
  },
  queries: { echo: (_, args: object) => withEmptyPrototype({ args }) },
});

async function start(caller: string) {
  const group = await new MachineGroup(machine).createGroup();
  if (caller === 'remote') return { group, ...group.connect() };
  const commands =
    caller === 'local'
      ? group.commands()
      : group.machine(1).commands(await group.replica(1).openSession());
  return { group, commands, queries: group.queries() };
}

const callers = ['local', 'session', 'remote'];
const errorOf = (call: Promise<unknown>): Promise<unknown> => call.catch((error: unknown) => error);

test.each(callers)('a %s caller gets the path, and the command is undone', async (caller) => {
  const { commands, group } = await start(caller);
  for (const [i, [text]] of mistakes.entries())
    expect(await errorOf(commands.run(i))).toEqual(errorWith('RSL_UNSUPPORTED_VALUE', text));
  expect(await group.states()).toEqual([createState(), createState(), createState()]);
  for (const id of group.cluster.ids)
    expect(group.replica(id).status()).toMatchObject({ reason: undefined, alarms: [] });
});

test.each(['local', 'remote'])('each coalesced %s call gets its own outcome', async (caller) => {
  const { commands, group } = await start(caller);
  await commands.run(-1);
  const follower = group.machine((await group.cluster.follower()).id);
  const execute = follower.execute.bind(follower);
  let commandsInLog = 0;
  follower.execute = (batch, results) => ((commandsInLog += batch.count), execute(batch, results));
  const all = Array.from({ length: 10 }, () => [...mistakes.keys(), -1]).flat();
  const outcomes = await Promise.all(all.map((i) => errorOf(commands.run(i))));
  expect(outcomes).toEqual(
    all.map((i) => (i < 0 ? 'done' : errorWith('RSL_UNSUPPORTED_VALUE', mistakes[i]?.[0] ?? ''))),
  );
  for (const state of await group.states()) expect(state).toEqual({ ...createState(), calls: 11 });
  expect(commandsInLog).toBeLessThan(all.length / 2);
});

test.each(callers)('an object with an empty prototype is plain for a %s caller', async (caller) => {
  const { commands, group, queries } = await start(caller);
  const args = withEmptyPrototype({ id: 'a' });
  // So many calls that some are coalesced.
  const results = await Promise.all(Array.from({ length: 40 }, () => commands.store(args)));
  for (const result of results) expect(result).toStrictEqual({ id: 'returned' });
  expect(await queries.echo(args)).toStrictEqual({ args: { id: 'a' } });
  for (const { list } of await group.states())
    expect(list).toStrictEqual([{ id: 'a' }, { id: 'stored' }]);
});
