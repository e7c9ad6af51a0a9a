/** Changes the membership of a test cluster as `rsl members` does. */
import type { MembersChange } from '@rsl/node/internal';
import type { MembersState } from '@rsl/node/internal';
import pWaitFor from 'p-wait-for';
import { hangTimeoutMs } from './deadline.ts';
import type { ServerProcess } from './servers.ts';

/** A server stops waiting for a change after this time, and the operator retries. */
const changeTimeoutMs = 30_000;

export class MembershipOperator {
  readonly #servers: readonly ServerProcess[];
  /** The errors of failed requests, each of which was retried. */
  readonly retriedErrors: string[] = [];

  constructor(servers: readonly ServerProcess[]) {
    this.#servers = servers;
  }

  /** Returns the membership according to the running server with the latest configuration. */
  async fetchMembership(): Promise<MembersState | undefined> {
    const states = await Promise.all(
      this.#servers
        .filter(({ isRunning }) => isRunning)
        .map((server) => server.call('members.list').catch(() => null)),
    );
    const known = states.filter((state) => state !== null);
    return known.sort((a, b) => b.number - a.number)[0];
  }

  /** Retries until exactly `to` are the members and the previous members are no longer needed. */
  async changeMembers(to: readonly number[]): Promise<void> {
    const isChanged = async (): Promise<boolean> => {
      const state = await this.fetchMembership();
      const args = state && planChange(state, to, this.#servers);
      if (args === 'done') return true;
      const target = this.#servers.find(({ id, isRunning }) => isRunning && isMember(state, id));
      if (args !== undefined && target !== undefined) await this.#requestChange(target, args);
      return false;
    };
    const fallback = (): never => {
      const errors = this.retriedErrors.slice(-3).join('; ');
      const seconds = hangTimeoutMs / 1_000;
      const summary = `The members did not change to ${to.join(', ')} within ${seconds} s.`;
      throw new Error(`${summary} Last errors: ${errors}`);
    };
    await pWaitFor(isChanged, { interval: 50, timeout: { milliseconds: hangTimeoutMs, fallback } });
  }

  async #requestChange(server: ServerProcess, args: MembersChange): Promise<void> {
    await server
      .call('members.change', args, { timeoutMs: changeTimeoutMs })
      .catch((error: Error) => this.retriedErrors.push(error.message));
  }
}

const isMember = (state: MembersState | undefined, id: number): boolean =>
  state?.members.some((member) => member.id === id && member.role !== 'non-member') ?? false;

/**
 * Returns the next change, `done` if the change is complete,
 * or undefined if the members are correct but some of them are still catching up.
 */
function planChange(
  state: MembersState,
  to: readonly number[],
  servers: readonly ServerProcess[],
): MembersChange | 'done' | undefined {
  const current = servers.map(({ id }) => id).filter((id) => isMember(state, id));
  const remove = current.filter((id) => !to.includes(id));
  const added = servers.filter(({ id }) => to.includes(id) && !current.includes(id));
  const add = Object.fromEntries(added.map(({ address, id }) => [id, address]));
  if (remove.length + added.length > 0) return { remove, add };
  return state.waitingFor.length === 0 ? 'done' : undefined;
}
