/** Builds a small log in which a lost write group could hide a vote, a decision or metadata. */
import { crc32 } from 'node:zlib';
import { emptyMembership, type LogRecord } from '@rsl/core/protocol';
import { createTempDirectory, openFileLog } from './fixture.ts';

export const ballot = (round: number) => ({ configuration: 1, round, proposer: 1 });
const member = { id: 1, store: '0000000000000001', role: 'voter', addresses: {} } as const;
const membership = { ...emptyMembership, group: 'ab'.repeat(16), number: 1, members: [member] };

export function textValue(text: string) {
  const bytes = new TextEncoder().encode(text);
  return { bytes, checksum: crc32(bytes) };
}

export const voteFor = (slot: number, round: number, text: string): LogRecord => ({
  kind: 'vote',
  slot,
  vote: { ballot: ballot(round), value: textValue(text) },
});

export const metadata = [
  { kind: 'configuration', membership },
  { kind: 'promise', ballot: ballot(7) },
  { kind: 'lease', leaseMs: 500 },
] as const satisfies readonly LogRecord[];

/** The final values of the slots from 1. */
export const finalValues = ['one', 'chosen', 'newer', 'four'];

const appends: readonly (readonly LogRecord[])[] = [
  [metadata[0], voteFor(1, 1, 'one'), { kind: 'decided-through', slot: 1 }],
  [voteFor(2, 2, 'not this'), voteFor(3, 1, 'older')],
  [{ kind: 'decided', slot: 2, value: textValue('chosen') }, voteFor(3, 2, 'newer'), ...metadata],
  [{ kind: 'decided-through', slot: 2 }, voteFor(4, 2, 'four')],
];

export async function createSmallLog(): Promise<string> {
  const directory = createTempDirectory();
  const log = await openFileLog(directory);
  for (const records of appends) await new Promise((resolve) => log.append(records, resolve));
  await log.close();
  return directory;
}
