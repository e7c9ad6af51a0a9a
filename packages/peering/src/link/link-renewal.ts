/**
 * Reopens the links that use outdated TLS settings, such as our previous certificate. A *link* is
 * the pair of connections (`votes` and `bulk`) to another process.
 *
 * The links are reopened one at a time, so that the other peers stay reachable. If they were not
 * reopened, replacing the CA would eventually close all of them at once.
 */
import type { TransportContext } from '../connection/context.ts';
import type { Link } from './link.ts';
import type { RemoteProcess } from './remote-process.ts';

interface Renewal {
  readonly processId: string;
  readonly remote: string;
  /** How many channels (one per group) must reopen before the link counts as reconnected. */
  readonly channelCount: number;
  readonly deadlineMs: number;
}

export class LinkRenewal {
  readonly #context: TransportContext;
  readonly #processes: ReadonlyMap<string, RemoteProcess>;
  /** The links still to reopen. */
  readonly #remaining = new Set<Link>();
  #current: Renewal | undefined;
  #onDone: (() => void)[] = [];

  constructor(context: TransportContext, processes: ReadonlyMap<string, RemoteProcess>) {
    this.#context = context;
    this.#processes = processes;
  }

  /** Starts reopening the outdated links. Resolves when all have reconnected or one times out. */
  start(): Promise<void> {
    for (const { link } of this.#processes.values())
      if (link?.votesLane.security?.isOutdated === true) this.#remaining.add(link);
    if (this.#remaining.size === 0 && this.#current === undefined) return Promise.resolve();
    return new Promise((resolve) => void this.#onDone.push(resolve));
  }

  tick(): void {
    if (this.#onDone.length === 0) return;
    const { log, settings, time } = this.#context;
    const current = this.#current;
    if (current !== undefined && this.#countChannels(current.processId) < current.channelCount) {
      if (time.nowMs < current.deadlineMs) return;
      // The peers may be refusing the new settings. Stop here, so that this replica stays connected
      // through the remaining links.
      const message = 'a peer did not reconnect after TLS was reloaded; keeping the other links';
      log.writeLimited('warn', 'renewal', { remote: current.remote }, message);
      return this.stop();
    }
    for (const { link, processId } of this.#processes.values()) {
      if (link === undefined || !this.#remaining.delete(link)) continue;
      const channelCount = this.#countChannels(processId);
      const deadlineMs = time.nowMs + settings.handshakeTimeoutMs + 2 * link.setupMs;
      this.#current = { processId, remote: link.votesLane.remote, channelCount, deadlineMs };
      return link.abort('reconnecting with new TLS settings');
    }
    this.stop();
  }

  stop(): void {
    this.#current = undefined;
    this.#remaining.clear();
    for (const resolve of this.#onDone.splice(0)) resolve();
  }

  #countChannels(processId: string): number {
    let count = 0;
    for (const remote of this.#processes.values())
      if (remote.processId === processId) count += remote.link?.upChannelCount ?? 0;
    return count;
  }
}
