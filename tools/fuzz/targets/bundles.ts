/**
 * The commands of rsl-server. A *bundle* is a list of encoded commands, which a session client can
 * send directly. Executing a bundle must not throw, and must leave the same state whether or not a
 * replica needs the replies.
 */
import { deepStrictEqual, ok } from 'node:assert';
import { crc32 } from 'node:zlib';
import { long, samples } from '@rsl/fixtures/server/command-samples.ts';
import { bundleOf, Database, stateCommandNamed } from '@rsl/fixtures/server/database.ts';
import { Args } from '@rsl/server/src/args.ts';
import { BundleWriter } from '@rsl/server/src/bundle/bundle-writer.ts';
import { execCommandId } from '@rsl/server/src/bundle/framing.ts';
import { inspectBundle } from '@rsl/server/src/bundle/inspect-bundle.ts';
import { Cursor, MalformedError } from '@rsl/server/src/encoding.ts';
import { CommandError } from '@rsl/server/src/state-commands/command.ts';
import { decodePayload, encodePayload } from '@rsl/server/src/state-commands/keys/dump.ts';
import { type Decoder, type FuzzTarget, type Measure, oneOf } from '../target.ts';

const initialData = bundleOf(
  'MSET string abc number 9',
  'RPUSH list 3 1 item-9',
  'HSET hash long 1 a b',
  'SADD set item-0 1 2',
  'ZADD zset 0 item-0 1.5 item-1 inf a',
  'EXPIRE list 99',
);
const keysByGroup = new Map(
  Object.entries({ list: 'list', hash: 'hash', set: 'set', 'sorted-set': 'zset', generic: 'zset' }),
);
const latin1 = (text: string): Buffer => Buffer.from(text, 'latin1');

function createDatabase(): Database {
  const database = new Database();
  database.replica.memoryBytesMax = 64 * 1024;
  database.replica.executeNow(initialData);
  return database;
}

function outcomeOf({ machine, replica }: Database): unknown {
  for (const { exception } of replica.recordedErrors) if (exception !== undefined) throw exception;
  const state = Buffer.concat(Array.from(machine.save(1), (chunk) => Buffer.from(chunk)));
  return [state, machine.keyspace.usedBytes, replica.recordedErrors, replica.summaries];
}

function checkBundle(bundle: Uint8Array, measure: Measure): void {
  const cursor = new Cursor().reset(bundle, 0, bundle.length);
  const { isReadOnly, version } = measure(() => inspectBundle(cursor));
  if (version === undefined) return; // The bundle has an unknown command, and is refused.
  const [answering, silent] = [createDatabase(), createDatabase()];
  silent.replica.wantsResults = false;
  // A query runs on one replica only, so it must leave no trace.
  if (isReadOnly) ok(!Buffer.from(answering.machine.query(bundle)).includes('-ERR internal error'));
  for (const { replica } of [answering, silent]) replica.executeNow(bundle);
  deepStrictEqual(outcomeOf(silent), outcomeOf(answering));
}

/** Scripts control what the server decodes from the Lua engine: commands, replies and errors. */
const scripts = [
  "return{1,'a',{ok='b'},{err='c'},{double=1},{map={a=true}},{set={1}},{big_number='1'}}",
  "redis.setresp(3)return{redis.pcall('hgetall',KEYS[1]),redis.pcall('zscore','zset','a')}",
  "error({err=cjson.encode{cmsgpack.unpack('\\146\\1\\2'),struct.unpack('c1',KEYS[1])}})",
];

const encodedBundles: Decoder = {
  seeds: () => [
    bundleOf('SET a 1', ['INCR a', 'LPOP list'], 'GET a'),
    bundleOf(['KEYS *']),
    ...scripts.map((source) => bundleOf(`EVAL_RO ${source} 1 hash`)),
  ],
  run: checkBundle,
};

/**
 * Commands in a form that has no lengths for a mutation to break. Each line is a command ID and its
 * arguments, with a space before each argument. The ID of EXEC begins or ends a transaction.
 */
const commandLines: Decoder = {
  seeds: () =>
    Object.entries(samples).map(([name, forms]) => {
      const { group, id } = stateCommandNamed(name);
      const lines = forms.split(' | ').map((form) => {
        const words = form.replaceAll(long, 'x').replace('$', keysByGroup.get(group) ?? 'string');
        return `${String.fromCharCode(id)} ${words.slice(0, 60)}`.replace(/(?<=.) $/s, '');
      });
      return latin1([...lines, String.fromCharCode(execCommandId), ...lines].join('\n'));
    }),
  run(input, measure) {
    const bundle = new BundleWriter(input.length % 2 === 0 ? 2 : 3);
    let queued: BundleWriter | undefined;
    const text = Buffer.from(input).toString('latin1');
    for (const [line] of text.matchAll(/(?<=^|\n).[^\n]*/gs)) {
      const id = line.charCodeAt(0);
      if (id !== execCommandId)
        (queued ?? bundle).add(id, Args.of(line.slice(1).split(' ').slice(1)));
      else if (queued === undefined) queued = new BundleWriter(bundle.version);
      else {
        bundle.addExec([], queued);
        queued = undefined;
      }
    }
    if (queued !== undefined) bundle.addExec([], queued);
    checkBundle(bundle.bytes, measure);
  },
};

/** The payloads of RESTORE, without their checksums. */
const payloads: Decoder = {
  seeds: () =>
    ['string a', 'list a b', 'set a b', 'hash a b c d', 'zset a 1 b 0x1.8p1'].map((line) => {
      const [type = '', ...strings] = line.split(' ');
      return latin1(encodePayload(type, strings).slice(0, -4));
    }),
  run(input, measure) {
    const payload = Buffer.concat([input, Buffer.alloc(4)]);
    payload.writeUInt32LE(crc32(input), input.length);
    const decoded = measure(() => decodePayload(payload));
    deepStrictEqual(decodePayload(latin1(encodePayload(decoded.type, decoded.strings))), decoded);
    const bundle = new BundleWriter(2);
    bundle.add(stateCommandNamed('restore').id, Args.of(['a', '0', payload.toString('latin1')]));
    checkBundle(bundle.bytes, (step) => step());
  },
};

export const target: FuzzTarget = {
  files: ['bundle/', 'encoding.ts', 'glob.ts', 'state-commands/'].map(
    (name) => `apps/server/src/${name}`,
  ),
  inputBytesMax: 512,
  isRefusal: (error) => error instanceof MalformedError || error instanceof CommandError,
  ...oneOf(encodedBundles, commandLines, payloads),
};
