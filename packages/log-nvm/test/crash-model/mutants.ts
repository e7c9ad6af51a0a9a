/** Plausible bugs in the C++ core, each of which the checker must detect. */

/** Replaces text that must occur exactly once in a file of `packages/log-nvm/native`. */
export type Edit = readonly [file: 'log.h' | 'format.h', from: string, to: string];

const fenceAndCommit = '    if (!fence()) return fail();\n    writeCommitWords(next);';
const headerWrite = '    write(headerAt(1 - active_), &next, sizeof next);\n';
const ringWrite = '      write(at, records + done, n);';

export const mutants: Readonly<Record<string, readonly Edit[]>> = {
  'no fence before the commit word': [['log.h', fenceAndCommit, '    writeCommitWords(next);']],
  'no fence after the commit word': [
    [
      'log.h',
      'writeCommitWords(next);\n    if (!fence()) return fail();',
      'writeCommitWords(next);',
    ],
  ],
  'records are not flushed': [['log.h', ringWrite, '      device_.store(at, records + done, n);']],
  'only the first line of a batch is flushed': [
    ['log.h', ringWrite, '      device_.store(at, records + done, n); device_.flush(at, 64);'],
  ],
  'the part after a wraparound is not flushed': [
    [
      'log.h',
      ringWrite,
      '      device_.store(at, records + done, n); if (!done) device_.flush(at, n);',
    ],
  ],
  'the header is not flushed': [
    ['log.h', headerWrite, '    device_.store(headerAt(1 - active_), &next, sizeof next);\n'],
  ],
  'the commit word is not flushed': [
    ['log.h', 'write(at, &word, sizeof word)', 'device_.store(at, &word, sizeof word)'],
  ],
  'the commit word is written before the header': [
    ['log.h', headerWrite, `    writeCommitWords(next);\n${headerWrite}`],
  ],
  'the header is written after the fence': [
    ['log.h', headerWrite, ''],
    [
      'log.h',
      fenceAndCommit,
      `    if (!fence()) return fail();\n${headerWrite}    writeCommitWords(next);`,
    ],
  ],
  'the header is overwritten in place': [
    ['log.h', headerWrite, '    write(headerAt(active_), &next, sizeof next);\n'],
    ['log.h', '    active_ = 1 - active_;\n', ''],
  ],
  'a commit uses the space that it frees': [
    [
      'log.h',
      'tail - current_.head > superblock_.ringBytes) return',
      'tail - change.head > superblock_.ringBytes) return',
    ],
  ],
  'a full ring is overwritten': [['log.h', ') return Status::full;', ') {}']],
  'the retained area is overwritten in place': [
    [
      'log.h',
      'next.retainedArea = 1 - current_.retainedArea',
      'next.retainedArea = current_.retainedArea',
    ],
  ],
  'open does not rewrite the commit words': [
    ['log.h', '    writeCommitWords(current_);\n    return', '    return'],
  ],
  'a single commit word is trusted': [
    [
      'log.h',
      'selects(0, 0) && selects(1, 0) ? 0 : selects(0, 1) && selects(1, 1)',
      'selects(0, 0) ? 0 : selects(0, 1)',
    ],
  ],
  'the commit word has only the sequence parity': [
    [
      'format.h',
      'return Crc64::of(&sequence, sizeof sequence, id);',
      'const std::uint64_t odd = sequence & 1; return Crc64::of(&odd, sizeof odd, id);',
    ],
  ],
  'a corrupt header falls back to the older one': [
    [
      'log.h',
      'if (!valid[0] || !valid[1] || !(selects(0, newer) || selects(1, newer))) return false;',
      'if (!valid[0] && !valid[1]) return false;',
    ],
  ],
  'values are not checked': [
    [
      'log.h',
      'record.kind == layout::padKind || Crc32::of(to, record.length) == record.checksum',
      'true',
    ],
  ],
  'record headers are not checked': [
    ['format.h', 'position == at && headerChecksum == checksumOf(*this, id)', 'position == at'],
  ],
  'a record from an earlier lap is accepted': [
    ['format.h', 'position == at && headerChecksum', 'headerChecksum'],
  ],
  'the retained area is not checked': [
    [
      'log.h',
      'return Crc64::of(to, current_.retainedLength, superblock_.id) == current_.retainedChecksum;',
      'return true;',
    ],
  ],
  'a bad page is not cleared': [['log.h', ' device_.clearPage(page);', ' {}']],
  'the neighbor of a bad page is cleared too': [
    ['log.h', 'if (!device_.load(page, contents, bytes)) ', ''],
  ],
  'a failed store to a bad page is ignored': [['log.h', 'length)) failed_ = true;', 'length)) {}']],
  'a commit word on a bad page has no spare': [['log.h', 'words[i] = words[1 - i];', '{}']],
  'both superblocks are rewritten at once': [
    [
      'log.h',
      '      if (!fence()) return fail();\n    }\n',
      '    }\n    if (!fence()) return fail();\n',
    ],
  ],
};
