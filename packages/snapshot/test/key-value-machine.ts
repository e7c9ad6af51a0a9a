/** A key-value state machine for tests. */
import type { Batch, BatchResults, StateMachine } from '@rsl/core';

const emptyResult = new Uint8Array(0);

/** Commands have the form `key=value`. */
export class KeyValueMachine implements StateMachine {
  readonly map = new Map<string, string>();
  executed: number[] = [];
  loads = 0;

  execute(batch: Batch, results: BatchResults): void {
    this.executed.push(batch.slot);
    for (let i = 0; i < batch.count; i += 1) {
      const [key = '', value = ''] = textOf(batch, i).split('=');
      this.map.set(key, value);
      results.push(emptyResult);
    }
  }

  save(): Iterable<Uint8Array> {
    const frozen = [...this.map].sort(([a], [b]) => (a < b ? -1 : 1));
    return (function* () {
      let lines: string[] = [];
      for (const [key, value] of frozen) {
        lines.push(`${key}=${value}`);
        if (lines.length < 1_000) continue;
        yield Buffer.from(`${lines.join('\n')}\n`);
        lines = [];
      }
      yield Buffer.from(lines.join('\n'));
    })();
  }

  async load(chunks: AsyncIterable<Uint8Array>): Promise<void> {
    this.loads += 1;
    this.map.clear();
    const decoder = new TextDecoder();
    let rest = '';
    for await (const chunk of chunks) {
      const lines = (rest + decoder.decode(chunk, { stream: true })).split('\n');
      rest = lines.pop() ?? '';
      for (const line of lines) this.#loadLine(line);
    }
    if (rest !== '') this.#loadLine(rest);
  }

  get entries(): string[] {
    return [...this.map].map(([key, value]) => `${key}=${value}`).sort();
  }

  #loadLine(line: string): void {
    const [key = '', value = ''] = line.split('=');
    this.map.set(key, value);
  }
}

const textOf = (batch: Batch, i: number): string =>
  Buffer.from(batch.bytes.subarray(batch.start(i), batch.end(i))).toString();
