import assert from 'node:assert/strict';
import { execFileSync } from 'node:child_process';
import { readdirSync, readFileSync } from 'node:fs';
import { networkInterfaces } from 'node:os';
import { until } from '../until.ts';

const devices = '/sys/class/infiniband';

/** What the system knows of the one RDMA device of this machine. */
export class Device {
  /** An address of it. */
  readonly host: string;

  constructor() {
    const names = readdirSync(devices);
    const host = Object.values(networkInterfaces())
      .flatMap((addresses) => addresses ?? [])
      .find(({ internal, family }) => !internal && family === 'IPv4')?.address;
    if (names.length !== 1 || host === undefined) {
      throw new Error('this machine does not have one RDMA device with an address');
    }
    this.host = host;
  }

  /** Another one may have taken its place. */
  get name(): string {
    return readdirSync(devices)[0] ?? 'none';
  }

  /** Messages that found their receiver without a slot: credits are there so that it stays 0. */
  get rnrErrors(): number {
    return this.#count('rcvd_rnr_err') + this.#count('send_rnr_err');
  }

  /** What processes hold of it, such as `cq 0 qp 1 cm_id 0 mr 0`. */
  get resources(): string {
    const said = execFileSync('rdma', ['resource', 'show', this.name], { encoding: 'utf8' });
    // The device itself stays open once librdmacm has opened it.
    return (said.match(/\b(cq|qp|cm_id|mr) \d+/g) ?? []).join(' ');
  }

  /** The system takes back what a process had a moment after the process has ended. */
  async waitForResources(resources: string): Promise<void> {
    const isBack = (): boolean => this.resources === resources;
    await until('all is given back', isBack).catch(() => assert.equal(this.resources, resources));
  }

  #count(counter: string): number {
    return Number(readFileSync(`${devices}/${this.name}/ports/1/hw_counters/${counter}`, 'utf8'));
  }
}
