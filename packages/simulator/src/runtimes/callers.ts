/** Calls and watches the ledger, in the processes of the members and from remote clients. */
import { ApplicationError, RslError, silentLogger } from '@rsl/core';
import { connect } from '@rsl/node';
import type { SeededRandom } from '@rsl/testing';
import { check } from '../checkers/check.ts';
import { groupName } from '../nodes/data-directory.ts';
import { Host, type HostProcess } from '../system/host.ts';
import type { Answer } from './answer-checker.ts';
import type { AppendKind, Head, LedgerMachine } from './ledger-machine.ts';
import type { RuntimeGroup } from './runtime-group.ts';
import type { LedgerNode, RuntimeMember } from './runtime-member.ts';

export interface Caller {
  readonly name: string;
  readonly running: HostProcess;
  readonly api: Pick<LedgerNode, 'commands' | 'queries' | 'watch'>;
  /** Returns the member that answers the caller at present. */
  readonly member: () => RuntimeMember;
}

const timeoutMs = 2_000;

export class Callers {
  readonly #group: RuntimeGroup;
  readonly #callers: Caller[] = [];
  /** The last value of each watch that is open. */
  readonly #watched = new Map<Caller, Head | undefined>();
  readonly #pendingCommands = new Map<number, Caller>();
  #lastId = 0;

  constructor(group: RuntimeGroup) {
    this.#group = group;
  }

  /** The callers whose processes are running. */
  get running(): readonly Caller[] {
    return this.#callers.filter(({ running }) => !running.isKilled);
  }

  get hasPendingCommands(): boolean {
    return [...this.#pendingCommands.values()].some(({ running }) => !running.isKilled);
  }

  addLocal(member: RuntimeMember, api: LedgerNode, running: HostProcess): Caller {
    const caller = { name: 'a local caller', running, api, member: () => member };
    this.#callers.push(caller);
    return caller;
  }

  /** Adds a client that is given the addresses of `members`. */
  addRemote(members: readonly RuntimeMember[], random: SeededRandom): Caller {
    const { all, network } = this.#group;
    const host = new Host(network, `127.0.2.${this.#callers.length + 1}`, random);
    const running = host.spawn();
    const addresses = members.map(({ address }) => address);
    const options = { group: groupName, addresses, logger: silentLogger, clock: running, random };
    const api = running.enter(() => connect<LedgerMachine>(options));
    let latest = members[0] as RuntimeMember;
    const member = (): RuntimeMember => {
      const connection = [...network.connections].findLast(({ dialer }) => dialer.host === host);
      return (latest = all.find((one) => one.host === connection?.listener.host) ?? latest);
    };
    const caller = { name: `client ${host.ip}`, running, api, member };
    this.#callers.push(caller);
    return caller;
  }

  /** Resolves with the error, unless the command gets a result or an `ApplicationError`. */
  append(caller: Caller, kind: AppendKind, hasEffect = false): Promise<RslError | undefined> {
    const id = (this.#lastId += 1);
    this.#pendingCommands.set(id, caller);
    return this.#call(caller, async () => {
      try {
        const head = await caller.api.commands.append({ id, kind, hasEffect }, { timeoutMs });
        return { kind: 'result', head, id };
      } catch (error) {
        if (error instanceof ApplicationError)
          return { kind: 'error', head: error.data as Head, id };
        if ((error as RslError).outcome === 'not-executed') this.#group.answers.onNotExecuted(id);
        throw error;
      } finally {
        this.#pendingCommands.delete(id);
      }
    });
  }

  query(caller: Caller, kind: 'linearizable' | 'atLeast'): Promise<RslError | undefined> {
    const { newest } = this.#group.answers;
    const consistency = kind === 'atLeast' ? { atLeast: newest.slot } : kind;
    return this.#call(caller, async () => {
      const head = await caller.api.queries.head(undefined, { consistency, timeoutMs });
      check(head.length >= newest.length, () => {
        const lengths = `${head.length} entries, after an answer with ${newest.length}`;
        return `an answer changed: a query (${kind}) of ${caller.name} found ${lengths}`;
      });
      return { kind, head };
    });
  }

  /** Watches the head of the ledger, and again after each error, while the process runs. */
  watch(caller: Caller): void {
    this.#watched.set(caller, undefined);
    void this.#call(caller, async () => {
      for await (const head of caller.api.watch.head()) {
        if (caller.running.isKilled) break;
        this.#watched.set(caller, head);
        this.#group.onAnswer(caller.member(), { kind: 'watch', head }, caller.name);
      }
      return undefined;
    }).then(() => caller.running.schedule(200, () => this.watch(caller)));
  }

  haveWatchesReached(length: number): boolean {
    return [...this.#watched].every(
      ([{ running }, head]) => running.isKilled || head?.length === length,
    );
  }

  async #call(
    caller: Caller,
    run: () => Promise<Omit<Answer, 'origin'> | undefined>,
  ): Promise<RslError | undefined> {
    const group = this.#group;
    try {
      const answer = await caller.running.call(run);
      if (answer !== undefined && !caller.running.isKilled)
        group.onAnswer(caller.member(), answer, caller.name);
      return undefined;
    } catch (error) {
      if (!(error instanceof RslError)) group.timeline.fail(error);
      group.count('failed calls');
      return error as RslError;
    }
  }
}
