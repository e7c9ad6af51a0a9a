/**
 * A node with a typed machine. It takes the arguments of `rsl-server start`, and creates its group
 * on SIGUSR2. The machine keeps its state far below the heap's limit, so a full heap is a finding.
 */
import { readFileSync } from 'node:fs';
import { ApplicationError, defineMachine, effect, startNode, timer } from '@rsl/node';

const stateBytesMax = 16 * 2 ** 20;

function bytesOf(value) {
  if (typeof value === 'string' || ArrayBuffer.isView(value)) return 32 + value.length;
  if (typeof value !== 'object' || value === null) return 16;
  const items = Symbol.iterator in value ? [...value] : Object.values(value);
  return items.reduce((sum, item) => sum + bytesOf(item), 300);
}

function charge(state, keys, value) {
  state.bytes += bytesOf(keys) + keys.length * (64 + bytesOf(value));
  if (state.bytes > stateBytesMax) throw new ApplicationError('FULL', 'the state is full');
}

const emptyState = () => ({ map: new Map(), object: {}, bytes: 0, beats: 0 });
const get = ({ map }, { keys }) => keys.map((key) => map.get(key));
const echo = (_, { value }) => value;
/** A large result for a small request, whatever the state holds. */
const list = () => Array(100_000).fill(1_000);
function fail(_, { value }) {
  throw new Error(typeof value === 'string' ? value : 'failed');
}

const machine = defineMachine({
  state: emptyState,
  timers: { echo: timer() },
  effects: { notify: effect() },
  roles: { clear: 'admin' },
  freesMemory: ['clear'],
  commands: {
    put(state, { keys, value }) {
      charge(state, keys, value);
      for (const key of keys) state.map.set(key, value);
    },
    assign(state, { keys, value }) {
      charge(state, keys, value);
      for (const key of keys) state.object[key] = value;
    },
    remove: ({ map }, { keys }) => keys.map((key) => map.delete(key)),
    take: get,
    list,
    echo,
    fail,
    schedule: (_, args, { timers }) => timers.after(2_000).echo(args),
    notify: (_, args, { effects }) => effects.notify(args),
    clear: (state) => void Object.assign(state, emptyState()),
    beat: (state) => {
      state.beats += 1;
    },
  },
  queries: {
    get: (state, args) => get(state, args),
    all: ({ map }) => map,
    list,
    beats: (state, { value }) => [state.beats, value],
    echo,
    fail,
  },
});

const option = (name) => process.argv[process.argv.indexOf(name) + 1];
const members = option('--members').split(',');
const node = await startNode({
  machine,
  id: Number(option('--id')),
  members: Object.fromEntries(members.map((member) => member.split(/[=/]/, 2))),
  dataDir: option('--data'),
  users: readFileSync(option('--users-file')),
  effects: { async notify() {} },
});
process.on('SIGUSR2', () => void node.createGroup({ timeoutMs: 60_000 }));
console.log('listening');
