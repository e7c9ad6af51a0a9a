/** A simulated disk with a POSIX file system, which keeps only what was synced for certain. */
import { devNull } from 'node:os';
import { parse, sep } from 'node:path';
import type { SeededRandom } from '@rsl/testing';
import { systemError } from './errors.ts';
import { Directory, type Inode, pageBytes, RegularFile, SocketFile } from './inodes.ts';

/** Where a host's disk is mounted. A simulated process sees the real files elsewhere. */
export const mountPoint = '/rsl-simulated-disk';

/** On Windows, turns an absolute path such as `C:\a\b` into `/a/b`, as the disk expects. */
export function toPosixPath(path: string): string {
  const { root } = parse(path);
  if (sep === '/' || root === '' || path === devNull) return path;
  return `/${path.slice(root.length).replaceAll(sep, '/')}`;
}

/** A call that reaches the disk. `entry` creates, renames or removes a file. */
export type DiskAccess = 'open' | 'read' | 'write' | 'sync' | 'entry';

/** The points at which faults and checkers attach to a disk. */
export interface DiskHooks {
  /**
   * The duration of an access that starts now, in milliseconds. A `durable-write` is a step of the
   * log's writer thread, or a sync on the main thread.
   */
  latencyMs(access: 'thread-pool' | 'durable-write'): number;
  /** Returns an error code to fail the access with. May also end the calling process. */
  beforeAccess(access: DiskAccess, path: string, syscall: string): string | undefined;
  /** Called after a write has succeeded. */
  onWritten(file: RegularFile, path: string, position: number, length: number): void;
  /** Called before a file is renamed to `to`, or removed if `to` is undefined. */
  beforeUnlink(path: string, to: string | undefined): void;
}

/** The files under a directory at one moment, by relative path. */
export type DiskImage = ReadonlyMap<string, Inode>;

const defaultCapacityBytes = 2 ** 40;

const allocatedBytesOf = (size: number): number => Math.ceil(size / pageBytes) * pageBytes;

export class Disk {
  readonly #random: SeededRandom;
  readonly #root = new Directory(1);
  /** The files that have a name, or are open. */
  readonly #files = new Set<RegularFile>();
  #lastInodeNumber = 1;
  capacityBytes = defaultCapacityBytes;
  /** If true, as on btrfs and ZFS, even overwriting a file needs free space. */
  isCopyOnWrite = false;
  readonly hooks: DiskHooks = {
    latencyMs: () => 0.2,
    beforeAccess: () => undefined,
    onWritten() {},
    beforeUnlink() {},
  };

  constructor(random: SeededRandom) {
    this.#random = random;
  }

  get usedBytes(): number {
    let bytes = 0;
    for (const file of this.#files) {
      if (file.linkCount + file.openCount === 0) this.#files.delete(file);
      else bytes += allocatedBytesOf(file.size);
    }
    return bytes;
  }

  get freeBytes(): number {
    return Math.max(0, this.capacityBytes - this.usedBytes);
  }

  resetCapacity(): void {
    this.capacityBytes = defaultCapacityBytes;
  }

  /** How many of `length` bytes can be written at `position` before the disk is full. */
  bytesThatFit(file: RegularFile, position: number, length: number): number {
    // A copy takes whole pages, even if the write changes only a few bytes.
    if (this.isCopyOnWrite) return Math.min(length, this.freeBytes - (this.freeBytes % pageBytes));
    const allocated = allocatedBytesOf(file.size);
    if (position + length <= allocated) return length;
    return Math.max(0, Math.min(length, allocated + this.freeBytes - position));
  }

  find(path: string): Inode | undefined {
    let inode: Inode | undefined = this.#root;
    for (const name of path.slice(mountPoint.length).split('/')) {
      if (name !== '') inode = inode instanceof Directory ? inode.entries.get(name) : undefined;
    }
    return inode;
  }

  /** Like `find`, but throws ENOENT or ENOTDIR. */
  lookUp(path: string, syscall: string): Inode {
    const inode = this.find(path);
    if (inode !== undefined) return inode;
    this.parentOf(path, syscall);
    throw systemError('ENOENT', syscall, path);
  }

