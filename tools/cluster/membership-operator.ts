/** Whoever changes the members: asks servers that are up, as `rsl-server members` does. */
import pWaitFor from 'p-wait-for';
import type { MembersState } from '../../apps/server/src/members/members-admin.ts';
import { connectAndSend, ErrorReply } from './connection.ts';
import { hangTimeoutMs } from './deadline.ts';
import type { ServerProcess } from './servers.ts';

/** A server stops waiting for a change after this time, and the operator asks again. */
const changeMs = 30_000;

export class MembershipOperator {
  readonly #servers: readonly ServerProcess[];
  /** What was refused or lost on the way, and asked again. */
  readonly retriedErrors: string[] = [];

  constructor(servers: readonly ServerProcess[]) {
    this.#servers = servers;
  }

  /** As the server in the newest configuration sees it. */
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

  /** Until these are the members, and nobody needs those before them. */
  async changeMembers(to: readonly number[]): Promise<void> {
    const isChanged = async (): Promise<boolean> => {
      const state = await this.fetchMembership();
      const words = state && wordsFor(state, to, this.#servers);
      if (words?.length === 0) return true;
      const asked = this.#servers.find(({ id, isRunning }) => isRunning && isMember(state, id));
      if (words !== undefined && asked !== undefined) await this.#ask(asked, words);
      return false;
    };
    const fallback = (): never => {
      const errors = this.retriedErrors.slice(-3).join('; ');
      const what = `The members did not change to ${to.join(', ')} within ${hangTimeoutMs / 1_000} s.`;
      throw new Error(`${what} Last errors: ${errors}`);
    };
    await pWaitFor(isChanged, { interval: 50, timeout: { milliseconds: hangTimeoutMs, fallback } });
  }

  async #ask(server: ServerProcess, words: readonly string[]): Promise<void> {
    const all = ['RSL.MEMBERS', ...words, 'TIMEOUT', String(changeMs)];
    const why = await connectAndSend(server.endpoint, all, hangTimeoutMs).then(
      (reply) => (reply instanceof ErrorReply ? reply.text : undefined),
      (error: Error) => error.message,
    );
    if (why !== undefined) this.retriedErrors.push(why);
  }
}

const isMember = (state: MembersState | undefined, id: number): boolean =>
  state?.members.some((member) => member.id === id && member.role !== 'non-member') ?? false;

/** Nothing if they are the members, and hold everything; undefined: wait. */
function wordsFor(
  state: MembersState,
  to: readonly number[],
  servers: readonly ServerProcess[],
): readonly string[] | undefined {
  const now = servers.map(({ id }) => id).filter((id) => isMember(state, id));
  const old = now.filter((id) => !to.includes(id)).join(',');
  const added = servers.filter(({ id }) => to.includes(id) && !now.includes(id));
  const news = added.map(({ memberSpec }) => memberSpec).join(',');
  if (old !== '' && news !== '') return ['REPLACE', old, news];
  if (old !== '') return ['REMOVE', old];
  if (news !== '') return ['ADD', news];
  return state.waitingFor.length === 0 ? [] : undefined;
}
