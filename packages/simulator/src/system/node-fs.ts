/** The functions of `node:fs` that RSL calls, on the disk of a simulated process. */
import { constants } from 'node:fs';
import { posix, resolve } from 'node:path';
import { mountPoint, toPosixPath } from './disk.ts';
import { systemError } from './errors.ts';
import { currentProcess, type HostProcess } from './host.ts';
import { Directory, type Inode, pageBytes, RegularFile } from './inodes.ts';
import { firstDescriptor } from './open-files.ts';

/** A path or a file descriptor. */
type Target = string | number;
interface Options {
  readonly bigint?: boolean;
  readonly encoding?: BufferEncoding;
  readonly flag?: string;
  readonly flush?: boolean;
  readonly force?: boolean;
  readonly recursive?: boolean;
  readonly throwIfNoEntry?: boolean;
  readonly withFileTypes?: boolean;
}
/** The arguments of `read` and `write`. */
type Range = [bytes: Uint8Array, offset?: number, length?: number, position?: number | null];

export function isSimulatedFile(target: unknown): boolean {
  if (typeof target === 'number') return target >= firstDescriptor;
  if (typeof target !== 'string') return false;
  const path = toPosixPath(target);
  // A store syncs the directories above its own, up to the root.
  return path === '/' ? currentProcess() !== undefined : `${path}/`.startsWith(`${mountPoint}/`);
}

const { O_CREAT, O_EXCL, O_RDONLY, O_RDWR, O_TRUNC, O_WRONLY } = constants;
const ext4Type = 0xef53;

function parseFlags(flags: string | number): number {
  if (typeof flags === 'number') return flags;
  if (flags.includes('a')) throw new Error(`the simulated disk cannot open a file with '${flags}'`);
  if (flags.includes('r')) return flags.includes('+') ? O_RDWR : O_RDONLY;
  const access = flags.includes('+') ? O_RDWR : O_WRONLY;
  return access | O_CREAT | O_TRUNC | (flags.includes('x') ? O_EXCL : 0);
}

function statsOf(inode: Inode, { bigint = false }: Options = {}) {
  const { linkCount, number, size } = inode;
  const convert = bigint ? BigInt : Number;
  // No two files have the same birth time, and none is a whole millisecond.
  const birthtimeNs = BigInt(number) * 1_000_000n + 1n;
  return {
    dev: convert(1),
    ino: convert(number),
    nlink: convert(linkCount),
    size: convert(size),
    blocks: convert(Math.ceil(size / 512)),
    ...(bigint ? { birthtimeNs, ctimeNs: birthtimeNs + 1n } : {}),
    isFile: () => inode instanceof RegularFile,
    isDirectory: () => inode instanceof Directory,
  };
}

function withDescriptor<T>(
  { files }: HostProcess,
  target: Target,
  flag: string,
  use: (fd: number) => T,
): T {
  if (typeof target === 'number') return use(target);
  const fd = files.open(target, parseFlags(flag));
  try {
    return use(fd);
  } finally {
    files.close(fd);
  }
}

const sliceOf = (...[bytes, offset = 0, length = bytes.length - offset]: Range): Uint8Array =>
  bytes.subarray(offset, offset + length);

