/** Directories and TCP ports for the members of a group. */
import { createHash } from 'node:crypto';
import { mkdtempSync, readdirSync, readFileSync, rmSync, statSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { basename, join } from 'node:path';
import { withInternalOptions } from '@rsl/core/internal';
import { freePort } from '@rsl/fixtures/free-port.ts';

/**
 * Maps each path in `directory` to a digest. Omits the files without data that opening a log
 * creates: locks, and the spare files from which it makes its next segments. A spare starts as a
 * draft, which a stop can leave behind and the next start deletes.
 */
export function digestsOf(directory: string): Record<string, string> {
  const paths = readdirSync(directory, { recursive: true, encoding: 'utf8' });
  const digestOf = (path: string): string =>
    statSync(path).isFile() ? createHash('sha1').update(readFileSync(path)).digest('hex') : '';
  const dataPaths = paths.filter((path) => !/^(lock\.|spare-|draft-)/.test(basename(path)));
  return Object.fromEntries(dataPaths.map((path) => [path, digestOf(join(directory, path))]));
}

export class FileHosts {
  readonly folder = mkdtempSync(join(tmpdir(), 'rsl-shop-'));
  readonly addresses: readonly string[];

  static async reserve(size: number): Promise<FileHosts> {
    const addresses: string[] = [];
    while (addresses.length < size) addresses.push(`127.0.0.1:${await freePort()}`);
    return new FileHosts(addresses);
  }

  private constructor(addresses: readonly string[]) {
    this.addresses = addresses;
  }

  dataDir(id: number): string {
    return join(this.folder, String(id));
  }

  /** The options of `startNode` for member `id`. */
  nodeOptions(id: number) {
    return {
      id,
      members: Object.fromEntries(this.addresses.map((address, i) => [i + 1, address])),
      dataDir: this.dataDir(id),
      // The default log would spend most of a test's time on starting threads and filling segments.
      log: { segmentBytes: 64 * 1024, sync: 'none' } as const,
      transport: withInternalOptions({ reconnectDelayMsMax: 100 }),
    };
  }

  /** The options of `connect`. */
  clientOptions() {
    return { addresses: this.addresses, ...withInternalOptions({ timings: { retryMsMax: 100 } }) };
  }

  dispose(): void {
    rmSync(this.folder, { recursive: true, force: true });
  }
}
