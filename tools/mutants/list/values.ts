/** Mutants that make values, or the snapshots of a defined machine, inexact. */
import { inFile, type Mutant } from '../mutant.ts';

const snapshotMapTest = 'packages/core/src/values/snapshot-map.test.ts';
const roundTripTest = 'packages/core/test/values/round-trip.test.ts';
const formatTest = 'packages/core/test/values/format.test.ts';
const gradualSaveTest = 'packages/core/test/values/gradual-save.test.ts';
const generatorSaveTest = 'packages/snapshot/test/generator-save.test.ts';

export const valueMutants: readonly Mutant[] = [
  ...inFile(
    'packages/core/src/values/key-order.ts',
    [snapshotMapTest],
    [
      {
        name: 'iterates the entries of a shard in insertion order',
        rule: 'P7',
        find: 'packed.sort();',
        replace: '',
      },
      {
        name: 'iterates keys with equal hashes in insertion order',
        rule: 'P7',
        find: 'if (to - from > 1) {',
        replace: 'if (to - from > keys.length) {',
      },
    ],
  ),
  ...inFile(
    'packages/core/src/values/snapshot-map.ts',
    [snapshotMapTest],
    [
      {
        name: 'visits a key that was added during an iteration in its hash position',
        rule: 'P7',
        find: 'if (added.has(key) || !this.has(key)) continue;',
        replace: 'if (!this.has(key)) continue;',
      },
      {
        name: 'visits keys again after their shard has merged',
        rule: 'P7',
        find: 'keys.filter((key) => hashOf(key) >= start);',
        replace: 'keys.slice();',
      },
      {
        name: 'lets a save iterate a map that is changing',
        rule: 'P9',
        killers: [generatorSaveTest],
        find: 'checkUnchangedSinceSaveBegan(this.#lastChangeStamp);\n      for (',
        replace: 'for (',
      },
      {
        name: 'hands out a value before an open save has copied it',
        rule: 'P9',
        killers: [gradualSaveTest],
        find: 'if (this.#views.length > 0) this.#onRead(value);',
        replace: '',
      },
    ],
  ),
  ...inFile(
    'packages/core/src/values/map-view.ts',
    [gradualSaveTest],
    [
      {
        name: 'hands out a value of a view before an open save has copied it',
        rule: 'P9',
        find: 'this.#hooks.beforeYield(items[i + 1]);',
        replace: '',
      },
      {
        name: 'keeps the latest old value of a key instead of the first',
        rule: 'P9',
        killers: [snapshotMapTest],
        find: 'if (oldValues.has(key)) return;',
        replace: '',
      },
    ],
  ),
  ...inFile(
    'packages/core/src/values/state-codec.ts',
    [gradualSaveTest],
    [
      {
        name: 'pauses a save without copying the unwritten objects',
        rule: 'P9',
        find: 'writer.visitUnwritten((item) => source.onRead(item));',
        replace: '',
      },
      {
        name: 'keeps the numbers of names from an earlier part',
        rule: 'P9',
        find: 'writer.names.clear();',
        replace: '',
      },
    ],
  ),
  ...inFile(
    'packages/core/src/values/point-in-time-source.ts',
    [gradualSaveTest],
    [
      {
        name: 'copies a value without the objects that it leads to',
        rule: 'P9',
        find: 'if (next.tag === tags.binary ||',
        replace: 'if (next.tag >= tags.binary ||',
      },
      {
        name: 'leaves the maps of an abandoned save frozen',
        rule: 'P9',
        find: 'for (const contents of this.#captured) contents?.view?.close();',
        replace: '',
      },
    ],
  ),
  ...inFile(
    'packages/core/src/values/object-marks.ts',
    [gradualSaveTest],
    [
      {
        name: 'reads the marks that an earlier save left in objects',
        rule: 'P9',
        find: 'this.#field.base += this.#highestMark + 1;',
        replace: '',
      },
    ],
  ),
  ...inFile(
    'packages/core/src/values/tokens.ts',
    [roundTripTest],
    [
      {
        name: 'encodes a string with a byte order mark as UTF-8',
        rule: 'P9',
        find: 'text.charCodeAt(0) !== byteOrderMark',
        replace: 'text.charCodeAt(0) !== -byteOrderMark',
      },
      {
        name: 'passes unchecked bytes to msgpackr',
        rule: 'P7',
        killers: [formatTest],
        find: '  checkScalarArray(bytes, start, end);',
        replace: '  if (end < 0) checkScalarArray(bytes, start, end);',
      },
    ],
  ),
  ...inFile(
    'packages/core/src/values/contents.ts',
    [roundTripTest],
    [
      {
        name: 'encodes an imitation of a built-in class',
        rule: 'P9',
        find: 'if (!isGenuine(object, contents))',
        replace: 'if (!isGenuine(object, contents) && tag < 0)',
      },
      {
        name: 'drops the extra properties of a built-in object',
        rule: 'P9',
        find: 'if (Reflect.ownKeys(object).length > 0)',
        replace: 'if (Reflect.ownKeys(object).length < 0)',
      },
    ],
  ),
  ...inFile(
    'packages/core/src/values/overlap-detector.ts',
    [roundTripTest],
    [
      {
        name: 'gives overlapping binary values separate copies',
        rule: 'P9',
        find: 'if (flags.includes(1)) return false;',
        replace: '',
      },
    ],
  ),
  ...inFile(
    'packages/core/src/values/class-table.ts',
    [roundTripTest],
    [
      {
        name: 'lists a class with private members',
        rule: 'P9',
        find: 'if (hasPrivateMembers(sourceOf(prototype)))',
        replace: "if (hasPrivateMembers(''))",
      },
    ],
  ),
  ...inFile(
    'packages/core/src/values/value-reader.ts',
    [roundTripTest],
    [
      {
        name: 'decodes binary data as a view of its input',
        rule: 'P7',
        find: 'create(new Uint8Array(this.#nextBytes()).buffer)',
        replace: 'create(this.#nextBytes().buffer as ArrayBuffer)',
      },
      {
        name: 'assigns a property named __proto__',
        rule: 'P9',
        find: "key === '__proto__'",
        replace: "key === '__proto'",
      },
      {
        name: 'restores a frozen object as an ordinary one',
        rule: 'P9',
        find: 'applyIntegrity(target, integrity);',
        replace: 'applyIntegrity(target, 0 * integrity);',
      },
    ],
  ),
  ...inFile(
    'packages/core/src/values/flat-object.ts',
    ['packages/core/test/values/flat-object.test.ts'],
    [
      {
        name: 'drops the symbol keys of a flat object',
        rule: 'P7',
        find: 'Object.getOwnPropertySymbols(object).length === 0 ? tokens',
        replace: 'Object.getOwnPropertySymbols(object).length >= 0 ? tokens',
      },
      {
        name: 'accepts an untagged NaN in a flat object',
        rule: 'P7',
        find: ' || Number.isNaN(value)',
        replace: '',
      },
    ],
  ),
  ...inFile(
    'packages/core/src/machine/handler-table.ts',
    ['packages/core/test/machine/context.test.ts'],
    [
      {
        name: 'withholds the context from a handler with rest parameters',
        rule: 'P7',
        find: 'list === undefined ? Infinity :',
        replace: 'list === undefined ? run.length :',
      },
    ],
  ),
];
