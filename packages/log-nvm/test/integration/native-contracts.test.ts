/** Shows that the contracts of the C++ log detect bugs in the order of its writes. */
import { fileURLToPath } from 'node:url';
import { type NativeBug, testNativeContracts } from '@rsl/fixtures/native-contracts.ts';

const bugs: readonly NativeBug[] = [
  {
    contract: 'nvm-write-1',
    name: 'the metadata is not padded to whole words',
    edit: [
      'log.h',
      'roundUp(change.retainedLength, 8)',
      'roundUp(change.retainedLength, BUG ? 1 : 8)',
    ],
  },
  {
    contract: 'nvm-write-2',
    name: 'a commit follows a failed one',
    edit: ['log.h', 'if (failed_)', 'if (failed_ && !BUG)'],
  },
  {
    contract: 'nvm-write-3',
    name: 'formatting omits its first fence',
    edit: [
      'log.h',
      'if (!fence()) return fail();\n    for',
      'if (!BUG && !fence()) return fail();\n    for',
    ],
  },
  {
    contract: 'nvm-write-4',
    name: 'the commit words are not fenced',
    edit: [
      'log.h',
      'if (!fence()) return fail();\n    current_',
      'if (!BUG && !fence()) return fail();\n    current_',
    ],
  },
  {
    contract: 'nvm-write-4',
    name: 'the commit words are not flushed',
    edit: [
      'log.h',
      'write(at, &word, sizeof word)',
      'BUG && header.sequence ? void(device_.store(at, &word, 8)) : write(at, &word, 8)',
    ],
  },
  {
    contract: 'nvm-write-5',
    name: 'opening does not rewrite the commit words',
    edit: [
      'log.h',
      'writeCommitWords(current_);\n    return',
      'if (!BUG) writeCommitWords(current_);\n    return',
    ],
  },
  {
    contract: 'nvm-write-6',
    name: 'the header is written in place',
    edit: ['log.h', 'headerAt(1 - active_)', 'headerAt(BUG ? active_ : 1 - active_)'],
  },
  {
    contract: 'nvm-write-7',
    name: 'the metadata is written in place',
    edit: [
      'log.h',
      '1 - current_.retainedArea',
      'BUG ? current_.retainedArea : 1 - current_.retainedArea',
    ],
  },
  {
    contract: 'nvm-write-8',
    name: 'a full ring wraps around',
    edit: ['log.h', 'return Status::full;', 'if (!BUG) return Status::full;'],
  },
  {
    contract: 'nvm-write-8',
    name: 'a commit uses the space that it frees',
    edit: ['log.h', 'tail - current_.head >', 'tail - (BUG ? change.head : current_.head) >'],
  },
  {
    contract: 'nvm-write-9',
    name: 'no fence precedes the commit words',
    edit: [
      'log.h',
      'if (!fence()) return fail();\n    writeC',
      'if (!BUG && !fence()) return fail();\n    writeC',
    ],
  },
  {
    contract: 'nvm-write-9',
    name: 'the commit words precede the fence',
    edit: ['log.h', '// The header and everything', 'if (BUG) writeCommitWords(next); //'],
  },
  {
    contract: 'nvm-write-9',
    name: 'the header is not flushed',
    edit: [
      'log.h',
      'change.recordsBytes);\n    write(',
      'change.recordsBytes);\n' +
        'if (BUG) device_.store(headerAt(1 - active_), &next, sizeof next);\n' +
        'else write(',
    ],
  },
  {
    contract: 'nvm-write-9',
    name: 'a flush precedes its store',
    edit: [
      'log.h',
      'storeOnBadPages(at, from, length);\n    device_.flush(at, length);',
      'storeOnBadPages(at, from, length);\n' +
        'device_.flush(at, length);\n' +
        'if (BUG && length == 192) device_.store(at, from, length);',
    ],
  },
  {
    contract: 'nvm-write-9',
    name: 'the part after a wraparound is not flushed',
    edit: [
      'log.h',
      'write(at, records + done, n);',
      'if (BUG && done > 0) device_.store(at, records + done, n);\n' +
        'else write(at, records + done, n);',
    ],
  },
  {
    contract: 'nvm-write-10',
    name: 'the commit words select the previous header',
    edit: [
      'log.h',
      'writeCommitWords(next);\n    if',
      'writeCommitWords(BUG ? current_ : next);\n    if',
    ],
  },
];

testNativeContracts({
  packageFolder: fileURLToPath(new URL('../../', import.meta.url)),
  sources: ['test/write-order.cc'],
  bugs,
});
