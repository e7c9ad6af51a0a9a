/** A folder that describes persistent memory in the way that Linux does in /sys. */
import fs from 'node:fs';
import { dirname, join } from 'node:path';
import { deviceNumberOf } from '../src/shutdown-counts.ts';
import { createTempFilePath } from './fixture.ts';

export class FakeSysfs {
  readonly path = createTempFilePath();

  /** Sets the count of the module `nmemN`. Without a count, the module does not report one. */
  setCount(module: number, count: number | undefined, driver = 'nfit'): void {
    const folder = `bus/nd/devices/nmem${module}/${driver}`;
    this.#write(`${folder}/id`, `serial-${module}`);
    if (count !== undefined) this.#write(`${folder}/dirty_shutdown`, `${count}`);
    else fs.rmSync(join(this.path, folder, 'dirty_shutdown'), { force: true });
  }

  /** Puts `file` on a partition of a region that interleaves `modules`, or on a volume over it. */
  place(file: string, modules: readonly number[], { isOnVolume = false } = {}): void {
    const region = `devices/ACPI0012:00/ndbus0/region${modules.join('')}`;
    for (const [i, module] of modules.entries())
      this.#write(`${region}/mapping${i}`, `nmem${module},0,1073741824,${i}`);
    const partition = `${region}/pfn0.1/block/pmem0/pmem0p1`;
    this.#write(`${partition}/partition`, '1');
    const volume = 'devices/virtual/block/dm-0';
    this.#link(`${volume}/slaves/pmem0p1`, partition);
    this.#link(`dev/block/${deviceNumberOf(dirname(file))}`, isOnVolume ? volume : partition);
  }

  #write(name: string, text: string): void {
    fs.writeFileSync(this.#prepare(name), `${text}\n`);
  }

  #link(name: string, target: string): void {
    fs.symlinkSync(join(this.path, target), this.#prepare(name));
  }

  #prepare(name: string): string {
    const file = join(this.path, name);
    fs.mkdirSync(dirname(file), { recursive: true });
    fs.rmSync(file, { force: true });
    return file;
  }
}
