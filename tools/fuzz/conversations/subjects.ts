/** What differs between the programs under test: a node with a typed machine, and rsl-server. */
import { readFileSync } from 'node:fs';
import { fileURLToPath } from 'node:url';
import { MachineCodec } from '@rsl/machine/src/codec/machine-codec.ts';
import { multicallHeader } from '@rsl/machine/src/codec/multicall-format.ts';
import { ValueListWriter } from '@rsl/machine/src/codec/value-lists.ts';
import { packTokens } from '@rsl/machine/src/values/tokens.ts';
import { connect, connectAdmin, silentLogger } from '@rsl/node';
import { type Command, textCodec } from '@rsl/server/codec';
import { Redis } from 'ioredis';
import pWaitFor from 'p-wait-for';
import { atMostOnceOptions } from '../../cluster/connection.ts';
import { hangTimeoutMs, waitOptions } from '../../cluster/deadline.ts';
import { type ServerProcess, serverProgramPath } from '../../cluster/servers.ts';
import { type Client, frameClient, respClient, typedClient } from './clients.ts';
import { type Call, machineCommand, machineQuery, serverCommand, type Shape } from './requests.ts';

/** An admin's connection to the first node. It does nothing extreme. */
export interface Bystander {
  /** The clients that can talk to this program, each with the port that it uses. */
  readonly clients: readonly (readonly [Client, 'clientPort' | 'peerPort'])[];
  createGroup(): Promise<unknown>;
  /** Writes a few bytes. Resolves if the replicated data is too close to its limit for that. */
  write(): Promise<unknown>;
  /** Deletes all data. */
  clear(): Promise<unknown>;
  /** The replicated memory that `clear` leaves while clients are connected, such as waiters. */
  replicatedBytes(): Promise<number>;
  close(): unknown;
}

export interface Subject {
  readonly name: string;
  readonly program: string;
  connect(node: ServerProcess): Promise<Bystander>;
}

export const password = 'a password for fuzzing';
const auth = { username: 'bystander', password };

/** The codecs refuse some requests. The node then gets an empty one. */
const encoded =
  <Request>(shape: Shape<Request>, encode: (request: Request) => Uint8Array): Shape<Uint8Array> =>
  (extremes) => {
    const next = shape(extremes);
    return () => {
      try {
        return new Uint8Array(encode(next()));
      } catch {
        return new Uint8Array(0);
      }
    };
  };

const codec = new MachineCodec();
const encodeCall = (call: Call): Uint8Array => codec.encodeCommand(call);

/** Unlike `connect`, this packs as many calls as it can, however costly they are. */
const multicall: Shape<ValueListWriter> = (extremes) => {
  const [next, count] = [machineCommand(extremes), extremes.count(256)];
  return () => {
    const { args, name } = next();
    const writer = new ValueListWriter(multicallHeader, Infinity);
    writer.add(codec.tokenizeCall(name, args));
    // Only so small an argument leaves room for many calls.
    for (let i = 1; i < count; i += 1) writer.add(codec.tokenizeCall(name, { keys: [] }));
    return writer;
  };
};

const machine: Subject = {
  name: 'startNode',
  program: fileURLToPath(new URL('machine-node.mjs', import.meta.url)),
  async connect({ options: { logFile, peerPort }, pid }) {
    await pWaitFor(
      () => readFileSync(logFile, 'utf8').includes('listening'),
      waitOptions('a node'),
    );
    const client = connect({ addresses: [`127.0.0.1:${peerPort}`], auth, logger: silentLogger });
    const commands = client.commands as Record<'beat' | 'clear', () => Promise<unknown>>;
    const query = encoded(machineQuery, encodeCall);
    const clients = [
      encoded(machineCommand, encodeCall),
      encoded(multicall, (list) => packTokens(list.end())),
    ]
      .map((command) => frameClient(command, query))
      .concat(typedClient);
    return {
      clients: clients.map((one) => [one, 'peerPort']),
      createGroup: async () => process.kill(pid, 'SIGUSR2'),
      write: () => commands.beat(),
      clear: () => commands.clear(),
      replicatedBytes: async () => 0,
      close: () => client.close(),
    };
  },
};

const server: Subject = {
  name: 'rsl-server',
  program: serverProgramPath('production'),
  async connect({ address, endpoint }) {
    const redis = new Redis({
      ...atMostOnceOptions,
      ...endpoint,
      ...auth,
      retryStrategy: () => 50,
    });
    redis.on('error', () => {});
    await pWaitFor(() => redis.status === 'ready', waitOptions('a server'));
    // An admin may stop a server or disconnect other clients, so leave those commands out.
    const listed = ((await redis.call('COMMAND')) as [string, number, string[]][])
      .filter(([name, , flags]) => !flags.includes('admin') && !/^(rsl\.|client)/.test(name))
      .map(([name, arity]) => [name, arity] as const)
      .sort(([a], [b]) => (a < b ? -1 : 1));
    const command = serverCommand(listed);
    const bundle = encoded(command, (words) => textCodec.encodeCommand(words as Command));
    const resp = [respClient(command), 'clientPort'] as const;
    const field = async (name: string): Promise<number> =>
      Number(new RegExp(`^${name}:(\\d+)`, 'm').exec(await redis.info('memory'))?.[1]);
    const isNearLimit = async (): Promise<boolean> =>
      (await field('used_memory')) > 0.9 * (await field('maxmemory'));
    return {
      clients: [resp, resp, resp, [frameClient(bundle, bundle), 'peerPort']],
      createGroup: async () => {
        const node = await connectAdmin({ address, auth });
        await node
          .call('group.create', {}, { timeoutMs: hangTimeoutMs })
          .finally(() => node.close());
      },
      write: () =>
        redis.set('beat', '1').catch(async (error: Error) => {
          if (!error.message.startsWith('OOM') || !(await isNearLimit())) throw error;
        }),
      clear: () => redis.flushall().then(() => redis.script('FLUSH')),
      replicatedBytes: () => field('used_memory'),
      close: () => redis.disconnect(),
    };
  },
};

export const subjects = [machine, server];
