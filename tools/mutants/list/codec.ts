/** Mutants that weaken the validation of frames, messages, segments and batches. */
import { inFile, type Mutant } from '../mutant.ts';

const messageCodecTest = 'packages/core/src/codec/message-codec.test.ts';
const frameGuardsTest = 'packages/core/test/codec/frame-guards.test.ts';
const batchTest = 'packages/core/test/properties/batch.test.ts';

const checksum = inFile(
  'packages/core/src/codec/checksum.ts',
  [frameGuardsTest, messageCodecTest],
  [
    {
      name: 'does not verify the checksum of a received value',
      rule: 'P12',
      find: 'if (crc32(bytes) !== checksum) throw',
      replace: 'if (checksum < 0) throw',
    },
    {
      name: 'accepts a value of an unknown kind',
      rule: 'P12',
      find: 'if (kind !== batchKindByte && kind !== stopKindByte && kind !== noOpKindByte) {',
      replace: 'if (kind === undefined) {',
    },
  ],
);

const messageCodec = inFile(
  'packages/core/src/codec/message-codec.ts',
  [messageCodecTest],
  [
    {
      name: 'accepts a 1b whose slots are out of order',
      rule: 'P4, P12',
      find: 'if (slot <= last) throw',
      replace: 'if (slot < 0) throw',
    },
    {
      name: 'accepts a 1b whose next slot is not after its reports',
      rule: 'P4, P12',
      find: 'nextSlot <= last || reports.length === 0',
      replace: 'reports.length === 0',
    },
    {
      name: 'accepts a partial 1b with no reports',
      rule: 'P4, P12',
      find: 'nextSlot <= last || reports.length === 0',
      replace: 'nextSlot <= last',
    },
  ],
);

const frame = inFile(
  'packages/core/src/codec/frame.ts',
  [frameGuardsTest, messageCodecTest],
  [
    {
      name: 'does not verify the checksum of a frame head',
      rule: 'P12',
      find: 'if (headChecksumOf(bytes, headBytes) !== checksum) throw',
      replace: 'if (headBytes < 0) throw',
    },
    {
      name: 'accepts a frame of another version',
      rule: 'P12',
      find: 'if (bytes[1] !== frameVersion) throw',
      replace: 'if (bytes[1] === 0) throw',
    },
    {
      name: 'accepts a frame longer than its declared length',
      rule: 'P12',
      find: 'if (header.u32() !== bytes.length) throw',
      replace: 'if (header.u32() > bytes.length) throw',
    },
    {
      name: 'does not copy a value out of its frame',
      rule: 'P12',
      find: 'copyBytes(this.#take(fields.u32()))',
      replace: 'this.#take(fields.u32())',
    },
    {
      name: 'ignores trailing bytes in a frame',
      rule: 'P12',
      find: 'if (this.#offset !== this.#bytes.length) throw',
      replace: 'if (this.#offset > this.#bytes.length) throw',
    },
  ],
);

const batch = inFile(
  'packages/core/src/codec/batch.ts',
  [batchTest],
  [
    {
      file: 'packages/core/src/codec/segment.ts',
      name: 'accepts overlapping commands in a segment',
      rule: 'P12',
      find: `if (end < previousEnd || end > commandBytes)
      throw`,
      replace: 'if (end > commandBytes) throw',
    },
    {
      file: 'packages/core/src/codec/segment.ts',
      name: 'ignores trailing bytes in a segment',
      rule: 'P12',
      find: `if (previousEnd !== commandBytes)
    throw`,
      replace: 'if (previousEnd > commandBytes) throw',
    },
    {
      name: 'accepts a batch that does not match its header',
      rule: 'P12',
      find: `if (i !== count || offset !== bytes.length)
      throw`,
      replace: 'if (offset > bytes.length) throw',
    },
  ],
);

export const codecMutants: readonly Mutant[] = [...checksum, ...messageCodec, ...frame, ...batch];
