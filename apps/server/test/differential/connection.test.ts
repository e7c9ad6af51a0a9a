/** Compares command metadata, and the commands that a connection answers itself, with Redis. */
import { expect, onTestFinished, test } from 'vitest';
import { allCommands } from '../../src/server-commands/command-table.ts';
import { ServerUnderTest } from '../server-under-test.ts';
import { CommandGenerator } from './command-generator.ts';
import { generatedCommands } from './comparable.ts';
import { useReference } from './reference.ts';
import { formatWords } from './trial.ts';
import {
  formatFrame,
  type Frame,
  itemsOf,
  scalarsOf,
  TypedClient,
  type Words,
} from './typed-client.ts';

const reference = useReference();

/** A command can have several replies, so a PING marks their end. */
async function transcribe(
  port: number,
  version: number,
  commands: readonly Words[],
  format = formatFrame,
): Promise<string[]> {
  const client = await TypedClient.connect(port, version);
  client.send(commands.flatMap((words) => [words, ['ping', 'end']]));
  const lines: string[] = [];
  for (const words of commands) {
    for (
      let frame = await client.next();
      !scalarsOf(frame).includes('$end');
      frame = await client.next()
    ) {
      lines.push(`${formatWords(words)} → ${format(frame)}`);
    }
  }
  client.close();
  return lines;
}

async function expectSame(commands: readonly Words[], format = formatFrame): Promise<void> {
  for (const version of [2, 3]) {
    const server = await ServerUnderTest.start();
    onTestFinished(() => server.close());
    const actual = await transcribe(server.port, version, commands, format);
    expect(actual).toEqual(await transcribe(reference.port, version, commands, format));
  }
}

const parse = (text: string): Words[] => text.split(/[;\n]/).map((line) => line.trim().split(' '));

/** These flags refer to states and features that only Redis has. */
const ignoredFlags = /loading|stale|allow_busy|skip_|no_async|no_multi/;

test('COMMAND INFO reports the arity, flags and key positions of Redis', async () => {
  const names = allCommands.all.map(({ name }) => name).filter((name) => name in reference.grammar);
  const format = (frame: Frame): string => {
    const [name = '', arity = '', flags = '', ...rest] = itemsOf(itemsOf(frame)[0]);
    // Redis describes each subcommand separately.
    if (reference.grammar[formatFrame(name).slice(1)]?.subcommands) return formatFrame(arity);
    const relevant = scalarsOf(flags).filter((flag) => !ignoredFlags.test(flag));
    return [arity, ...relevant.sort(), ...rest.slice(0, 3)].map(formatFrame).join(' ');
  };
  await expectSame(
    names.map((name) => ['command', 'info', name]),
    format,
  );
});

test('COMMAND GETKEYS finds the same keys as Redis', async () => {
  const generator = new CommandGenerator(reference.grammar, 'keys');
  const commands = generatedCommands.flatMap(({ name }) =>
    Array.from({ length: 4 }, () => generator.wellFormed(name)),
  );
  commands.push(...parse('nosuch a; get a b; zunion 3 a; eval x 0').map((words) => [...words]));
  await expectSame(
    commands.filter((words) => words.length > 1).map((words) => ['command', 'getkeys', ...words]),
  );
});

test('subscriptions behave as in Redis', async () => {
  await expectSame(
    parse(`subscribe; psubscribe; ssubscribe; unsubscribe; punsubscribe; sunsubscribe; unsubscribe a
      subscribe a b a; psubscribe a* ?; ssubscribe s; get a; ping; nosuch; pubsub numpat
      pubsub channels a*; pubsub numsub a c; pubsub shardchannels; pubsub shardnumsub s t
      unsubscribe b c; unsubscribe; punsubscribe ?; punsubscribe; sunsubscribe; pubsub channels
      pubsub; pubsub nope; pubsub numpat x; pubsub channels a b; subscribe a; reset; get a`),
  );
});

test('CLIENT LIST and CLIENT KILL parse their filters as in Redis', async () => {
  await expectSame(
    parse(`client list type master; client list type REPLICA; client list type x; client list type
      client list x; client list id; client list id x; client list id 999998 999999
      client list type slave x; client kill; client kill 1.2.3.4:5; client kill id 0
      client kill id x; client kill type x; client kill type master; client kill id 999999 skipme
      client kill id 999999 skipme x; client kill laddr x skipme no; client kill x y
      client kill addr x type normal user default`),
  );
});

test('server commands in a transaction behave as in Redis', async () => {
  const commands = parse(`multi; client getname; set a 1; client setname x; get a; client getname
    config get databases; select 0; wait 0 0; acl whoami; client setname é; ping; echo a; exec
    client getname; multi; client setname y; discard; multi; client setname y; client nope; exec
    multi; config get; exec; watch a; del a; multi; client setname y; exec; client getname
    multi; save; exec; multi; command getkeys get a; client list type master; exec`);
  const server = await ServerUnderTest.start();
  onTestFinished(() => server.close());
  for (const version of [2, 3]) {
    const [actual, expected] = await Promise.all(
      [server.port, reference.port].map(async (port) => {
        const client = await TypedClient.connect(port, version);
        onTestFinished(() => client.close());
        return (await client.pipeline(commands)).map(formatFrame);
      }),
    );
    expect(actual).toEqual(expected);
  }
});

test('connection and configuration commands behave as in Redis', async () => {
  await expectSame(
    parse(`nosuch; nosuch a b; hello 4; hello x; auth; auth x; auth a b c; auth nobody x
      acl whoami; client; client nope; client getname; client setname é; client setname a
      client getname; client id x; client no-evict on; client no-evict x; client unblock 999999
      client unblock x; client unblock 999999 x; client kill id 999999; wait 0 0; wait x 0
      wait 0 -1; command nope; command info nosuch; command list x; config get
      command count x; command help x; command getkeys; command getkeys get
      config get databases; config get nosuch; config set notify-keyspace-events ?
      config set notify-keyspace-events KEA; config get notify-keyspace-events; object
      object nope; object encoding; object encoding missing; object refcount missing
      object idletime missing; object freq missing; set k v; object freq k
      reset x; reset; client getname`),
  );
});