  /** Returns the directory that holds `path`, and the last component. Throws ENOENT or ENOTDIR. */
  parentOf(path: string, syscall: string): [Directory, string] {
    const slash = path.lastIndexOf('/');
    const parent = this.lookUp(path.slice(0, slash), syscall);
    if (parent instanceof Directory) return [parent, path.slice(slash + 1)];
    throw systemError('ENOTDIR', syscall, path);
  }

  /** Gives `inode`, or a new one of that class, the name `path`. Throws EEXIST or ENOSPC. */
  link(path: string, syscall: string, inode: Inode | (new (number: number) => Inode)): Inode {
    const [parent, name] = this.parentOf(path, syscall);
    if (parent.entries.has(name)) throw systemError('EEXIST', syscall, path);
    if (inode instanceof Directory && inode.linkCount > 0)
      throw systemError('EPERM', syscall, path);
    if (this.isCopyOnWrite && this.freeBytes === 0) throw systemError('ENOSPC', syscall, path);
    const linked = typeof inode === 'function' ? new inode(++this.#lastInodeNumber) : inode;
    parent.change([name, linked]);
    if (linked instanceof RegularFile) this.#files.add(linked);
    return linked;
  }

  /** Yields everything under a directory with its relative path, parents first. */
  *walk(path = mountPoint, prefix = ''): Generator<[string, Inode]> {
    const directory = this.find(path);
    if (!(directory instanceof Directory)) return;
    for (const [name, inode] of directory.entries) {
      yield [prefix + name, inode];
      if (inode instanceof Directory) yield* this.walk(`${path}/${name}`, `${prefix}${name}/`);
    }
  }

  /** Loses all, some or none of what was not synced. */
  losePower(): void {
    const keptPercent = this.#random.pick([0, 0, 50, 50, 90]);
    this.#root.losePower(this.#random, keptPercent);
    for (const [, inode] of this.walk()) {
      inode.losePower(this.#random, keptPercent);
      if (inode instanceof RegularFile) this.#files.add(inode);
    }
  }

  /** Fails or interrupts a write to `file`: some unsynced sectors stay, and become durable. */
  tear(file: Inode): void {
    file.losePower(this.#random, this.#random.pick([0, 50, 100]));
  }

  /** Durably removes a file or a whole directory, if it exists. */
  erase(path: string): void {
    const inode = this.find(path);
    if (inode === undefined) return;
    if (inode instanceof Directory)
      for (const name of inode.entries.keys()) this.erase(`${path}/${name}`);
    const [parent, name] = this.parentOf(path, 'unlink');
    parent.change([name, undefined]);
    parent.sync();
  }

  /** Copies a directory atomically, as a snapshot of the volume does. Omits sockets. */
  takeImage(path: string): DiskImage {
    const image = new Map<string, Inode>();
    for (const [name, inode] of this.walk(path)) {
      if (inode instanceof RegularFile) image.set(name, inode.copy(inode.number));
      else if (!(inode instanceof SocketFile)) image.set(name, new Directory(inode.number));
    }
    return image;
  }

  /**
   * Durably replaces a directory with an image. Reverting a volume keeps the files' inode numbers,
   * so that they look like the originals. Copying the files does not.
   */
  restoreImage(path: string, image: DiskImage, method: 'revert' | 'copy'): void {
    this.erase(path);
    const { capacityBytes } = this;
    this.capacityBytes = Infinity;
    this.link(path, 'mkdir', Directory);
    for (const [name, inode] of image) {
      const number = method === 'revert' ? inode.number : ++this.#lastInodeNumber;
      const restored = inode instanceof RegularFile ? inode.copy(number) : new Directory(number);
      this.link(`${path}/${name}`, 'open', restored);
    }
    this.capacityBytes = capacityBytes;
    this.#root.sync();
    for (const [, inode] of this.walk()) inode.sync();
  }
}
