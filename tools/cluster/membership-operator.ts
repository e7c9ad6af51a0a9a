/** Changes the membership of a test cluster with RSL.MEMBERS, as `rsl-server members` does. */
import pWaitFor from 'p-wait-for';
import type { MembersState } from '../../apps/server/src/members/members-admin.ts';
import { connectAndSend, ErrorReply } from './connection.ts';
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
    const list = ['RSL.MEMBERS', 'LIST'];
    const states = await Promise.all(
      this.#servers
        .filter(({ isRunning }) => isRunning)
        .map(async (server) => {
          const reply = await connectAndSend(server.endpoint, list, hangTimeoutMs).catch(
            () => null,
          );
          return typeof reply === 'string' ? (JSON.parse(reply) as MembersState | null) : null;
        }),
    );
    const known = states.filter((state) => state !== null);
    return known.sort((a, b) => b.number - a.number)[0];
  }

  /** True if the server answers its clients, whether or not it is a member. */
  isAnswering({ endpoint }: ServerProcess): Promise<boolean> {
    return connectAndSend(endpoint, ['RSL.MEMBERS', 'LIST'], hangTimeoutMs).then(
      () => true,
      () => false,
    );
  }

  /** Retries until exactly `to` are the members and the previous members are no longer needed. */
  async changeMembers(to: readonly number[]): Promise<void> {
    const isChanged = async (): Promise<boolean> => {
      const state = await this.fetchMembership();
      const args = state && planChange(state, to, this.#servers);
      if (args?.length === 0) return true;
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

  async #requestChange(server: ServerProcess, args: readonly string[]): Promise<void> {
    const command = ['RSL.MEMBERS', ...args, 'TIMEOUT', String(changeTimeoutMs)];
    const failure = await connectAndSend(server.endpoint, command, hangTimeoutMs).then(
      (reply) => (reply instanceof ErrorReply ? reply.text : undefined),
      (error: Error) => error.message,
    );
    if (failure !== undefined) this.retriedErrors.push(failure);
  }
}

const isMember = (state: MembersState | undefined, id: number): boolean =>
  state?.members.some((member) => member.id === id && member.role !== 'non-member') ?? false;

/**
 * Returns the arguments of the next RSL.MEMBERS command: an empty array if the change is complete,
 * or undefined if the members are correct but some of them are still catching up.
 */
function planChange(
  state: MembersState,
  to: readonly number[],
  servers: readonly ServerProcess[],
): readonly string[] | undefined {
  const current = servers.map(({ id }) => id).filter((id) => isMember(state, id));
  const toRemove = current.filter((id) => !to.includes(id)).join(',');
  const added = servers.filter(({ id }) => to.includes(id) && !current.includes(id));
  const toAdd = added.map(({ memberSpec }) => memberSpec).join(',');
  if (toRemove !== '' && toAdd !== '') return ['REPLACE', toRemove, toAdd];
  if (toRemove !== '') return ['REMOVE', toRemove];
  if (toAdd !== '') return ['ADD', toAdd];
  return state.waitingFor.length === 0 ? [] : undefined;
}
