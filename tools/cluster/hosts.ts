/** Hosts for test servers: localhost, or network namespaces that can be partitioned. */
import { execFileSync } from 'node:child_process';

/** A server's address, and the command prefix that starts a process on that host. */
export interface Host {
  readonly address: string;
  readonly commandPrefix: readonly string[];
}

export interface LinkRate {
  readonly megabitsPerSecond: number;
  readonly queueMs: number;
}

/** These hosts differ only in the ports that they use, so they cannot be partitioned. */
export const localHosts = (count: number): Host[] =>
  Array.from({ length: count }, () => ({ address: '127.0.0.1', commandPrefix: [] }));

/**
 * One network namespace per host, connected by a bridge. This allows partitions in which packets
 * are silently dropped. Needs root and iproute2.
 */
export class NamespaceHosts {
  readonly #name = `rsl${process.pid}`;
  readonly hosts: readonly Host[];

  constructor(count: number) {
    const net = `10.77.${process.pid % 200}`;
    const bridge = this.#name;
    ip('link', 'add', bridge, 'type', 'bridge');
    ip('address', 'add', `${net}.254/24`, 'dev', bridge);
    ip('link', 'set', bridge, 'up');
    this.hosts = Array.from({ length: count }, (_, i) => {
      const name = this.#namespace(i);
      const address = `${net}.${i + 1}`;
      ip('netns', 'add', name);
      ip('link', 'add', this.#link(i), 'type', 'veth', 'peer', 'name', 'eth0', 'netns', name);
      ip('link', 'set', this.#link(i), 'master', bridge, 'up');
      ip('-n', name, 'address', 'add', `${address}/24`, 'dev', 'eth0');
      ip('-n', name, 'link', 'set', 'eth0', 'up');
      ip('-n', name, 'link', 'set', 'lo', 'up');
      return { address, commandPrefix: ['ip', 'netns', 'exec', name] };
    });
  }

  /** Silently drops all traffic to and from host `i`. Connections are not reset or refused. */
  isolate(i: number): void {
    ip('link', 'set', this.#link(i), 'nomaster');
  }

  reconnect(i: number): void {
    ip('link', 'set', this.#link(i), 'master', this.#name);
  }

  /**
   * Silently drops traffic from `from` to `to`, but not in the other direction, by giving the
   * sender a wrong MAC address for the receiver.
   */
  blockTraffic(from: number, to: number): void {
    const unusedMac = '02:00:00:00:00:01';
    const entry = [this.#address(to), 'lladdr', unusedMac, 'dev', 'eth0', 'nud', 'permanent'];
    ip('-n', this.#namespace(from), 'neigh', 'replace', ...entry);
  }

  unblockTraffic(from: number, to: number): void {
    ip('-n', this.#namespace(from), 'neigh', 'delete', this.#address(to), 'dev', 'eth0');
  }

  /**
   * Limits the rate at which host `i` sends, or at which the bridge sends to it. Packets queue for
   * up to `queueMs` and are dropped beyond that.
   */
  limitRate(i: number, direction: 'from' | 'to', rate: LinkRate): void {
    const { megabitsPerSecond, queueMs } = rate;
    const [options, device] =
      direction === 'from' ? [['-n', this.#namespace(i)], 'eth0'] : [[], this.#link(i)];
    const bucket = ['rate', `${megabitsPerSecond}mbit`, 'burst', '32kb', 'latency', `${queueMs}ms`];
    const args = [...options, 'qdisc', 'replace', 'dev', device, 'root', 'tbf', ...bucket];
    const env = { ...process.env, PATH: `/usr/sbin:/sbin:${process.env['PATH'] ?? ''}` };
    execFileSync('tc', args, { env, stdio: ['ignore', 'pipe', 'pipe'] });
  }

  remove(): void {
    // A namespace frees its devices only later, and their names may be needed again at once.
    for (const i of this.hosts.keys()) ip('link', 'delete', this.#link(i));
    for (const i of this.hosts.keys()) ip('netns', 'delete', this.#namespace(i));
    ip('link', 'delete', this.#name);
  }

  #address(i: number): string {
    return this.hosts[i]?.address ?? '';
  }

  #namespace(i: number): string {
    return `${this.#name}-${i}`;
  }

  #link(i: number): string {
    return `${this.#name}v${i}`;
  }
}

/** Returns undefined if network namespaces can be created. */
export function namespacesUnavailableReason(): string | undefined {
  if (process.getuid?.() !== 0) return 'network namespaces need root';
  try {
    ip('netns', 'add', `rsl-try${process.pid}`);
    ip('netns', 'delete', `rsl-try${process.pid}`);
    return undefined;
  } catch (error) {
    return `cannot create a network namespace: ${(error as Error).message.split('\n')[0]}`;
  }
}

function ip(...args: string[]): void {
  execFileSync('ip', args, { stdio: ['ignore', 'pipe', 'pipe'] });
}
