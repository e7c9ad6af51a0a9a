import { loadAddon } from '@rsl/addon';
import { parseAddress } from '@rsl/peering';
import { type RdmaAddon, eventKinds, type NativeNetwork } from '../src/native.ts';
import { parseNetworkOptions } from '../src/options.ts';
import { until } from './until.ts';

/** Somebody who can use the device, and says whatever a test wants. */
export class RawClient {
  readonly #network: NativeNetwork;
  #lane = 0;
  #isOpen = false;
  #isOver = false;

  constructor(host: string, libraryFolder = '') {
    const { Network } = loadAddon<RdmaAddon>('@rsl/transport-rdma', import.meta.url);
    const options = parseNetworkOptions({ lanesMax: 2, libraryFolder });
    this.#network = new Network({ ...options, host }, (count) => {
      for (let at = 0; at < count * 4; at += 4) this.#happened(this.#network.events[at]);
    });
  }

  /** Gives the answer to a greeting; nothing if there was none. */
  async dial(address: string, greeting: Uint8Array): Promise<Buffer | undefined> {
    const { host, port } = parseAddress(address) ?? { host: '', port: 0 };
    this.#isOpen = this.#isOver = false;
    this.#lane = this.#network.dial(host, port, greeting);
    await until('an answer, or none', () => this.#isOpen || this.#isOver);
    if (this.#isOver) return undefined;
    this.#network.start(this.#lane, 8, 4_096);
    return this.#network.greeting(this.#lane);
  }

  send(bytes: Uint8Array): void {
    this.#network.send(this.#lane, bytes, 0);
  }

  disconnect(): void {
    this.#network.closeLane(this.#lane);
  }

  async waitForDisconnect(): Promise<void> {
    await until('a stranger is sent away', () => this.#isOver);
  }

  close(): void {
    this.#network.close();
  }

  #happened(kind: number | undefined): void {
    if (kind === eventKinds.established) this.#isOpen = true;
    if (kind === eventKinds.closed) this.#isOver = true;
  }
}
