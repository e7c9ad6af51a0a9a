/** Queries the kernel about the RDMA device of the guest, which must have exactly one. */
import assert from 'node:assert/strict';
import { execFileSync } from 'node:child_process';
import { readdirSync, readFileSync } from 'node:fs';
import { networkInterfaces } from 'node:os';
import { until } from '../until.ts';

const sysfsDirectory = '/sys/class/infiniband';

export class Device {
  /** The IPv4 address of the device. */
  readonly host: string;

  constructor() {
    const names = readdirSync(sysfsDirectory);
    const host = Object.values(networkInterfaces())
      .flatMap((addresses) => addresses ?? [])
      .find(({ internal, family }) => !internal && family === 'IPv4')?.address;
    if (names.length !== 1 || host === undefined) {
      throw new Error('expected exactly one RDMA device, with an IPv4 address');
    }
    this.host = host;
  }

  /** Not cached, because a test may replace the device. */
  get name(): string {
    return readdirSync(sysfsDirectory)[0] ?? 'none';
  }

  /** The number of receiver-not-ready errors. Credit-based flow control must hold it at 0. */
  get rnrErrors(): number {
    return this.#readCounter('rcvd_rnr_err') + this.#readCounter('send_rnr_err');
  }

  /** The resources that processes hold on the device, such as `cq 0 qp 1 cm_id 0 mr 0`. */
  get resources(): string {
    const output = execFileSync('rdma', ['resource', 'show', this.name], { encoding: 'utf8' });
    // Other resource types are ignored, because librdmacm never closes a device that it opened.
    return (output.match(/\b(cq|qp|cm_id|mr) \d+/g) ?? []).join(' ');
  }

  /** Waits until usage is back at `resources`. The kernel frees them shortly after an exit. */
  async waitForResources(resources: string): Promise<void> {
    const isReleased = (): boolean => this.resources === resources;
    await until('all resources are released', isReleased).catch(() =>
      assert.equal(this.resources, resources),
    );
  }

  #readCounter(counter: string): number {
    return Number(
      readFileSync(`${sysfsDirectory}/${this.name}/ports/1/hw_counters/${counter}`, 'utf8'),
    );
  }
}
