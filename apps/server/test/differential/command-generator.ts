/** Generates valid and invalid commands from the grammar that Redis reports. */
import { createHash } from 'node:crypto';
import { allKeys, badValues, bitmapValuesOf, keysOf, streamValues, values } from './fixtures.ts';
import { type Argument, type CommandDocs, type Grammar, tokensOf } from './reference.ts';
import type { Words } from './typed-client.ts';

export class CommandGenerator {
  readonly #grammar: Grammar;
  #state: number;
  #name = '';
  #group = '';
  /** The repetitions of repeatable arguments. They are equal, so that `numkeys` is right. */
  #count = 1;
  /** The kind of range of the current ZRANGE or ZRANGESTORE. */
  #rangeToken = '';

  /** DIFFERENTIAL_SEED in the environment selects other commands. */
  constructor(grammar: Grammar, seed: string) {
    this.#grammar = grammar;
    const hash = createHash('sha1').update(seed + (process.env['DIFFERENTIAL_SEED'] ?? ''));
    this.#state = hash.digest().readUInt32LE();
  }

  below(limit: number): number {
    this.#state = (Math.imul(this.#state, 1_664_525) + 1_013_904_223) >>> 0;
    return Math.floor((this.#state / 2 ** 32) * limit);
  }

  pick<T>(items: readonly T[]): T {
    return items[this.below(items.length)] as T;
  }

  /** `name` is that of a command, or of a subcommand such as `script|load`. */
  docsOf(name: string): CommandDocs {
    const parent = this.#grammar[name.split('|')[0] as string] as CommandDocs;
    return parent.subcommands?.[name] ?? parent;
  }

  /** Returns a command that follows the grammar. Its keys may have the wrong type. */
  wellFormed(name: string): string[] {
    const docs = this.docsOf(name);
    this.#name = name;
    this.#group = docs.group;
    this.#count = 1 + this.below(3);
    this.#rangeToken = this.pick(['', 'BYSCORE', 'BYLEX']);
    return [...name.split('|'), ...(docs.arguments ?? []).flatMap((arg) => this.#expand(arg))];
  }

  /** A third of the commands have mistakes. Two mistakes reveal the order of the checks. */
  any(name: string): Words {
    const words = this.wellFormed(name);
    const tokens = ['extra', ...tokensOf(this.docsOf(name).arguments)];
    const first = name.split('|').length;
    for (let left = this.pick([0, 0, 0, 0, 1, 2]); left > 0; left--) {
      const index = first + this.below(words.length - first);
      this.pick<() => unknown>([
        () => words.splice(index, 1, this.pick(badValues)),
        () => words.splice(Math.max(first, words.length - 1), 1, this.pick(badValues)),
        () => words.splice(index, 1, this.pick(badValues)),
        () => words.splice(index, 1),
        () => words.splice(index),
        () => words.splice(index + 1, 0, this.pick(tokens)),
        () => words.push(this.pick(tokens).toLowerCase()),
        () => words.push(...this.wellFormed(name).slice(first).slice(-2)),
      ])();
    }
    return words;
  }

  #expand(arg: Argument): string[] {
    const { flags = [], token } = arg;
    if (arg.arguments?.[0]?.token === 'BYSCORE') return this.#rangeToken ? [this.#rangeToken] : [];
    if (flags.includes('optional') && arg.name !== 'key' && this.below(2) === 0) return [];
    const words: string[] = [];
    for (let i = 0; i < (flags.includes('multiple') ? this.#count : 1); i++) {
      if (token && (i === 0 || flags.includes('multiple_token'))) words.push(token);
      const children = arg.arguments ?? [];
      if (arg.type === 'oneof') words.push(...this.#expand(this.pick(children)));
      else if (arg.type === 'block') words.push(...children.flatMap((c) => this.#expand(c)));
      else if (arg.type !== 'pure-token') words.push(this.pick(this.#valuesOf(arg) ?? []));
    }
    return words;
  }

  #valuesOf({ name, type }: Argument): Words | undefined {
    const command = this.#name;
    if (type === 'key') return this.below(5) === 0 ? allKeys : keysOf(this.#group);
    if (this.#group === 'stream') {
      const lowerCase = name.toLowerCase();
      return streamValues[`${command} ${lowerCase}`] ?? streamValues[lowerCase] ?? values[type];
    }
    if (this.#group === 'bitmap') return bitmapValuesOf(command, name);
    if (name === 'numkeys') return [String(this.#count)];
    if (command.startsWith('sort') && type === 'pattern') return values['sort-pattern'];
    if (command === 'zincrby' && name === 'increment') return values['double'];
    if (command === 'select') return values['db'];
    if (/^(min|max|start|stop)$/.test(name) && type !== 'integer') {
      if (type === 'double') return values['score-bound'];
      if (command.includes('lex') || this.#rangeToken === 'BYLEX') return values['lex-bound'];
      return values[this.#rangeToken === 'BYSCORE' ? 'score-bound' : 'integer'];
    }
    return values[name] ?? values[type];
  }
}
