/**
 * Looks up sockets in the tables in which Linux lists every TCP socket with its account. Reading a
 * table takes milliseconds, and longer with many sockets. It therefore runs in the thread pool, and
 * one pass answers all the lookups that were waiting when it began.
 */
import fs from 'node:fs';
import { isIPv4 } from 'node:net';
import { endianness } from 'node:os';
import { promisify } from 'node:util';

export interface SocketRow {
  readonly uid: number;
  /** False if no process has the socket open. The kernel may then list it under root. */
  readonly isOpen: boolean;
}

export interface TableReading {
  /** The rows that were asked for and found, by `rowKeysOf`. */
  readonly rows: ReadonlyMap<string, SocketRow>;
  /** False if the system lists no sockets at all, or hides them from this process. */
  readonly isAvailable: boolean;
}

/** An IP address and a port. */
export type SocketAddress = readonly [ip: string, port: number];

/**
 * Returns the keys under which the tables may list the socket that is connected from `local` to
 * `remote`, or that listens on `local`. An IPv4 connection may belong to an IPv6 socket.
 */
export function rowKeysOf(local: SocketAddress, remote?: SocketAddress): string[] {
  const remotes = remote && formsOf(remote);
  return formsOf(local).map((form, i) => `${form} ${remotes?.[i] ?? form.replaceAll(/\w/g, '0')}`);
}

function formsOf([given, port]: SocketAddress): string[] {
  const ip = given.replace(/^::ffff:(?=.*\.)|%.*$/gi, '');
  const forms = isIPv4(ip)
    ? [ipv6Bytes(`::ffff:${ip}`).subarray(12), ipv6Bytes(`::ffff:${ip}`)]
    : [ipv6Bytes(ip)];
  return forms.map((bytes) => {
    // The kernel prints an address as 32-bit numbers, in the byte order of the processor.
    const words = endianness() === 'LE' ? bytes.swap32() : bytes;
    return `${words.toString('hex')}:${port.toString(16).padStart(4, '0')}`.toUpperCase();
  });
}

function ipv6Bytes(ip: string): Buffer {
  // A URL writes every part of the address in hexadecimal.
  const [head = '', tail = ''] = new URL(`http://[${ip}]`).hostname
    .slice(1, -1)
    .split('::')
    .map((half) =>
      half
        .split(':')
        .map((group) => group.padStart(4, '0'))
        .join(''),
    );
  return Buffer.from(head + tail.padStart(32 - head.length, '0'), 'hex');
}

interface Lookup {
  readonly keys: readonly string[];
  readonly isEnough: (rows: TableReading['rows']) => boolean;
  readonly resolve: (reading: TableReading) => void;
  readonly reject: (error: unknown) => void;
}

/** The lookups for the next pass over the tables. */
const waiting: Lookup[] = [];
let lastPass = Promise.resolve();

/**
 * Looks up `keys`, of which the first is the most likely, in a pass that begins after this call.
 * Resolves as soon as the rows found so far satisfy `isEnough`, so that the other lookups of the
 * pass cause no delay, or else at the end of the tables. Rejects if resources are short.
 */
export function lookUpSockets(
  keys: Lookup['keys'],
  isEnough: Lookup['isEnough'],
): Promise<TableReading> {
  const { promise, resolve, reject } = Promise.withResolvers<TableReading>();
  if (waiting.length === 0) lastPass = lastPass.then(() => readTables(waiting.splice(0)));
  waiting.push({ keys, isEnough, resolve, reject });
  return promise;
}

/** Captures the two addresses, the user ID and the inode. Skips the state SYN_SENT (02). */
const rowPattern = /^ *\d+: (\S+ \S+) (?!02)\w\w \S+ \S+ \S+ +(\d+) +-?\d+ (\d+)/gm;

const isIPv6Key = (key: string): boolean => key.indexOf(':') === 32;

async function readTables(lookups: readonly Lookup[]): Promise<void> {
  const unanswered = new Set(lookups);
  const keys = new Set(lookups.flatMap((lookup) => lookup.keys));
  const rows = new Map<string, SocketRow>();
  let isAvailable = false;
  const files = ['/proc/net/tcp', '/proc/net/tcp6'];
  if (lookups.every(({ keys: [first = ''] }) => isIPv6Key(first))) files.reverse();
  try {
    for (const file of files) {
      for await (const lines of readLines(file)) {
        for (const [, key = '', uid, inode] of lines.matchAll(rowPattern)) {
          isAvailable = true;
          if (keys.has(key) && rows.get(key)?.isOpen !== true)
            rows.set(key, { uid: Number(uid), isOpen: inode !== '0' });
        }
        for (const lookup of unanswered) {
          if (!lookup.isEnough(rows)) continue;
          unanswered.delete(lookup);
          lookup.resolve({ rows, isAvailable });
        }
        if (unanswered.size === 0) return;
      }
    }
    for (const { resolve } of unanswered) resolve({ rows, isAvailable });
  } catch (error) {
    for (const { reject } of unanswered) reject(error);
  }
}

const shortageCodes = new Set(['EMFILE', 'ENFILE', 'ENOMEM']);
/**
 * One read of a table returns at most a page, or 27 rows. A vector of smaller pieces is filled
 * completely, so a large table takes few turns of the event loop.
 */
const pieceBytes = 2_048;
const piecesPerRead = 128;

/** Yields the file in whole lines. A missing or forbidden file has no lines. */
async function* readLines(file: string): AsyncGenerator<string> {
  const buffer = Buffer.allocUnsafe(pieceBytes * piecesPerRead);
  const pieces = Array.from({ length: piecesPerRead }, (_, i) =>
    buffer.subarray(i * pieceBytes, (i + 1) * pieceBytes),
  );
  let fd: number | undefined;
  try {
    fd = await promisify(fs.open)(file, 'r');
    for (let rest = ''; ;) {
      const length = await readPieces(fd, pieces);
      if (length === 0) return;
      const text = rest + buffer.toString('latin1', 0, length);
      const end = text.lastIndexOf('\n') + 1;
      yield text.slice(0, end);
      rest = text.slice(end);
    }
  } catch (error) {
    if (shortageCodes.has((error as NodeJS.ErrnoException).code ?? '')) throw error;
  } finally {
    if (fd !== undefined) fs.closeSync(fd);
  }
}

const readPieces = (fd: number, pieces: readonly Buffer[]): Promise<number> =>
  new Promise((resolve, reject) => {
    fs.readv(fd, pieces, (error, length) => (error ? reject(error) : resolve(length)));
  });
