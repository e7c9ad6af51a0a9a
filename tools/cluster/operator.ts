/** Whoever changes the members: asks servers that are up, as `rsl-server members` does. */
import type { MembersState } from '../../apps/server/src/members/members-desk.ts';
import { type Reply, ReplyError, RespConnection } from './resp-connection.ts';
import type { Server } from './servers.ts';

const askMs = 2_000;
const changeMs = 30_000;
const tryMs = 120_000;

export class Operator {
  readonly #servers: readonly Server[];
  /** What was refused or lost on the way, and asked again. */
  readonly repeated: string[] = [];

  constructor(servers: readonly Server[]) {
    this.#servers = servers;
  }

  /** As the server in the newest configuration sees it. */
  async state(): Promise<MembersState | undefined> {
    const states = await Promise.all(
      this.#servers
        .filter(({ isRunning }) => isRunning)
        .map(async (server) => {
          const reply = await ask(server, ['RSL.MEMBERS', 'LIST'], askMs).catch(() => null);
          return typeof reply === 'string' ? (JSON.parse(reply) as MembersState | null) : null;
        }),
    );
    const known = states.filter((state) => state !== null);
    return known.sort((a, b) => b.number - a.number)[0];
  }

  /** Until these are the members, and nobody needs those before them. */
  async change(to: readonly number[]): Promise<void> {
    const giveUpMs = performance.now() + tryMs;
    while (performance.now() < giveUpMs) {
      const state = await this.state();
      const words = state && wordsFor(state, to, this.#servers);
      if (words?.length === 0) return;
      const asked = this.#servers.find(({ id, isRunning }) => isRunning && isMember(state, id));
      if (words !== undefined && asked !== undefined) await this.#ask(asked, words);
      else await new Promise((resolve) => setTimeout(resolve, 50));
    }
    const why = this.repeated.slice(-3).join('; ');
    throw new Error(`after ${tryMs} ms the members are not ${to.join(', ')}: ${why}`);
  }

  async #ask(server: Server, words: readonly string[]): Promise<void> {
    const all = ['RSL.MEMBERS', ...words, 'TIMEOUT', String(changeMs)];
    const why = await ask(server, all, changeMs + askMs).then(
      (reply) => (reply instanceof ReplyError ? reply.text : undefined),
      (error: Error) => error.message,
    );
    if (why === undefined) return;
    this.repeated.push(why);
    await new Promise((resolve) => setTimeout(resolve, 50));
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

async function ask(server: Server, words: readonly string[], withinMs: number): Promise<Reply> {
  const connection = await RespConnection.open(server.endpoint, askMs);
  try {
    return await connection.call(words, withinMs);
  } finally {
    connection.close();
  }
}
