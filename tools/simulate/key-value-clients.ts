/** A workload of Redis commands against the server's state machine, checked for linearizability. */
import { Args } from '@rsl/server/src/args.ts';
import { BundleWriter } from '@rsl/server/src/bundle/bundle-writer.ts';
import { Cursor } from '@rsl/server/src/encoding.ts';
import { KeyValueMachine } from '@rsl/server/src/key-value-machine.ts';
import { ReplyWriter } from '@rsl/server/src/resp/reply-writer.ts';
import { Slab } from '@rsl/server/src/resp/slab.ts';
import {
  CheckFailedError,
  checkLinearizability,
  type ClientTurn,
  explainViolation,
  type Operation,
  type Workload,
} from '@rsl/simulator';
import { type KeyInput, keyModel, type KeyOutput } from './key-value-model.ts';

/** The command IDs of the server's log format, which are stable. */
const commandIds = { GET: 10, SET: 11, GETSET: 13, APPEND: 14, INCR: 20, DEL: 30 } as const;
const replyBytesMax = 1024 * 1024;

/** Keys are rotated this often, to keep each key's history short enough to check. */
const keyAgeMs = 4_000;

export const createKeyValueMachine = (): KeyValueMachine => new KeyValueMachine(replyBytesMax);

/** An operation whose result is filled in later. */
type Call = {
  -readonly [K in keyof Operation<KeyInput, KeyOutput>]: Operation<KeyInput, KeyOutput>[K];
};

export class KeyValueClients {
  readonly #history = new Set<Call>();
  /** The number of keys for which the checker exceeded its step limit. */
  inconclusive = 0;

  get operations(): number {
    return this.#history.size;
  }

  readonly workload: Workload = async (turn) => {
    const input = randomInput(turn);
    const client = `${turn.client}@${turn.replica}`;
    // The outcome counts as unknown until a result arrives, even if the run ends first.
    const call: Call = {
      client,
      input,
      output: undefined,
      startMs: turn.logicalTime,
      endMs: undefined,
    };
    this.#history.add(call);
    try {
      call.output = input.name === 'GET' ? await read(turn, input) : await write(turn, input);
      call.endMs = turn.logicalTime;
    } catch (error) {
      const { outcome } = error as { readonly outcome?: string };
      // Failed reads and commands that did not execute have no effect.
      if (outcome === 'not-executed' || input.name === 'GET') this.#history.delete(call);
      throw error;
    }
  };

  /** Throws a `CheckFailedError` if the history of any key is not linearizable. */
  check(): void {
    const result = checkLinearizability(keyModel, [...this.#history], {
      objectOf: ({ key }) => key,
    });
    if (result.verdict === 'violation')
      throw new CheckFailedError('safety', explainViolation(result));
    if (result.verdict === 'unknown') this.inconclusive += result.objects.length;
  }
}

function randomInput({ random, nowMs }: ClientTurn): KeyInput {
  const key = `${random.pick(['a', 'b', 'n'])}${Math.floor(nowMs / keyAgeMs)}`;
  const name = key.startsWith('n')
    ? random.pick(['GET', 'INCR', 'INCR', 'DEL'] as const)
    : random.pick(['GET', 'GET', 'SET', 'APPEND', 'GETSET', 'DEL'] as const);
  const value = random.nextInt(2 ** 20).toString(36);
  return { name, key, value };
}

async function write(turn: ClientTurn, input: KeyInput): Promise<KeyOutput> {
  return Buffer.from(await turn.propose(bundleOf(input))).toString('latin1');
}

/** Reads as the server does: a barrier, then a local read. */
async function read(turn: ClientTurn, input: KeyInput): Promise<KeyOutput> {
  const machine = turn.stateMachine as KeyValueMachine;
  await turn.read('linearizable');
  const bundle = bundleOf(input);
  const cursor = new Cursor().reset(bundle, 1, bundle.length);
  const reply = new ReplyWriter(new Slab(), replyBytesMax);
  machine.tryRead(cursor, reply, /* hasCurrentTime */ true);
  return Buffer.from(reply.take()).toString('latin1');
}

function bundleOf({ name, key, value }: KeyInput): Uint8Array {
  const operands = name === 'GET' || name === 'DEL' || name === 'INCR' ? [key] : [key, value];
  const args = new Args();
  args.resetTo(Buffer.from(operands.join(''), 'latin1'));
  let offset = 0;
  for (const operand of operands) {
    args.add(offset, offset + operand.length);
    offset += operand.length;
  }
  const bundle = new BundleWriter(2, args.bytes.length + 16);
  bundle.add(commandIds[name], args);
  return Uint8Array.from(bundle.bytes);
}
