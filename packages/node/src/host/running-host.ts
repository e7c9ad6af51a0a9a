/** Implements the public `RslHost` interface, and orders the calls that concern one group. */
import { EventEmitter, once } from 'node:events';
import { combineTlsControls } from '@rsl/client/internal';
import { type CloseOptions, type Factory, type ReplicaId, RslError } from '@rsl/core';
import { checkGroup } from '@rsl/core/internal';
import { checkOptionNames, type LogStore, realTimers } from '@rsl/core/protocol';
import type { OpenSharedLog } from '@rsl/log-file';
import type { RestoredBackup } from '@rsl/snapshot/offline';
import type { TlsControl } from '@rsl/transport-tcp';
import type { NodeMachine, RslNode } from '../api.ts';
import { checkCloseOptions, reloadUsers, type RunningNode } from '../running/running-node.ts';
import { assembleNode, type SharedParts } from '../startup/start-node.ts';
import type { HostedNodeOptions, HostedRestoreOptions, HostEvents, RslHost } from './api.ts';
import type { GroupStorage } from './group-storage.ts';
import { combineOptions, type HostSettings } from './host-options.ts';

export interface HostParts {
  readonly settings: HostSettings;
  readonly shared: SharedParts;
  /** Opens one group's part of `openLog`. */
  readonly log: Factory<LogStore>;
  readonly openLog: OpenSharedLog;
  readonly storage: GroupStorage;
  /** Closes the port and the log. */
  readonly close: () => Promise<void>;
  readonly startReplica?: Parameters<typeof assembleNode>[2];
}

const closedError = (): RslError => new RslError('RSL_CLOSED', 'the host was closed');
const isRunning = (node: RunningNode): boolean => node.status().state !== 'stopped';

export class RunningHost extends EventEmitter<HostEvents> implements RslHost {
  readonly id: ReplicaId;
  readonly address: string;
  readonly reloadTls: TlsControl['reloadTls'];
  readonly tlsStatus: TlsControl['tlsStatus'];
  readonly #parts: HostParts;
  /** The nodes that have started and have not finished closing. */
  readonly #nodes = new Map<string, RunningNode>();
  /** For each group with unfinished calls, a promise that resolves when the last one has ended. */
  readonly #lastCalls = new Map<string, Promise<void>>();
  /** Resolves when the latest call of `startNode` may begin. */
  #lastStart = Promise.resolve();
  #closing: Promise<void> | undefined;

  constructor(parts: HostParts) {
    super();
    const tls = combineTlsControls(parts.shared.network.tlsControls);
    this.id = parts.settings.id;
    this.address = parts.shared.transport.address;
    this.reloadTls = tls.reloadTls;
    this.tlsStatus = tls.tlsStatus;
    this.#parts = parts;
  }

