/** Timers, side effects, sessions, and commands that each take a slot of the log. */
import { open } from 'node:fs/promises';
import net from 'node:net';
import { loopback, ping, serveEcho } from '../echo-server.ts';
import { times } from '../machines/rows.ts';
import { worker } from '../machines/worker.ts';
import { type NodeWithClient, patient, startWithClient, thenClose } from '../nodes.ts';
import { formatCount, type Section } from '../section.ts';
import { repeat, repeatSync, throughJson } from '../timing.ts';

type Ends = NodeWithClient<typeof worker>;

/** Counts the calls of `tick`. */
class Countdown {
  #remaining = 0;
  #onZero = (): void => {};

  readonly tick = (_payload?: unknown): void => {
    this.#remaining -= 1;
    if (this.#remaining === 0) this.#onZero();
  };

  /** Resolves with `count`, once `begin` has caused that many ticks. */
  async run(count: number, begin: () => unknown): Promise<number> {
    this.#remaining = count;
    await Promise.all([new Promise<void>((resolve) => (this.#onZero = resolve)), begin()]);
    return count - this.#remaining;
  }
}

export async function run(section: Section): Promise<void> {
  const countdown = new Countdown();
  const send = async (): Promise<void> => countdown.tick();
  const ends = await startWithClient(section, worker, { effects: { send } });
  await measureLaterWork(section, ends, countdown);
  await measureSingleCalls(section, ends);
}

async function measureLaterWork(section: Section, { node }: Ends, countdown: Countdown) {
  const { commands, watch } = node;
  const { tick } = countdown;
  const count = section.scaled(500);
  const options = { count, rounds: 8 };
  const fireTimers = async (): Promise<number | undefined> => {
    const goal = await commands.schedule(count, patient);
    for await (const fired of watch.fired(undefined, patient)) if (fired >= goal) return fired;
    return undefined;
  };
  await section.measure(`a timer, set and fired, ${formatCount(count)} at a time`, {
    rsl: repeat(fireTimers, options),
    floor: repeat(() => countdown.run(count, () => times(count, () => setTimeout(tick))), options),
  });
  await section.measure('a timer, set and canceled', {
    rsl: repeat(() => commands.scheduleAndCancel(count, patient), options),
    floor: repeatSync(() => clearTimeout(setTimeout(tick, 60_000))),
    expected: count,
  });
  const send = (i: number) => setImmediate(tick, throughJson({ to: `user-${i}`, text: 'hello' }));
  await section.measure(`an effect, recorded and run, ${formatCount(count)} at a time`, {
    rsl: repeat(() => countdown.run(count, () => commands.record(count, patient)), options),
    floor: repeat(() => countdown.run(count, () => times(count, send)), options),
  });
}

async function measureSingleCalls(section: Section, { client, node }: Ends): Promise<void> {
  const call = (): Promise<string> => node.commands.ping(undefined, patient);
  const useSession = async (): Promise<string> => {
    const session = await node.openSession();
    return thenClose(session, session.commands.ping(undefined, patient));
  };
  const width = section.scaled(20);
  await section.measure('a session opened, used and closed (floor: three commands)', {
    rsl: repeat(useSession, { width }),
    floor: repeat(() => call().then(call).then(call), { width }),
  });

  const file = await open(section.newPath(), 'w');
  const append = (): Promise<void> => file.write('a command\n').then(() => file.datasync());
  await section.measure('one command at a time, node (floor: append and fdatasync)', {
    rsl: repeat(() => node.commands.ping(), { rounds: 14 }),
    floor: repeat(append),
    expected: 'pong',
  });
  const socket = net.connect(await serveEcho(net.createServer(), append), loopback).setNoDelay();
  await section.measure('one command at a time, client (floor: TCP echo and fdatasync)', {
    rsl: repeat(() => client.commands.ping(), { rounds: 14 }),
    floor: repeat(() => ping(socket)),
    expected: 'pong',
  });
}
