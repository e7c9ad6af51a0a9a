/** Bugs that somebody might make in the core, each of which the checker must notice. */

/** What takes the place of what, in `packages/log-nvm/native`; it stands there exactly once. */
export type Edit = readonly [file: 'log.h' | 'parts.h', from: string, to: string];

const namesHeader = '    if (!medium_.fence()) return fail();\n    name(next);';
const writesHeader = '    write(headerAt(1 - active_), &next, sizeof next);\n';
const writesRing = '      write(at, records + done, n);';

export const mutants: Readonly<Record<string, readonly Edit[]>> = {
  'no fence before the word': [['log.h', namesHeader, '    name(next);']],
  'no fence behind the word': [
    ['log.h', 'name(next);\n    if (!medium_.fence()) return fail();', 'name(next);'],
  ],
  'records are not flushed': [['log.h', writesRing, '      medium_.store(at, records + done, n);']],
  'only the first line of a batch is flushed': [
    ['log.h', writesRing, '      medium_.store(at, records + done, n); medium_.flush(at, 64);'],
  ],
  'what begins the ring anew is not flushed': [
    [
      'log.h',
      writesRing,
      '      medium_.store(at, records + done, n); if (!done) medium_.flush(at, n);',
    ],
  ],
  'the header is not flushed': [
    ['log.h', writesHeader, '    medium_.store(headerAt(1 - active_), &next, sizeof next);\n'],
  ],
  'the word is not flushed': [
    ['log.h', 'write(at, &word, sizeof word)', 'medium_.store(at, &word, sizeof word)'],
  ],
  'the word before the header': [['log.h', writesHeader, `    name(next);\n${writesHeader}`]],
  'the header behind the fence': [
    ['log.h', writesHeader, ''],
    [
      'log.h',
      namesHeader,
      `    if (!medium_.fence()) return fail();\n${writesHeader}    name(next);`,
    ],
  ],
  'the header in place': [
    ['log.h', writesHeader, '    write(headerAt(active_), &next, sizeof next);\n'],
    ['log.h', '    active_ = 1 - active_;\n', ''],
  ],
  'room that this commit gives back is used by it': [
    [
      'log.h',
      'tail - now_.head > superblock_.ringBytes) return',
      'tail - change.head > superblock_.ringBytes) return',
    ],
  ],
  'what is full is written': [['log.h', ') return Outcome::full;', ') {}']],
  'what is kept is written in place': [
    ['log.h', 'next.keptArea = 1 - now_.keptArea', 'next.keptArea = now_.keptArea'],
  ],
  'opening mends no word': [['log.h', '    name(now_);\n    for', '    for']],
  'one word is believed': [
    [
      'log.h',
      'named(0, 0) && named(1, 0) ? 0 : named(0, 1) && named(1, 1)',
      'named(0, 0) ? 0 : named(0, 1)',
    ],
  ],
  'the word says only which of the two': [
    [
      'parts.h',
      'return Crc64::of(&sequence, sizeof sequence, id);',
      'const std::uint64_t odd = sequence & 1; return Crc64::of(&odd, sizeof odd, id);',
    ],
  ],
  'the older header, if the newer is damaged': [
    [
      'log.h',
      'if (!sound[0] || !sound[1] || !(named(0, newer) || named(1, newer))) return false;',
      'if (!sound[0] && !sound[1]) return false;',
    ],
  ],
  'values are not checked': [
    [
      'log.h',
      'record.kind == layout::padKind || Crc32::of(to, record.length) == record.checksum',
      'true',
    ],
  ],
  'records are not checked': [
    ['parts.h', 'position == at && headerChecksum == checksumOf(*this, id)', 'position == at'],
  ],
  'a record of another lap counts': [
    ['parts.h', 'position == at && headerChecksum', 'headerChecksum'],
  ],
  'what is kept is not checked': [
    [
      'log.h',
      'return Crc64::of(to, now_.keptLength, superblock_.id) == now_.keptChecksum;',
      'return true;',
    ],
  ],
};
