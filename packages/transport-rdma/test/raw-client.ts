/** A client that uses the addon directly, to send arbitrary bytes to a transport. */
import { loadAddon } from '@rsl/addon';
import { withInternalOptions } from '@rsl/core/internal';
import { parseAddress } from '@rsl/peering';
import { type RdmaAddon, eventKinds, type NativeNetwork } from '../src/native.ts';
import { parseNetworkOptions } from '../src/options.ts';
import { until } from './until.ts';

export class RawClient {
  readonly #network: NativeNetwork;
  #lane = 0;
  #isOpen = false;
  #isClosed = false;

  constructor(host: string, libraryFolder = '') {
    const { Network } = loadAddon<RdmaAddon>('@rsl/transport-rdma', import.meta.url);
    const options = parseNetworkOptions(withInternalOptions({ lanesMax: 2, libraryFolder }));
    this.#network = new Network({ ...options, host }, (count) => {
      for (let offset = 0; offset < count * 4; offset += 4) {
        this.#onEvent(this.#network.events[offset]);
      }
    });
  }

  /** Returns the private data of the reply, or undefined if the connection was rejected. */
  async dial(address: string, hello: Uint8Array): Promise<Buffer | undefined> {
    const { host, port } = parseAddress(address) ?? { host: '', port: 0 };
    this.#isOpen = this.#isClosed = false;
    this.#lane = this.#network.dial(host, port, hello);
    await until('the connection is accepted or rejected', () => this.#isOpen || this.#isClosed);
    if (this.#isClosed) return undefined;
    this.#network.start(this.#lane, 8, 4_096);
    return this.#network.privateData(this.#lane);
  }

  send(bytes: Uint8Array): void {
    this.#network.send(this.#lane, bytes, 0);
  }

  disconnect(): void {
    this.#network.closeLane(this.#lane);
  }

  async waitForDisconnect(): Promise<void> {
    await until('the raw client is disconnected', () => this.#isClosed);
  }

  close(): void {
    this.#network.close();
  }

  #onEvent(kind: number | undefined): void {
    if (kind === eventKinds.established) this.#isOpen = true;
    if (kind === eventKinds.closed) this.#isClosed = true;
  }
}
