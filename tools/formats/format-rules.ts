/**
 * Says which format each sample belongs to, and compares samples with those of every released
 * commit that has the same number of that format. After a raise, no commit has the number, so the
 * samples may change until the next release. A new protocol version may only add samples.
 */
import { checkSupport } from '@rsl/machine/src/patches/check-support.ts';
import { readArchive } from './archive.ts';
import { type Format, formatConstants, numberOf } from './programs/format-numbers.ts';
import type { Samples } from './samples/sample.ts';
import { fixtureFile, readOnlyCommit, releasedCommits } from './versions.ts';

/** The start of a sample's name decides its format. The first match counts. */
const formatsByPrefix: readonly (readonly [RegExp, Format])[] = [
  [/^file log:/, 'log format'],
  [/^NVM (layout|log):/, 'NVM log format'],
  [/^snapshot file: bare image/, 'layout'],
  [/^snapshot file:/, 'snapshot format'],
  [/^archive (file|reply):/, 'archive format'],
  [/^(marker|directory field):/, 'directory format'],
  [/^release (copy|field):/, 'release format'],
  [/^server /, 'server version'],
  [/^(client connection: hello|enumeration: client )/, 'client handshake'],
  [/^client( kind| connection| field)?:/, 'client protocol'],
  [/^(envelope type:|refusal code:|golden file:|peer: TLS)/, 'peer handshake'],
  [/^RDMA:/, 'RDMA handshake'],
  // Messages between members.
  [/^(golden frame|snapshot|change|enumeration|peer):/, 'protocol version'],
  // The contents of slots.
  [/^(slot value|control|settings|membership|command|multicall outcome):/, 'protocol version'],
  // Values, and pending work.
  [/^(value tag|result kind|call and result|transaction checksum):/, 'protocol version'],
  [/^(work [a-z ]+|effect|history of a state on disk):/, 'protocol version'],
];

export function formatOf(name: string): Format {
  const format = formatsByPrefix.find(([prefix]) => prefix.test(name))?.[1];
  if (format === undefined) throw new Error(`"${name}" has no format; see format-rules.ts`);
  return format;
}

/**
 * These may be new under an old number. Members drop a message of an unknown kind, a refusal ends
 * a connection whatever its code, and a release lists the names that it `needs` of the library.
 */
const isAddition = (name: string): boolean =>
  /^(golden frame|golden file|snapshot|change|refusal code):/.test(name) ||
  Object.keys(checkSupport).some((need) => name === `release copy: ${need}`);

/** Only a release of 0fd7b2993 has these fields, which are written as that commit wrote them. */
const isOfReadOnlyCommit = (name: string): boolean =>
  /^work field: header\.blocks\.period(\.timeMs|\.untilMs)?$/.test(name);

/** Splits frames between members, in hex. Each has its length at offset 28. */
function splitFrames(hex: string): Buffer[] {
  const frames: Buffer[] = [];
  for (let rest = Buffer.from(hex, 'hex'); rest.length > 0;) {
    const length = rest.length < 32 ? rest.length : Math.max(32, rest.readUInt32LE(28));
    frames.push(rest.subarray(0, length));
    rest = rest.subarray(length);
  }
  return frames;
}

/** The start of a `status-request` or a `status-reply`, whose readers ignore appended fields. */
const statusHeader = /^520102(15|16)/;

function onlyAppendsToStatus(stored: string, current: string): boolean {
  const withoutChecksumAndLengths = (frame: Buffer): string =>
    [frame.subarray(0, 4), frame.subarray(8, 24), frame.subarray(32)]
      .map((bytes) => bytes.toString('hex'))
      .join('');
  const [before = [], after = []] = [stored, current].map((hex) =>
    splitFrames(hex).map(withoutChecksumAndLengths),
  );
  return (
    statusHeader.test(stored) &&
    before.length === after.length &&
    before.every((frame, i) => statusHeader.test(frame) && after[i]?.startsWith(frame))
  );
}

const shorten = (text: string): string => (text.length > 200 ? `${text.slice(0, 200)}…` : text);

/** Returns undefined if earlier code can read the current sample. */
export function describeChange(name: string, stored?: string, current?: string) {
  if (stored === current || isOfReadOnlyCommit(name)) return undefined;
  if (stored === undefined) return isAddition(name) ? undefined : 'is new';
  if (current === undefined) return 'is gone';
  if (onlyAppendsToStatus(stored, current)) return undefined;
  return `was ${shorten(stored)}, and is ${shorten(current)}`;
}

/** The released commits whose formats are described by their numbers. */
export const numberedCommits = releasedCommits.filter((commit) => commit !== readOnlyCommit);

export const releasedNumbers = (commit: string): Partial<Record<Format, number>> =>
  readArchive<number>(fixtureFile(commit, 'numbers'));

const hasSameNumber = (commit: string, format: Format): boolean =>
  releasedNumbers(commit)[format] === numberOf(format);

/**
 * True if this code writes each of `formats` under the number that `commit` has. It writes every
 * earlier protocol version too, for as long as a group runs that version.
 */
export const hasSameNumbers = (commit: string, formats: readonly Format[]): boolean =>
  formats.every((format) => format === 'protocol version' || hasSameNumber(commit, format));

export function adviceFor(format: Format): string {
  const [constant, file] = formatConstants[format];
  return `undo that, or raise ${constant} in ${file} (${format} ${numberOf(format)})`;
}

/** Lists the differences that need a new number. `storedIn` returns the samples of a commit. */
export function findUnnumberedChanges(
  current: Samples,
  storedIn: (commit: string) => Samples,
): string[] {
  return numberedCommits.flatMap((commit) => {
    const stored = storedIn(commit);
    return Object.keys({ ...stored, ...current }).flatMap((name) => {
      const [format, change] = [formatOf(name), describeChange(name, stored[name], current[name])];
      if (change === undefined || !hasSameNumbers(commit, [format])) return [];
      if (stored[name] === undefined && !hasSameNumber(commit, format)) return [];
      return `Compared with ${commit}, "${name}" ${change}; ${adviceFor(format)}.`;
    });
  });
}
