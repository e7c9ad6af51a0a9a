/** Runs Prometheus, and calls its HTTP API. */
import { type ChildProcess, spawn } from 'node:child_process';
import pWaitFor from 'p-wait-for';
import { waitOptions } from '../../cluster/deadline.ts';
import { isRunning, killProcess } from '../../cluster/deployments.ts';

export interface Rule {
  readonly name: string;
  readonly query: string;
  readonly state: 'inactive' | 'pending' | 'firing';
  readonly lastEvaluation: string;
}

export class PrometheusProcess {
  readonly #address: string;
  readonly #child: ChildProcess;

  /** Reads prometheus.yaml from `directory`, and stores its data there. */
  constructor(directory: string, port: number) {
    this.#address = `127.0.0.1:${port}`;
    const args = [
      '--config.file=prometheus.yaml',
      '--storage.tsdb.path=tsdb',
      '--log.level=warn',
      `--web.listen-address=${this.#address}`,
    ];
    this.#child = spawn('prometheus', args, { cwd: directory, stdio: 'inherit' });
  }

  async waitUntilReady(): Promise<void> {
    const isReady = async (): Promise<boolean> => {
      if (!isRunning(this.#child)) throw new Error('Prometheus has exited; see its output above.');
      const response = await fetch(`http://${this.#address}/-/ready`).catch(() => undefined);
      return response?.ok === true;
    };
    await pWaitFor(isReady, waitOptions('Prometheus to start', 100));
  }

  async get<Data>(path: string): Promise<Data> {
    const response = await fetch(`http://${this.#address}/api/v1/${path}`);
    if (!response.ok) throw new Error(`${decodeURIComponent(path)}: ${await response.text()}`);
    return ((await response.json()) as { data: Data }).data;
  }

  /** Returns the current value of each series in the result. */
  async query(expression: string): Promise<number[]> {
    const { result } = await this.get<{ result: { value: [time: number, value: string] }[] }>(
      `query?query=${encodeURIComponent(expression)}`,
    );
    return result.map(({ value }) => Number(value[1]));
  }

  /** Returns the rules of one rule group, or of all. */
  async rules(group?: string): Promise<Rule[]> {
    const { groups } = await this.get<{ groups: { name: string; rules: Rule[] }[] }>('rules');
    return groups.filter(({ name }) => name === (group ?? name)).flatMap(({ rules }) => rules);
  }

  kill(): Promise<void> {
    return killProcess(this.#child);
  }
}