  startNode<M extends NodeMachine>(options: HostedNodeOptions<M>): Promise<RslNode<M>>;
  async startNode(options: HostedNodeOptions): Promise<unknown> {
    const { log, settings, shared, startReplica, storage } = this.#parts;
    const nodeOptions = { ...combineOptions(settings, options), log };
    const { group } = options;
    return this.#runInOrder(group, async () => {
      await this.#waitForTurnToStart();
      const previous = this.#nodes.get(group);
      if (previous !== undefined && isRunning(previous)) {
        const problem = `group ${JSON.stringify(group)} is already running on this host`;
        throw new RslError('RSL_STORAGE_LOCKED', `${problem}; use its node, or close that first`);
      }
      if (previous !== undefined) await closeNode(previous);
      await storage.finishDeletion(group);
      storage.checkNotRecovered(group);
      const node = await assembleNode(nodeOptions, shared, startReplica).catch((error: unknown) => {
        this.#closeIfLogFailed(error);
        throw error;
      });
      this.#watch(group, node);
      if (this.#closing === undefined) return node;
      await closeNode(node);
      throw closedError();
    });
  }

  /**
   * Lets one node start in each pass of the event loop. Nodes that start together advance in step,
   * so all stay awake until the last has caught up, and their heartbeats then cost more than their
   * work. This way, the busier the process, the slower its nodes start.
   */
  #waitForTurnToStart(): Promise<void> {
    this.#lastStart = this.#lastStart.then(() =>
      this.#closing === undefined ? realTimers.yieldToEvents() : Promise.reject(closedError()),
    );
    return this.#lastStart;
  }

  #watch(group: string, node: RunningNode): void {
    const forget = (): void => {
      if (this.#nodes.get(group) === node) this.#nodes.delete(group);
    };
    this.#nodes.set(group, node);
    // Having this listener also keeps the replica's failure from ending the process.
    node.replica.on('stopped', ({ error }) => {
      node.close().then(forget, forget);
      this.#closeIfLogFailed(error);
    });
  }

  /** No group can continue without the log, and only a new host can open it again. */
  #closeIfLogFailed(nodeError: unknown): void {
    const hasStalled = nodeError instanceof RslError && nodeError.code === 'RSL_STORAGE_STALLED';
    const error = hasStalled ? nodeError : this.#parts.openLog.failure;
    if (error === undefined || this.#closing !== undefined) return;
    this.close({ transfer: false }).catch(() => {}); // Any other caller of `close` gets the error.
    realTimers.nextTick(() => this.emit('error', error));
  }

  listNodes(): ReadonlyMap<string, RslNode> {
    const running = [...this.#nodes].filter(([, node]) => isRunning(node));
    return new Map<string, unknown>(running) as ReadonlyMap<string, RslNode>;
  }

  listGroups(): string[] {
    if (this.#closing !== undefined) throw closedError();
    return this.#parts.storage.list();
  }

  async deleteGroup(group: string): Promise<boolean> {
    checkGroup(group);
    return this.#runInOrder(group, async () => {
      const node = this.#nodes.get(group);
      if (node !== undefined) await closeNode(node);
      return this.#parts.storage.delete(group);
    });
  }

  async restoreBackup(options: HostedRestoreOptions): Promise<RestoredBackup> {
    checkOptionNames(options, { group: true, backup: true, slot: true });
    checkGroup(options.group);
    const copy = { ...options };
    return this.#runInOrder(copy.group, () => this.#parts.storage.restore(copy));
  }

  directoryOf(group: string): string {
    checkGroup(group);
    return this.#parts.storage.directoryOf(group);
  }

  reloadUsers(contents: string | Uint8Array): void {
    reloadUsers(this.#parts.settings.users, contents);
  }

  /** Runs `call` after the earlier calls for `group`, unless the host is closing by then. */
  #runInOrder<T>(group: string, call: () => Promise<T>): Promise<T> {
    const result = (this.#lastCalls.get(group) ?? Promise.resolve()).then(() =>
      this.#closing === undefined ? call() : Promise.reject(closedError()),
    );
    const forget = (): void => {
      if (this.#lastCalls.get(group) === ended) this.#lastCalls.delete(group);
    };
    const ended = result.then(forget, forget);
    this.#lastCalls.set(group, ended);
    return result;
  }

  async close(options: CloseOptions = {}): Promise<void> {
    checkCloseOptions(options);
    this.#closing ??= this.#close(options);
    return this.#closing;
  }

  [Symbol.asyncDispose](): Promise<void> {
    return this.close();
  }

  async #close(options: CloseOptions): Promise<void> {
    const closings = [...this.#nodes.values()].map((node) => closeNode(node, options));
    // Close the port even if a node fails to close, and report that error afterwards.
    await Promise.allSettled([...closings, ...this.#lastCalls.values()]);
    await this.#parts.close();
    await Promise.all(closings);
  }
}

/** Also waits for `ended`, after which the node writes no more files, such as a failure report. */
async function closeNode(node: RunningNode, options?: CloseOptions): Promise<void> {
  await node.close(options);
  const { ended } = node.replica;
  if (!ended.aborted) await once(ended, 'abort');
}