/** Each takes the calling process, and then the arguments of `fs.<name>Sync` with POSIX paths. */
export const fileCalls = {
  open: ({ files }: HostProcess, path: string, flags: string | number = 'r') =>
    files.open(path, parseFlags(flags)),
  close: ({ files }: HostProcess, fd: number) => files.close(fd),
  read: ({ files }: HostProcess, fd: number, ...range: Range) =>
    files.read(fd, sliceOf(...range), range[3] ?? undefined),
  write: ({ files }: HostProcess, fd: number, ...range: Range) =>
    files.write(fd, sliceOf(...range), range[3] ?? undefined),
  fsync: ({ files }: HostProcess, fd: number) => files.sync(fd),
  fdatasync: ({ files }: HostProcess, fd: number) => files.sync(fd),
  ftruncate: ({ files }: HostProcess, fd: number, size = 0) => files.truncate(fd, size),
  fstat: ({ files }: HostProcess, fd: number, options?: Options) =>
    statsOf(files.inodeOf(fd, 'fstat'), options),
  exists: ({ host }: HostProcess, path: string) => host.disk.find(path) !== undefined,
  access: ({ files }: HostProcess, path: string) => void files.lookUp(path, 'access'),
  rename: ({ files }: HostProcess, from: string, to: string) => files.rename(from, to),
  unlink: ({ files }: HostProcess, path: string) => files.unlink(path),
  link: ({ files }: HostProcess, from: string, to: string) =>
    void files.create(to, 'link', files.lookUp(from, 'link')),

  /** The simulated disk has no symbolic links. */
  realpath({ files }: HostProcess, path: string) {
    files.lookUp(path, 'realpath');
    return resolve(path);
  },

  stat({ files, host }: HostProcess, path: string, options: Options = {}) {
    if (options.throwIfNoEntry === false && host.disk.find(path) === undefined) return undefined;
    return statsOf(files.lookUp(path, 'stat'), options);
  },

  statfs({ files, host: { disk } }: HostProcess, path: string) {
    files.lookUp(path, 'statfs');
    const blocks = Math.ceil(disk.capacityBytes / pageBytes);
    const bavail = Math.floor(disk.freeBytes / pageBytes);
    return { type: ext4Type, bsize: pageBytes, blocks, bfree: bavail, bavail, files: 0, ffree: 0 };
  },

  readdir({ files }: HostProcess, path: string, { withFileTypes = false }: Options = {}) {
    return [...files.list(path)].map(([name, inode]) =>
      withFileTypes ? { name, ...statsOf(inode) } : name,
    );
  },

  mkdir(process: HostProcess, path: string, options: Options = {}): void {
    if (options.recursive === true) {
      if (process.host.disk.find(path) instanceof Directory) return;
      if (!fileCalls.exists(process, posix.dirname(path)))
        fileCalls.mkdir(process, posix.dirname(path), options);
    }
    process.files.create(path, 'mkdir', Directory);
  },

  rm(process: HostProcess, path: string, options: Options = {}): void {
    const inode = process.host.disk.find(path);
    if (inode === undefined && options.force === true) return;
    if (inode instanceof Directory && options.recursive === true)
      for (const name of inode.entries.keys()) fileCalls.rm(process, `${path}/${name}`, options);
    process.files.unlink(
      path,
      inode instanceof Directory && options.recursive ? 'rmdir' : 'unlink',
    );
  },

  readFile(process: HostProcess, target: Target, options?: Options | BufferEncoding) {
    const { files } = process;
    const encoding = typeof options === 'string' ? options : options?.encoding;
    return withDescriptor(process, target, 'r', (fd) => {
      const buffer = Buffer.alloc(files.inodeOf(fd, 'fstat').size);
      const bytes = buffer.subarray(0, files.read(fd, buffer));
      return encoding === undefined ? bytes : bytes.toString(encoding);
    });
  },

  writeFile: (
    process: HostProcess,
    target: Target,
    data: string | Uint8Array,
    options?: Options,
  ) => {
    const { files } = process;
    const bytes = typeof data === 'string' ? Buffer.from(data) : data;
    withDescriptor(process, target, options?.flag ?? 'w', (fd) => {
      for (let done = 0; done < bytes.length;) done += files.write(fd, bytes.subarray(done));
      if (options?.flush === true) files.sync(fd);
    });
  },
};

/** Makes a call on the thread pool. It takes effect when the disk's latency has passed. */
export function onThreadPool<T>(process: HostProcess, call: () => T): Promise<T> {
  return new Promise((resolve, reject) => {
    process.schedule(process.host.disk.hooks.latencyMs('thread-pool'), () => {
      process.isOnOtherThread = true;
      try {
        resolve(call());
      } catch (error) {
        reject(error);
      } finally {
        process.isOnOtherThread = false;
      }
    });
  });
}

/** The result of `fs.promises.open`. */
export class SimFileHandle {
  readonly fd: number;
  readonly #process: HostProcess;
  readonly #pending = new Set<Promise<unknown>>();
  #closing: Promise<void> | undefined;

  constructor(process: HostProcess, fd: number) {
    this.#process = process;
    this.fd = fd;
  }

  async read(...range: Range) {
    const bytesRead = await this.#call(() => fileCalls.read(this.#process, this.fd, ...range));
    return { bytesRead, buffer: range[0] };
  }

  readv(buffers: readonly Uint8Array[], position: number) {
    return this.#call(() => {
      let bytesRead = 0;
      for (const buffer of buffers)
        bytesRead += this.#process.files.read(this.fd, buffer, position + bytesRead);
      return { bytesRead, buffers };
    });
  }

  async write(...range: Range) {
    const bytesWritten = await this.#call(() => fileCalls.write(this.#process, this.fd, ...range));
    return { bytesWritten, buffer: range[0] };
  }

  stat(options?: Options) {
    return this.#call(() => fileCalls.fstat(this.#process, this.fd, options));
  }

  truncate(size = 0): Promise<void> {
    return this.#call(() => this.#process.files.truncate(this.fd, size));
  }

  sync(): Promise<void> {
    return this.#call(() => this.#process.files.sync(this.fd));
  }

  /** Waits for the calls in progress, as Node does. */
  close(): Promise<void> {
    this.#closing ??= Promise.allSettled(this.#pending).then(() =>
      onThreadPool(this.#process, () => this.#process.files.close(this.fd)),
    );
    return this.#closing;
  }

  async #call<T>(call: () => T): Promise<T> {
    if (this.#closing !== undefined) throw systemError('EBADF', 'file closed');
    const result = onThreadPool(this.#process, call);
    this.#pending.add(result);
    try {
      return await result;
    } finally {
      this.#pending.delete(result);
    }
  }
}
