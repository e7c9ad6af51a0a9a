/** A node that runs the ledger, and can restart on another runtime. */
import { type Logger, type ReplicaId, type RslError, silentLogger, type Slot } from '@rsl/core';
import type { MemberAddresses, RslNode } from '@rsl/node';
import { DataDirectory } from '../nodes/data-directory.ts';
import { type Launch, launchers } from '../nodes/modes.ts';
import type { Host, HostProcess } from '../system/host.ts';
import { defineLedger, type Head, type LedgerMachine, type Runtime } from './ledger-machine.ts';

export type LedgerNode = RslNode<LedgerMachine>;

export interface RuntimeMemberOptions {
  readonly id: ReplicaId;
  readonly host: Host;
  readonly mode: 'inline' | 'thread';
  readonly node: Pick<Launch['node'], 'lease' | 'renewsLostStores' | 'snapshots' | 'timings'>;
  readonly peers: () => MemberAddresses;
  readonly onStarted: (member: RuntimeMember, node: LedgerNode, running: HostProcess) => void;
  readonly onEffect: (member: RuntimeMember, head: Head) => void;
  readonly log: (line: string) => void;
}

export class RuntimeMember {
  readonly #options: RuntimeMemberOptions;
  readonly #data: DataDirectory;
  #hasStartedWithoutState = false;
  readonly id: ReplicaId;
  readonly host: Host;
  readonly address: string;
  /** The runtime of the latest start. */
  runtime: Runtime;
  running: HostProcess | undefined;
  /** Defined from the end of the start until the node begins to close. */
  node: LedgerNode | undefined;
  /** Why the node has stopped by itself, or failed to start. */
  failure: RslError | undefined;
  /** The slots with runtime-dependent commands that have executed since the latest start. */
  dependentSlots = new Set<Slot>();
  /** The last slot whose outcomes the log has stored, and the dialects of the dependent slots. */
  recorded = { through: 0, dialects: new Map<Slot, number>() };
  /** The simulated time at which a member that is down is due to start again. */
  downUntilMs = 0;
  startedAtMs = 0;

  constructor(options: RuntimeMemberOptions, runtime: Runtime) {
    this.#options = options;
    this.#data = new DataDirectory(options.host.disk, { isHost: false });
    this.id = options.id;
    this.host = options.host;
    this.address = `${options.host.ip}:7000`;
    this.runtime = runtime;
  }

  /** True if the group lists this member with a log that it has lost. */
  get needsRenewal(): boolean {
    const status = this.running?.enter(() => this.node?.status());
    return (
      status?.members.some(({ id, store }) => id === this.id && store !== status.store) ?? false
    );
  }

  /** True while the member has no state, and its truncated log cannot rebuild one. */
  get hasLostState(): boolean {
    const status = this.running?.enter(() => this.node?.status());
    return this.#hasStartedWithoutState && status?.executedThrough === 0;
  }

  start(runtime: Runtime = this.runtime): void {
    const { log, mode, onStarted } = this.#options;
    log(`starts on ${runtime.name}`);
    this.runtime = runtime;
    this.host.runtimeName = runtime.name;
    this.failure = undefined;
    this.#hasStartedWithoutState = false;
    this.startedAtMs = this.host.world.nowMs;
    this.dependentSlots = new Set();
    const running = (this.running = this.host.spawn());
    const onFailure = (error: RslError): void => {
      if (running.isKilled) return;
      log(`stops with ${error.code}: ${error.message}`);
      void this.close({ transfer: false }).then(() => (this.failure = error));
    };
    running
      .call(() => launchers[mode](this.#launchOf(running)) as Promise<LedgerNode>)
      .then((node) => {
        if (running.isKilled) return;
        this.node = node
          .on('error', onFailure)
          .on('retired', () => void this.close({ transfer: false }));
        onStarted(this, node, running);
      }, onFailure);
  }

  /** Resolves once the process has ended. Never settles if a crash ends it first. */
  async close(options: { readonly transfer: boolean }): Promise<void> {
    const { node, running } = this;
    this.node = undefined;
    await running?.call(() => node?.close(options));
    if (running === this.running) this.kill();
  }

  kill(): void {
    this.#options.log('exits');
    this.running?.kill();
    this.running = this.node = undefined;
  }

  losePower(): void {
    this.host.losePower();
    this.kill();
  }

  /** Empties the data directory of a member that is down. */
  wipe(): void {
    this.#options.log('loses its disk');
    this.#data.wipe();
    this.recorded = { through: 0, dialects: new Map() };
  }

  #launchOf(running: HostProcess): Launch {
    const { address, dependentSlots, id } = this;
    const { node, onEffect, peers } = this.#options;
    const machine = defineLedger(this.runtime, (slot) => dependentSlots.add(slot));
    const announce = (head: Head): void => {
      if (!running.isKilled) onEffect(this, head);
    };
    return {
      running,
      address,
      shared: { id, members: { ...peers(), [id]: address }, logger: this.#createLogger(running) },
      // The real heap would make the run irreproducible.
      node: { ...node, machine, effects: { announce }, heap: false, reports: false },
      log: { segmentBytes: 256 * 1_024 },
      observeTransport: (transport) => transport,
      observeLog: (factory, thread) =>
        this.#data.log.observe(factory, {
          isAlive: () => !running.isKilled,
          enter: (run) => thread.enter(run),
          beforeAppend() {},
          truncating() {},
          guard: (run) => run(),
          persisted: (record) => record.kind === 'outcomes' && this.#onRecorded(record.slot),
        }),
      onHostOpened() {},
      onHostFailed() {},
    };
  }

  #onRecorded(through: Slot): void {
    const { recorded } = this;
    recorded.through = Math.max(recorded.through, through);
    for (const slot of this.dependentSlots)
      if (slot <= through) recorded.dialects.set(slot, this.runtime.dialect);
  }

  #createLogger(running: HostProcess): Logger {
    const write = (_: unknown, message: string): void => {
      if (running.isKilled) return;
      this.#hasStartedWithoutState ||= message.startsWith('local state is lost');
      this.#options.log(`logs: ${message}`);
    };
    return { ...silentLogger, info: write, warn: write, error: write };
  }
}
