/** Simulates power loss on disks with the dm-flakey device-mapper target. */
import { execFileSync } from 'node:child_process';
import { mkdirSync, truncateSync, writeFileSync } from 'node:fs';

const sectorBytes = 512;
/** dm-flakey cycles between an up and a down interval. With one at 0, the other repeats forever. */
const intervalSeconds = 180;

/**
 * ext4 file systems on dm-flakey, backed by in-memory files. A power cut retains the data that has
 * reached the backing file and loses the page cache. Needs root and a dedicated machine.
 */
export class FlakeyDisks {
  readonly mountPoints: readonly string[];
  readonly #names: readonly string[];
  readonly #loopDevices: readonly string[];
  readonly #sectors: number;

  constructor(count: number, diskBytes: number) {
    this.#names = Array.from({ length: count }, (_, i) => `disk${i + 1}`);
    this.#sectors = diskBytes / sectorBytes;
    this.mountPoints = this.#names.map((name) => `/mnt/${name}`);
    // Disable periodic writeback, so that unsynced data does not reach the disk by luck.
    writeFileSync('/proc/sys/vm/dirty_writeback_centisecs', '0');
    this.#loopDevices = this.#names.map((name) => {
      const file = `/dev/shm/${name}`;
      writeFileSync(file, '');
      truncateSync(file, diskBytes);
      const loopDevice = run('losetup', '--find', '--show', file).trim();
      const noLazyInit = 'lazy_itable_init=0,lazy_journal_init=0';
      run('mkfs.ext4', '-q', '-b', '4096', '-E', noLazyInit, loopDevice);
      return loopDevice;
    });
  }

  /** Mounts the file systems, which recover from the data on disk. */
  powerOn(): void {
    for (const [i, name] of this.#names.entries()) {
      const mountPoint = this.mountPoints[i] ?? '';
      dmsetup('create', name, '--table', this.#formatTable(i, 'works'));
      mkdirSync(mountPoint, { recursive: true });
      // No periodic journal commit may make data durable, however long a round takes.
      run('mount', '-o', 'commit=86400', `/dev/mapper/${name}`, mountPoint);
    }
  }

  /** Blocks all writes and syncs, so that no further write is reported as durable. */
  freeze(): void {
    dmsetup('suspend', '--noflush', '--nolockfs', ...this.#names);
  }

  /** Discards the blocked writes and all later ones, while reporting success. */
  dropWrites(): void {
    for (const [i, name] of this.#names.entries()) {
      dmsetup('load', name, '--table', this.#formatTable(i, 'drops writes'));
    }
    dmsetup('resume', ...this.#names);
  }

  /** Removes the file systems and devices, and with them their caches. They must not be in use. */
  powerOff(): void {
    for (const mountPoint of this.mountPoints) run('umount', mountPoint);
    dmsetup('remove', ...this.#names);
  }

  #formatTable(i: number, mode: 'works' | 'drops writes'): string {
    const target = `0 ${this.#sectors} flakey ${this.#loopDevices[i]} 0`;
    return mode === 'works'
      ? `${target} ${intervalSeconds} 0`
      : `${target} 0 ${intervalSeconds} 1 drop_writes`;
  }
}

function run(command: string, ...args: readonly string[]): string {
  return execFileSync(command, args, { encoding: 'utf8', stdio: ['ignore', 'pipe', 'pipe'] });
}

/** The guest has no udev, so dmsetup has to create the device nodes itself. */
function dmsetup(...args: readonly string[]): void {
  const env = { ...process.env, DM_DISABLE_UDEV: '1' };
  execFileSync('dmsetup', args, { env, stdio: ['ignore', 'ignore', 'pipe'] });
}
