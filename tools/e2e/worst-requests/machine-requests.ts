/** Three processes that run a machine from `defineMachine`, and the costliest calls to them. */
import { type ChildProcess, fork } from 'node:child_process';
import { once } from 'node:events';
import { join } from 'node:path';
import { type Client, connectClient } from '@rsl/client';
import {
  container,
  encodeCall,
  worstAccepted,
  worstRefused,
} from '@rsl/fixtures/machine/worst-arguments.ts';
import { machineCodec } from '@rsl/machine';
import { tags } from '@rsl/machine/src/values/tokens.ts';
import { silentLogger } from '@rsl/node';
import { tcpConnector } from '@rsl/transport-tcp';
import pWaitFor from 'p-wait-for';
import { hangTimeoutMs, waitOptions } from '../../cluster/deadline.ts';
import { freePortRange } from '../../cluster/ports.ts';
import type { Group, PreparedRequest, Target, WorstRequest } from './target.ts';

type Method = 'propose' | 'query';

const callOptions = { timeoutMs: hangTimeoutMs };

const connectTo = (address: string): Client =>
  connectClient({
    group: 'default',
    addresses: [address],
    connector: tcpConnector(),
    connectTo: 'any',
    logger: silentLogger,
  });

class MachineGroup implements Group {
  readonly #addresses: readonly string[];
  readonly #processes: readonly ChildProcess[];
  readonly #clients: readonly Client[];
  #leaderIndex = 0;

  constructor(firstPort: number, directory: string, environment: Readonly<Record<string, string>>) {
    this.#addresses = [0, 1, 2].map((i) => `127.0.0.1:${firstPort + i}`);
    const members = Object.fromEntries(this.#addresses.map((address, i) => [i + 1, address]));
    this.#processes = [1, 2, 3].map((id) => {
      const options = JSON.stringify({ id, members, dataDir: join(directory, `${id}`) });
      const env = { ...process.env, ...environment };
      const stdio = ['ignore' as const, 'ignore' as const, 'ignore' as const, 'ipc' as const];
      return fork(new URL('machine-node.ts', import.meta.url), [options], { env, stdio });
    });
    this.#clients = this.#addresses.map(connectTo);
  }

  get pids(): readonly number[] {
    return this.#processes.map(({ pid }) => pid as number);
  }

  async reset(): Promise<number> {
    const isLed = async (): Promise<boolean> => {
      const leaders = new Set((await this.#fetchStatuses()).map(({ leader }) => leader ?? 0));
      this.#leaderIndex = Math.min(...leaders) - 1;
      return leaders.size === 1 && this.#leaderIndex >= 0;
    };
    await pWaitFor(isLed, waitOptions('a leader'));
    return this.#leaderIndex;
  }

  #fetchStatuses() {
    return Promise.all(this.#clients.map((client) => client.status(callOptions)));
  }

  async fetchBallot(): Promise<string> {
    return JSON.stringify((await this.#fetchStatuses()).map(({ ballot }) => ballot));
  }

  ping(index: number): Promise<unknown> {
    return (this.#clients[index] as Client).status(callOptions);
  }

  async close(): Promise<void> {
    await Promise.all(this.#clients.map((client) => client.close()));
    const running = this.#processes.filter((child) => child.kill('SIGKILL'));
    await Promise.all(running.map((child) => once(child, 'exit')));
  }

  /** Prepares to send `count` copies of a call at once. The client packs them into few frames. */
  prepare(method: Method, call: Uint8Array, count: number): PreparedRequest {
    const send = async (): Promise<string> => {
      const client = connectTo(this.#addresses[this.#leaderIndex] as string);
      const calls = Array.from({ length: count }, () => client[method](call, callOptions));
      await Promise.allSettled(calls);
      await client.close();
      return String(machineCodec().decodeResult(await (calls.at(-1) as Promise<Uint8Array>)));
    };
    return { bytes: count * call.length, send };
  }
}

const request = (
  title: string,
  [method, name]: readonly [Method, string],
  argument: () => unknown[],
  count = 1,
): WorstRequest<MachineGroup> => ({
  name: `${method === 'query' ? 'query' : 'command'}: ${title}`,
  prepare: async (group) => group.prepare(method, encodeCall(name, argument()), count),
});

const repeat = (length: number, item: unknown[]) => () =>
  container(tags.array, Array<unknown[]>(length).fill(item));
const emptyObject = [null, tags.object, 0];
const validRow = [
  null,
  tags.object,
  20,
  ...'abcdefghij'.split('').flatMap((name) => [name, 'text']),
];
const withIndexes = (...names: number[]): unknown[] =>
  container(
    tags.object,
    names.flatMap((name) => [[`${name}`], [0]]),
  );
const worstArguments = Object.entries(worstAccepted).concat(
  Object.entries(worstRefused).map(([title, [argument]]) => [title, argument]),
);

export const machineTarget: Target<MachineGroup> = {
  name: 'defineMachine',
  start: async (directory, environment) =>
    new MachineGroup(await freePortRange(3), directory, environment),
  requests: [
    ...worstArguments.map(([title, argument]) => request(title, ['propose', 'take'], argument)),
    ...Object.entries(worstAccepted).map(([title, argument]) =>
      request(`schema, ${title}`, ['propose', 'takeAny'], argument),
    ),
    request('schema, valid rows', ['propose', 'takeRows'], repeat(2_700, validRow)),
    request('schema, a buffer as an object', ['propose', 'takeStrict'], () => [
      null,
      tags.binary,
      'Buffer',
      new Uint8Array(1_000_000),
    ]),
    request('schema, empty rows', ['propose', 'takeRows'], repeat(20_750, emptyObject)),
    request('schema, small invalid calls', ['propose', 'takeRows'], repeat(340, emptyObject), 250),
    request('schema, copied indexes', ['propose', 'takeRecords'], repeat(1_950, withIndexes(1023))),
    request(
      'schema, copied small indexes',
      ['propose', 'takeRecords'],
      repeat(6_900, withIndexes(33)),
    ),
    request('unknown names', ['propose', 'x'.repeat(64)], () => [0], 1_024),
    request('8 MiB of empty maps', ['query', 'take'], repeat(2_700_000, [null, tags.map, 0])),
    request('8 MiB of text', ['query', 'take'], repeat(62_000, ['é'.repeat(64)])),
    request(
      'objects of many shapes',
      ['query', 'take'],
      worstAccepted['objects that all differ in shape'] as () => unknown[],
    ),
    request('unknown names', ['query', 'x'.repeat(64)], () => [0], 1_024),
    request('slow handlers', ['query', 'scan'], () => [0], 1_024),
  ],
};
