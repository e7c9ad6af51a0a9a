/** Whoever changes the members: asks servers that are up, as `rsl-server members` does. */
import pWaitFor from 'p-wait-for';
import type { MembersState } from '../../apps/server/src/members/members-desk.ts';
import { ask, ErrorReply } from './connection.ts';
import { hangMs } from './deadline.ts';
import type { Server } from './servers.ts';

/** A server stops waiting for a change after this time, and the operator asks again. */
const changeMs = 30_000;

export class Operator {
  readonly #servers: readonly Server[];
  /** What was refused or lost on the way, and asked again. */
  readonly repeated: string[] = [];

  constructor(servers: readonly Server[]) {
    this.#servers = servers;
  }

  /** As the server in the newest configuration sees it. */
  async state(): Promise<MembersState | undefined> {
    const list = ['RSL.MEMBERS', 'LIST'];
    const states = await Promise.all(
      this.#servers
        .filter(({ isRunning }) => isRunning)
        .map(async (server) => {
          const reply = await ask(server.endpoint, list, hangMs).catch(() => null);
          return typeof reply === 'string' ? (JSON.parse(reply) as MembersState | null) : null;
        }),
    );
    const known = states.filter((state) => state !== null);
    return known.sort((a, b) => b.number - a.number)[0];
  }

  /** Until these are the members, and nobody needs those before them. */
  async change(to: readonly number[]): Promise<void> {
    const isChanged = async (): Promise<boolean> => {
      const state = await this.state();
      const words = state && wordsFor(state, to, this.#servers);
      if (words?.length === 0) return true;
      const asked = this.#servers.find(({ id, isRunning }) => isRunning && isMember(state, id));
      if (words !== undefined && asked !== undefined) await this.#ask(asked, words);
      return false;
    };
    const fallback = (): never => {
      const errors = this.repeated.slice(-3).join('; ');
      const what = `The members did not change to ${to.join(', ')} within ${hangMs / 1_000} s.`;
      throw new Error(`${what} Last errors: ${errors}`);
    };
    await pWaitFor(isChanged, { interval: 50, timeout: { milliseconds: hangMs, fallback } });
  }

  async #ask(server: Server, words: readonly string[]): Promise<void> {
    const all = ['RSL.MEMBERS', ...words, 'TIMEOUT', String(changeMs)];
    const why = await ask(server.endpoint, all, hangMs).then(
      (reply) => (reply instanceof ErrorReply ? reply.text : undefined),
      (error: Error) => error.message,
    );
    if (why !== undefined) this.repeated.push(why);
  }
}

const isMember = (state: MembersState | undefined, id: number): boolean =>
  state?.members.some((member) => member.id === id && member.role !== 'newcomer') ?? false;

/** Nothing if they are the members, and hold everything; undefined: wait. */
function wordsFor(
  state: MembersState,
  to: readonly number[],
  servers: readonly Server[],
): readonly string[] | undefined {
  const now = servers.map(({ id }) => id).filter((id) => isMember(state, id));
  const old = now.filter((id) => !to.includes(id)).join(',');
  const added = servers.filter(({ id }) => to.includes(id) && !now.includes(id));
  const news = added.map(({ member }) => member).join(',');
  if (old !== '' && news !== '') return ['REPLACE', old, news];
  if (old !== '') return ['REMOVE', old];
  if (news !== '') return ['ADD', news];
  return state.awaits.length === 0 ? [] : undefined;
}
