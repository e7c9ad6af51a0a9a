/**
 * What differs between operating systems: flushing, locking, renaming, free space and signals. This
 * private package is bundled into the packages that use it.
 *
 * Each function calls `os.platform()` itself, because the simulator replaces that function for each
 * simulated host.
 */
import { randomUUID } from 'node:crypto';
import fs from 'node:fs';
import os from 'node:os';
import path from 'node:path';
import timers from 'node:timers/promises';
import { promisify } from 'node:util';

const isWindows = (): boolean => os.platform() === 'win32';
const codeOf = (error: unknown): string => (error as NodeJS.ErrnoException).code ?? '';

// Flushing

// A simulated Linux host needs this flag even where Node does not define it. Any unused bit then
// stands in for the flag, because the simulated disk is all that sees it.
const linuxFlags: { O_DSYNC?: number } = fs.constants;

/** `O_DSYNC`. Use it only if it is the `flushMethod`. */
export const dsyncFlag: number = linuxFlags.O_DSYNC ?? 0x400_0000;

/**
 * Returns the call that makes a write durable. Only on Linux is `O_DSYNC` known to flush the
 * drive's cache. Node implements `fdatasync` as `F_FULLFSYNC` on macOS, and as `FlushFileBuffers`
 * on Windows. If `F_FULLFSYNC` fails, as on some network shares, Node silently uses a weaker call.
 */
export function flushMethod(): 'O_DSYNC' | 'F_FULLFSYNC' | 'FlushFileBuffers' | 'fdatasync' {
  if (os.platform() === 'linux') return 'O_DSYNC';
  if (os.platform() === 'darwin') return 'F_FULLFSYNC';
  return isWindows() ? 'FlushFileBuffers' : 'fdatasync';
}

/** False for Bun on macOS, whose `fsync` and `fdatasync` leave the data in the drive's cache. */
export const canFlush = (): boolean => !(os.platform() === 'darwin' && 'bun' in process.versions);

/** Makes an existing file durable. Windows flushes only a descriptor that is open for writing. */
export const syncFile = async (file: string): Promise<void> =>
  syncAndClose(await retryIfOpen(() => openForSync(file)));

const openForSync = (file: string) => fs.promises.open(file, isWindows() ? 'r+' : 'r');

async function syncAndClose(handle: fs.promises.FileHandle): Promise<void> {
  try {
    await handle.sync();
  } finally {
    await handle.close();
  }
}

/** Writes durably. If the `flushMethod` is `O_DSYNC`, the caller must open `fd` with that flag. */
export async function writeDurably(fd: number, bytes: Uint8Array): Promise<void> {
  await promisify(fs.writeFile)(fd, bytes);
  if (flushMethod() !== 'O_DSYNC') await promisify(fs.fdatasync)(fd);
}

/** Makes the creations, renames and deletions in `directory` durable. */
export const syncDirectory = (directory: string): Promise<void> =>
  openForSync(directory).then(syncAndClose).catch(ignoreUnflushableDirectory);

/** Like `syncDirectory`, but blocks. */
export function syncDirectorySync(directory: string): void {
  const opened = new OpenDirectory(directory);
  try {
    opened.sync();
  } finally {
    opened.close();
  }
}

/** A directory that can be synced even when the process has no file descriptor left. */
export class OpenDirectory {
  /** Is undefined if the file system cannot sync a directory. */
  readonly #fd: number | undefined;

  constructor(directory: string) {
    try {
      this.#fd = fs.openSync(directory, isWindows() ? 'r+' : 'r');
    } catch (error) {
      ignoreUnflushableDirectory(error);
    }
  }

