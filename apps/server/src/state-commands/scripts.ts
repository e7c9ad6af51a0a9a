/** EVAL and its variants, SCRIPT, and TIME. */
import type { Args } from '../args.ts';
import { sha1Of } from '../lua/lua-engine.ts';
import type { ReplySink } from '../resp/reply-sink.ts';
import { notAnInteger } from '../state/error-messages.ts';
import { parseInteger } from '../state/integers.ts';
import type { Keyspace } from '../state/keyspace.ts';
import { CommandError, LimitError, findSubcommandError, type StateCommand } from './command.ts';
import { checkScript, checkStepsLeft, runScript } from './scripts/run-script.ts';
import type { FindCommand } from './scripts/script-calls.ts';

const noFixedKeyPositions = [0, 0, 0] as const;

const defaults = {
  kind: 'write',
  version: 1,
  keys: noFixedKeyPositions,
  group: 'scripting',
} as const;
const evalFlags = ['noscript', 'stale', 'skip_monitor', 'no_mandatory_keys', 'movablekeys'];
export const sha1HexLength = 40;
const noScript = 'NOSCRIPT No matching script. Please use EVAL.';

const evalVariants = [
  { name: 'eval', id: 225, summary: 'Runs a Lua script.' },
  { name: 'evalsha', id: 226, summary: 'Runs a cached Lua script.' },
  { name: 'eval_ro', id: 227, summary: 'Runs a Lua script that may not write.' },
  { name: 'evalsha_ro', id: 228, summary: 'Runs a cached Lua script that may not write.' },
] as const;

const scriptSpec = {
  ...defaults,
  name: 'script',
  arity: -2,
  flags: [],
  subcommandArities: { exists: -3, flush: -2, help: 2, kill: 2, load: 3 },
  summary: 'Loads, looks up or removes cached scripts, on all replicas.',
} as const;

export const createScriptCommands = (findCommand: FindCommand): readonly StateCommand[] => [
  ...evalVariants.map((variant) => createEval(variant, findCommand)),
  {
    ...scriptSpec,
    id: 229,
    differenceFromRedis:
      'The script cache has a size limit, and survives restarts. `SCRIPT KILL` always replies ' +
      'that no script is running. `SCRIPT DEBUG` is not supported.',
    estimate(_keyspace, args, work) {
      work.replyBytes += 4 * args.count; // EXISTS replies `:0\r\n` or `:1\r\n` per argument.
    },
    execute: manageScripts,
  },
  {
    ...defaults,
    kind: 'timed-read',
    group: 'server',
    name: 'time',
    id: 230,
    arity: 1,
    flags: ['loading', 'stale', 'fast'],
    summary: 'Returns the replicated time, as seconds and microseconds.',
    differenceFromRedis:
      'Has a resolution of 1 ms, and does not advance during a script or transaction.',
    estimate(_keyspace, _args, work) {
      work.itemSteps += 2;
    },
    execute(keyspace, _, reply) {
      // `keyspace.timeMs`, the clock for key expiry, never goes back. If an operator sets the
      // group's time back, `timeOffsetMs` holds the difference. Subtract it to get Unix time.
      const timeMs = keyspace.timeMs - keyspace.timeOffsetMs;
      reply.array(2);
      reply.bulk(String(Math.floor(timeMs / 1_000)));
      reply.bulk(String((timeMs % 1_000) * 1_000));
    },
  },
];

export const sha1OfArg = (args: Args, i: number): string =>
  sha1Of(args.bytes.subarray(args.start(i), args.end(i)));

function createEval(
  variant: (typeof evalVariants)[number],
  findCommand: FindCommand,
): StateCommand {
  const [isBySha, isReadOnly] = [variant.name.includes('sha'), variant.name.endsWith('_ro')];
  const shaOf = (args: Args): string => (isBySha ? args.text(0).toLowerCase() : sha1OfArg(args, 0));
  return {
    ...defaults,
    ...variant,
    kind: isReadOnly ? 'read-script' : 'write',
    arity: -3,
    flags: isReadOnly ? ['readonly', ...evalFlags] : evalFlags,
    differenceFromRedis: 'Work and memory are limited. See [Lua scripts](#lua-scripts).',
    estimate: 'argument-size-only', // A script is charged while it runs.
    execute(keyspace, args, reply) {
      checkStepsLeft(keyspace);
      const sha = shaOf(args);
      if (sha.length !== sha1HexLength) throw new CommandError(noScript);
      const keyCount = requireKeyCount(args);
      const source = isBySha ? keyspace.scripts.find(sha) : args.text(0);
      // Redis 7.0 never evicts a script, so some clients ignore this error inside a transaction. If
      // an eviction may be the cause, treat it as a limit, which discards the whole transaction.
      if (source === undefined)
        throw keyspace.scripts.hasEvicted ? new LimitError(noScript) : new CommandError(noScript);
      const words = args.texts(2);
      runScript(keyspace, { sha, source, words, keyCount, isReadOnly, findCommand }, reply);
    },
  };
}

function requireKeyCount(args: Args): number {
  const count = parseInteger(args.text(1));
  if (count === undefined) throw new CommandError(notAnInteger);
  if (count < 0) throw new CommandError("ERR Number of keys can't be negative");
  if (count <= args.count - 2) return Number(count);
  throw new CommandError("ERR Number of keys can't be greater than number of args");
}

const usages = ['EXISTS sha1 [sha1 ...]', 'FLUSH [ASYNC|SYNC]', 'KILL', 'LOAD script', 'HELP'];

function manageScripts(keyspace: Keyspace, args: Args, reply: ReplySink): void {
  const { scripts } = keyspace;
  const name = args.text(0).toLowerCase();
  const problem = findSubcommandError(scriptSpec, args);
  if (problem !== undefined) throw new CommandError(problem);
  switch (name) {
    case 'load':
      return reply.bulk(loadScript(keyspace, args));
    case 'exists':
      reply.array(args.count - 1);
      for (const sha of args.texts(1))
        reply.integer(scripts.find(sha.toLowerCase()) === undefined ? 0 : 1);
      return;
    case 'flush':
      if (args.count !== (args.is(1, 'SYNC') || args.is(1, 'ASYNC') ? 2 : 1)) {
        throw new CommandError('ERR SCRIPT FLUSH only support SYNC|ASYNC option');
      }
      scripts.flush();
      return reply.simple('OK');
    case 'kill':
      throw new CommandError('NOTBUSY No scripts in execution right now.');
    default:
      reply.array(usages.length);
      for (const usage of usages) reply.simple(usage);
      return;
  }
}

function loadScript(keyspace: Keyspace, args: Args): string {
  checkStepsLeft(keyspace);
  const [sha, source] = [sha1OfArg(args, 1), args.text(1)];
  checkScript(keyspace, sha, source);
  if (keyspace.scripts.load(sha, source)) return sha;
  throw new LimitError(
    `ERR the script cache is limited to ${keyspace.memoryLimits.scriptSourceBytesMax} bytes; ` +
      'use EVAL, or run SCRIPT FLUSH',
  );
}
