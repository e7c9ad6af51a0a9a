/**
 * The checksum of each kind of write in a transaction. Logs hold such checksums and members compare
 * them, so an RSL version that computes another one reports a divergence.
 */
import { ReadSets } from '@rsl/machine/src/state/read-sets.ts';
import { Tracker } from '@rsl/machine/src/state/tracker.ts';
import { mapValues, type Samples, samplesOf } from './sample.ts';

const createState = () => ({
  object: { a: 1 } as Record<string, unknown>,
  array: [3, 1, 2],
  map: new Map([['a', { n: 1 }]]),
  set: new Set(['a']),
  date: new Date(5),
  bytes: Uint8Array.of(1),
});
type State = ReturnType<typeof createState>;

const writes: Record<string, (state: State) => unknown> = {
  'set a property': ({ object }) => (object['a'] = 'text'),
  'add an object': ({ object }) => (object['b'] = { list: [1] }),
  'share an object': ({ map, object }) => (object['b'] = map),
  'delete a property': ({ object }) => delete object['a'],
  'set an item': ({ array }) => (array[1] = 0.5),
  'delete an item': ({ array }) => Reflect.deleteProperty(array, 1),
  'set the length': ({ array }) => (array.length = 1),
  push: ({ array }) => array.push(4, 5),
  pop: ({ array }) => array.pop(),
  shift: ({ array }) => array.shift(),
  unshift: ({ array }) => array.unshift(4),
  splice: ({ array }) => array.splice(1, 1, 4, 5),
  sort: ({ array }) => array.sort((a, b) => a - b),
  reverse: ({ array }) => array.reverse(),
  fill: ({ array }) => array.fill(0),
  'set an entry': ({ map }) => map.set('b', { n: 2 }),
  'change the value of an entry': ({ map }) => Object.assign(map.get('a') as object, { n: 2 }),
  'delete an entry': ({ map }) => map.delete('a'),
  'clear a map': ({ map }) => map.clear(),
  'add to a set': ({ set }) => set.add('b'),
  'delete from a set': ({ set }) => set.delete('a'),
  'change a date': ({ date }) => date.setTime(6),
  'change a byte': ({ bytes }) => (bytes[0] = 2),
};

function checksumOf(write: (state: State) => unknown): number {
  const tracker = new Tracker(createState(), new ReadSets({ isTracked: true }));
  write(tracker.begin(Infinity) as State);
  return tracker.commit();
}

export const transactionSamples = (): Samples =>
  samplesOf('transaction checksum', mapValues(writes, checksumOf));