  sync(): void {
    try {
      if (this.#fd !== undefined) fs.fsyncSync(this.#fd);
    } catch (error) {
      ignoreUnflushableDirectory(error);
    }
  }

  close(): void {
    if (this.#fd !== undefined) fs.closeSync(this.#fd);
  }
}

/** NTFS flushes a directory. On Windows, a file system that has no such call reports EISDIR. */
function ignoreUnflushableDirectory(error: unknown): void {
  if (!(isWindows() && codeOf(error) === 'EISDIR')) throw error;
}

// Locking

/** The flags with which `open` also takes a lock, or fails at once. Node does not export them. */
const lockFlags: Partial<Record<NodeJS.Platform, number>> = {
  darwin: 0x20 | fs.constants.O_NONBLOCK, // O_EXLOCK
  win32: 0x1000_0000, // UV_FS_O_EXLOCK, which shares the file with no other handle
};

/**
 * Opens or creates `file`, and returns a descriptor that locks it until the descriptor is closed or
 * the process ends. Returns 'held' if another descriptor has the lock, and undefined if there is no
 * such lock here, as on Linux.
 */
export async function lockFile(file: string): Promise<number | 'held' | undefined> {
  let fd = openWithLock(file);
  // On Windows, any other handle prevents the lock, so wait for a scanner to close the file.
  for (const delayMs of isWindows() ? retryDelaysMs.slice(0, 7) : []) {
    if (fd !== 'held') break;
    await timers.setTimeout(delayMs);
    fd = openWithLock(file);
  }
  if (typeof fd !== 'number') return fd;
  let second: ReturnType<typeof openWithLock>;
  try {
    // A runtime or a file system may ignore the flag, so check that the lock excludes others.
    second = openWithLock(file);
    return second === 'held' ? fd : undefined;
  } finally {
    if (typeof second === 'number') fs.closeSync(second);
    if (second !== 'held') fs.closeSync(fd);
  }
}

function openWithLock(file: string): number | 'held' | undefined {
  const flags = lockFlags[os.platform()];
  if (flags === undefined) return undefined;
  try {
    return fs.openSync(file, flags | fs.constants.O_CREAT, 0o600);
  } catch (error) {
    if (codeOf(error) === 'EAGAIN' || codeOf(error) === 'EBUSY') return 'held';
    if (codeOf(error) === 'ENOTSUP') return undefined;
    throw error;
  }
}

/** True if Windows refuses to open `file`, because a process has locked it. */
export function isLockedOnWindows(file: string): boolean {
  try {
    if (isWindows()) fs.closeSync(fs.openSync(file, 'r'));
    return false;
  } catch (error) {
    return codeOf(error) === 'EBUSY';
  }
}

/** False on Windows, where Node cannot listen on a socket in a directory. */
export const hasUnixSockets = (): boolean => !isWindows();

/** A socket address holds 108 bytes on Linux and 104 on macOS, including the final NUL. */
const socketAddressBytesMax = 103;

/** Calls `use` with a path to the socket `name` that fits in an address, until `use` settles. */
export async function withSocketAddress<T>(
  directory: string,
  name: string,
  use: (address: string) => Promise<T>,
): Promise<T> {
  const fits = (parent: string): boolean =>
    Buffer.byteLength(path.join(parent, name)) <= socketAddressBytesMax;
  if (fits(directory)) return use(path.join(directory, name));
  // Prefer /proc to a symbolic link, because a container may have no writable temporary directory.
  if (hasProc()) {
    const fd = fs.openSync(directory, 'r');
    return use(`/proc/self/fd/${fd}/${name}`).finally(() => fs.closeSync(fd));
  }
  const temp = fits(path.join(os.tmpdir(), 'rsl-XXXXXX', 'd')) ? os.tmpdir() : '/tmp';
  const link = path.join(fs.mkdtempSync(path.join(temp, 'rsl-')), 'd');
  try {
    fs.symlinkSync(path.resolve(directory), link);
    return await use(path.join(link, name)).finally(() => fs.unlinkSync(link));
  } finally {
    fs.rmdirSync(path.dirname(link));
  }
}

function hasProc(): boolean {
  if (os.platform() !== 'linux') return false;
  try {
    return fs.existsSync('/proc/self/fd');
  } catch {
    return true; // Node's permission model forbids the check, but not a socket address there.
  }
}

// Renaming and deleting

/**
 * False on Windows, where a deleted file may keep its name until its last descriptor is closed. A
 * crash before that brings the file back.
 */
export const canDeleteOpenFiles = (): boolean => !isWindows();

/** The pauses between the attempts of `retryIfOpen`, which add up to two seconds. */
const retryDelaysMs = [1, 4, 15, 30, 50, 100, 200, 300, 300, 500, 500];

const mayBeOpenElsewhere = (error: unknown): boolean =>
  isWindows() && ['EACCES', 'EBUSY', 'EPERM'].includes(codeOf(error));

/**
 * Renames, deletes or opens a file. Windows may refuse that while another program has the file
 * open, as a virus scanner briefly does. A refused call is therefore repeated for two seconds.
 */
export async function retryIfOpen<T>(call: () => Promise<T>): Promise<T> {
  for (const delayMs of retryDelaysMs) {
    try {
      return await call();
    } catch (error) {
      if (!mayBeOpenElsewhere(error)) throw error;
    }
    await timers.setTimeout(delayMs);
  }
  return call();
}

/** Like `retryIfOpen`, but blocks. */
export function retryIfOpenSync<T>(call: () => T): T {
  for (const delayMs of retryDelaysMs) {
    try {
      return call();
    } catch (error) {
      if (!mayBeOpenElsewhere(error)) throw error;
    }
    Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, delayMs);
  }
  return call();
}

/**
 * Deletes a file, if it exists. Do not use `rmSync`: on Windows, some versions of Node 24 silently
 * skip a path that is not ASCII. It also calls `stat`, which on a socket triggers a bug in Node
 * that stops the next `import` from resolving symbolic links.
 */
export function removeFileSync(file: string): void {
  try {
    retryIfOpenSync(() => fs.unlinkSync(file));
  } catch (error) {
    if (codeOf(error) !== 'ENOENT') throw error;
  }
}

/**
 * This user may be unable to open a directory, Windows may report it as in use by another program,
 * or its file system may have nothing to sync.
 */
const unsyncableCodes = new Set([
  'EACCES',
  'EBUSY',
  'EINVAL',
  'ENOTSUP',
  'EPERM',
  'EROFS',
  'ERR_ACCESS_DENIED',
]);

/** Rethrows the error of a directory's sync, unless it can never be synced. */
export function ignoreUnsyncable(error: unknown): void {
  if (!unsyncableCodes.has(codeOf(error))) throw error;
}

export interface ReplaceOptions {
  /** The permissions of the new file. The default is 0o600. */
  readonly mode?: number;
  /**
   * True for a file that an operator manages, and that other processes may replace concurrently. If
   * it is a symbolic link, its target is replaced. When run as root, the file keeps its owner.
   */
  readonly isShared?: boolean;
}

/** Creates or replaces a small file atomically and durably, by renaming a temporary file. */
export function replaceFile(file: string, text: string, options: ReplaceOptions = {}): void {
  const { isShared = false, mode = 0o600 } = options;
  const previous = isShared ? fs.statSync(file, { throwIfNoEntry: false }) : undefined;
  const target = previous === undefined ? file : fs.realpathSync(file);
  // A sole writer reuses one name, so that it overwrites what a crash has left behind.
  const temporary = isShared ? `${target}.${randomUUID()}.new` : `${target}.new`;
  try {
    fs.writeFileSync(temporary, text, { flag: isShared ? 'wx' : 'w', flush: true, mode });
    if (previous !== undefined && process.getuid?.() === 0)
      fs.chownSync(temporary, previous.uid, previous.gid);
    retryIfOpenSync(() => fs.renameSync(temporary, target));
  } catch (error) {
    if (fs.existsSync(temporary)) removeFileSync(temporary);
    throw error;
  }
  try {
    syncDirectorySync(path.dirname(target));
  } catch (error) {
    if (!isShared) throw error;
    ignoreUnsyncable(error); // An operator's file may be on any file system.
  }
}

// File systems

/**
 * False on Windows, which gives a file the birth time of another file if it takes that file's name
 * within seconds. Inode numbers there are not reused, so they tell two files apart by themselves.
 */
export const hasStableBirthTimes = (): boolean => !isWindows();

/** Returns the free space. A file system that does not report its size counts as unlimited. */
export function freeBytesOf(stats: Omit<fs.StatsFs, 'frsize'> & { frsize?: number }): number {
  // Blocks are counted in units of `frsize`, which not every runtime reports.
  const { bavail, blocks, bsize, frsize } = stats;
  return blocks === 0 ? Number.MAX_SAFE_INTEGER : bavail * (frsize || bsize);
}

/** Kinds of file system, by the number with which Linux identifies each in `statfs`. */
const linuxFileSystems: ReadonlyMap<number, 'memory' | 'network'> = new Map([
  [0x01021994, 'memory'], // tmpfs
  [0x858458f6, 'memory'], // ramfs
  [0x00006969, 'network'], // NFS
  [0xff534d42, 'network'], // CIFS
  [0xfe534d42, 'network'], // SMB 2
  [0x00c36400, 'network'], // CephFS
]);

/** Returns where `file` is or would be stored, if that is known not to be a local disk. */
export function findNonlocalStorage(file: string): 'memory' | 'network' | undefined {
  if (os.platform() === 'linux') {
    try {
      return linuxFileSystems.get(fs.statfsSync(file).type);
    } catch (error) {
      // Opening the file reports any other error, with advice.
      const hasParent = codeOf(error) === 'ENOENT' && path.dirname(file) !== file;
      return hasParent ? findNonlocalStorage(path.dirname(file)) : undefined;
    }
  }
  const isShare = isWindows() && /^\\\\(?![?.]\\)/.test(path.resolve(file));
  return isShare ? 'network' : undefined;
}

// Boots

/** The time of a boot is derived from the clock, so it varies by this much between readings. */
const bootTimeErrorMs = 5_000;

/** Identifies the current boot by the kernel's ID for it, or else by the time of the boot. */
export function readBootId(): string {
  try {
    if (os.platform() === 'linux')
      return fs.readFileSync('/proc/sys/kernel/random/boot_id', 'utf8').trim();
  } catch (error) {
    if (codeOf(error) === 'EMFILE' || codeOf(error) === 'ENFILE') throw error;
  }
  // Linux also runs on machines without a clock, which boot at the same apparent time every time.
  const hasClock = os.platform() === 'darwin' || isWindows();
  return hasClock ? String(Math.round(Date.now() - 1_000 * os.uptime())) : unknownBootId;
}

/** Matches no boot. */
export const unknownBootId = 'unknown';

/** True if `readBootId` returned `bootId` during this boot. Setting the clock can make it false. */
export function isCurrentBoot(bootId: string): boolean {
  const current = readBootId();
  if (/^\d+$/.test(bootId)) return Math.abs(Number(bootId) - Number(current)) <= bootTimeErrorMs;
  return bootId === current && bootId !== unknownBootId;
}

// Signals

/**
 * Returns the signals that ask a server to stop, and those that ask it to read its files again.
 * Windows has only the console's events: Ctrl-C, Ctrl-Break, and SIGHUP for a closed window.
 */
export const serverSignals = (): Record<'stop' | 'reload', readonly NodeJS.Signals[]> =>
  isWindows()
    ? { stop: ['SIGTERM', 'SIGINT', 'SIGBREAK', 'SIGHUP'], reload: [] }
    : { stop: ['SIGTERM', 'SIGINT'], reload: ['SIGHUP'] };
