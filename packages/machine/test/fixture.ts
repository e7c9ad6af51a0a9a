/** Runs defined machines in tests: alone, slot by slot, or in a simulated group. */
import type { Replica, SlotContext } from '@rsl/core';
import { type Invocation, type Machine, machineCodec, type MachineInstance } from '@rsl/machine';
import { definitionOf, withCopies } from '@rsl/machine/internal';
import { type Client, type ClientOptions, machineCalls } from '@rsl/client';
import { MemoryClientNetwork } from '@rsl/testing';
import { expect, onTestFinished } from 'vitest';
import { Cluster, type ClusterOptions, until } from '../../core/test/cluster.ts';
import type { MachineReleases } from '../src/releases/machine-releases.ts';

/** Returns the last of `releases`, with a copy of each. A release's index is its ID. */
export function withReleases<M extends Machine>(...releases: [...Machine[], M]): M {
  const loaded = releases.map((release) => ({ definition: definitionOf(release), isCopy: false }));
  const ids = Object.keys(releases);
  return withCopies(releases.at(-1) as M, {
    own: String(ids.length - 1),
    ids,
    load: (id) => loaded[Number(id)],
    async store() {},
  });
}

/** Executes slots on one instance, without consensus. */
export class Solo<S, C, Q> {
  readonly machine: MachineInstance<S, C, Q>;
  /** Each call takes a slot of its own. */
  readonly commands: C;
  readonly queries: Q;
  /** The next slot gets this time. */
  timeMs = 1_700_000_000_000;
  slot = 0;
  memoryBytesMax = 2 ** 30;

  constructor(machine: MachineInstance<S, C, Q>) {
    this.machine = machine;
    this.commands = machine.commands({
      propose: async (call) => machine.codec.decodeResult(this.#executeOne(call)),
    });
    this.queries = machine.queries({ barrier: async () => this.slot });
  }

  get context(): SlotContext {
    return {
      slot: this.slot,
      timeMs: this.timeMs,
      version: (this.machine.releases as MachineReleases).stateVersion || 1,
      live: true,
      memoryBytesMax: this.memoryBytesMax,
      requestSnapshot: () => {},
    };
  }

  /** Executes one slot, and returns the results. */
  execute(...calls: readonly Invocation[]): unknown[] {
    const { codec } = this.machine;
    const results = this.executeBytes(calls.map((call) => codec.encodeCommand(call)));
    return results.map(({ bytes }) => codec.decodeResult(bytes));
  }

  /** Executes a slot that switches to a release. Returns the reason if the switch fails. */
  switchTo(id: number | string = this.machine.releases.own): string | undefined {
    const slot = { ...this.context, slot: this.slot + 1 };
    const failure = this.machine.releases.switchTo(String(id), slot);
    this.execute();
    return failure;
  }

  #executeOne(call: Invocation): Uint8Array {
    const [result] = this.executeBytes([this.machine.codec.encodeCommand(call)]);
    if (result?.error !== undefined) throw result.error;
    return result?.bytes as Uint8Array;
  }

  executeBytes(commands: readonly Uint8Array[]): { bytes: Uint8Array; error: Error | undefined }[] {
    this.slot += 1;
    const start = (i: number): number => Buffer.concat(commands.slice(0, i)).length;
    const results: { bytes: Uint8Array; error: Error | undefined }[] = [];
    const batch = {
      ...this.context,
      count: commands.length,
      bytes: Buffer.concat(commands),
      start,
      end: (i: number) => start(i + 1),
      session: () => undefined,
    };
    this.machine.execute(batch, {
      isWanted: () => true,
      push: (bytes, error) => void results.push({ bytes: Buffer.from(bytes), error }),
      recordError() {},
    });
    this.machine.endSlot?.(this.context);
    return results;
  }

  save(): Buffer {
    // Before its first slot, an instance would save an empty state.
    (this.machine.releases as MachineReleases).stateVersion ||= 1;
    return Buffer.concat([...(this.machine.save(1) as Iterable<Uint8Array>)]);
  }

  /** Continues from a snapshot of `source`. */
  async restoreFrom(source: Pick<this, 'save' | 'slot' | 'timeMs'>): Promise<this> {
    const bytes = source.save();
    const chunks = (async function* () {
      yield bytes;
    })();
    await this.machine.load(chunks, 1);
    [this.slot, this.timeMs] = [source.slot, source.timeMs];
    return this;
  }
}

interface GroupOptions<S> extends Pick<ClusterOptions, 'heap' | 'limits'> {
  readonly checks?: boolean;
  readonly store?: (id: number) => S;
}

/** Three replicas of one definition. The group closes when the test ends. */
export class MachineGroup<S, C, Q> {
  readonly cluster: Cluster;
  readonly clientNetwork = new MemoryClientNetwork();
  /** The release that each replica runs from its next start on, if it is not the definition. */
  readonly releases = new Map<number, Machine>();
  readonly #clients: { close(): Promise<void> }[] = [];

  constructor(definition: Machine<S, C, Q>, { checks, store, ...options }: GroupOptions<S> = {}) {
    this.cluster = new Cluster({
      ...options,
      machine: (id) =>
        (this.releases.get(id) ?? definition).create({
          ...(checks !== undefined && { checks }),
          ...(store && { store: () => store(id) }),
        }),
      clientNetwork: this.clientNetwork,
    });
    onTestFinished(async () => {
      await Promise.all(this.#clients.map((client) => client.close()));
      await this.cluster.close();
    });
  }

  async createGroup(): Promise<this> {
    await this.cluster.createGroup();
    const hasRelease = (id: number) => this.replica(id).status().release?.active !== undefined;
    await until('the first release', () => this.cluster.ids.every(hasRelease));
    return this;
  }

  machine(id: number): MachineInstance<S, C, Q> {
    return this.cluster.machines.get(id) as MachineInstance<S, C, Q>;
  }

  replica(id: number): Replica<Invocation, unknown> {
    return this.cluster.replica(id) as unknown as Replica<Invocation, unknown>;
  }

  commands(id = 1): C {
    return this.machine(id).commands(this.replica(id));
  }

  queries(id = 1): Q {
    return this.machine(id).queries(this.replica(id));
  }

  connect(options: Partial<ClientOptions> = {}): {
    readonly commands: C;
    readonly queries: Q;
    readonly client: Client;
  } {
    const client = this.cluster.client({ ...options, codec: machineCodec() } as never);
    this.#clients.push(client);
    return { ...machineCalls<Machine<S, C, Q>>(client as never), client } as never;
  }

  async restart(id: number, release?: Machine): Promise<void> {
    if (release !== undefined) this.releases.set(id, release);
    await this.cluster.stop(id);
    await this.cluster.start(id);
    await this.cluster.leader();
  }

  /** Waits until all replicas have executed the same slots, and returns their states. */
  async states(): Promise<S[]> {
    const { ids } = this.cluster;
    await until('all replicas to reach the same slot', () => {
      return new Set(ids.map((id) => this.replica(id).executedThrough)).size === 1;
    });
    return ids.map((id) => this.machine(id).state);
  }
}

/** Matches an error with this code, whose message contains `text`. */
export const errorWith = (code: string, text: string): Error =>
  expect.objectContaining({ code, message: expect.stringContaining(text) });
