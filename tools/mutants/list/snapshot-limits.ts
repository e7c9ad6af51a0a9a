/** Mutants of the limit on snapshot callers and of the accounting for replayed log bytes. */
import type { Mutant } from '../mutant.ts';

const snapshotLayerSource = 'packages/snapshot/src/protocol/snapshot-layer.ts';
const saveTriggersTest = 'packages/snapshot/test/service/save-triggers.test.ts';
const snapshotLayerTest = 'packages/snapshot/test/protocol/snapshot-layer.test.ts';

export const snapshotLimitMutants: readonly Mutant[] = [
  {
    name: 'does not limit the callers waiting for a snapshot',
    rule: 'S5',
    file: 'packages/snapshot/src/service/snapshot-saver.ts',
    killers: [saveTriggersTest],
    find: 'if (this.#callerCount >= saveCallersMax) return Promise.reject(overloadedError());',
    replace: '',
  },
  {
    name: 'keeps counting snapshot callers after they are answered',
    rule: 'S5',
    file: 'packages/snapshot/src/service/snapshot-saver.ts',
    killers: [saveTriggersTest],
    find: 'this.#callerCount -= 1;',
    replace: '',
  },
  {
    name: 'does not report the bytes replayed at startup',
    rule: 'S5',
    file: 'packages/snapshot/src/service/snapshot-service.ts',
    killers: [saveTriggersTest],
    find: 'this.#countReplayed(slot, value.bytes.length);',
    replace: '',
  },
  {
    name: 'reports live slots as replayed',
    rule: 'S5',
    file: 'packages/snapshot/src/service/snapshot-service.ts',
    killers: [saveTriggersTest],
    find: 'this.#unreportedReplayBytes = undefined;',
    replace: '',
  },
  {
    name: 'does not count replayed slots towards the log size',
    rule: 'S5',
    file: snapshotLayerSource,
    killers: [snapshotLayerTest],
    find: 'if (slot > this.#logSizes.lastSampledSlot) this.#logSizes.add(slot, bytes);',
    replace: '',
  },
];
