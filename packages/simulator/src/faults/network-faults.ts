/** Injects faults into the links between hosts, their TCP connections, and the name service. */
import type { SimProcess } from '../nodes/process.ts';
import type { Link, NetworkHost } from '../system/link.ts';
import type { NameAnswer } from '../system/network.ts';
import type { FaultContext } from './fault-context.ts';
import type { FaultKind } from './fault-profile.ts';

type Direction = 'in' | 'out' | 'both';

/** The share of starts that the `lateNetwork` fault affects, for each intensity. */
const lateNetworkPercent = [0, 40, 70, 100] as const;

export class NetworkFaults {
  readonly #context: FaultContext;
  /** What each host is told instead of the correct answer, and until when. */
  readonly #dnsOutages = new Map<NetworkHost, { untilMs: number; answer: Partial<NameAnswer> }>();

  constructor(context: FaultContext) {
    const { network, random, world } = context;
    this.#context = context;
    network.splitReadPercent = random.pick([0, 0, 5, 30]);
    network.latencyMs = () => this.#latencyMs();
    network.distortAnswer = (host, _, correct) => {
      const { answer, untilMs = 0 } = this.#dnsOutages.get(host) ?? {};
      return world.nowMs < untilMs ? { ...correct, ...answer } : correct;
    };
  }

  /** Blocks a node's inbound traffic, outbound traffic, or both. */
  isolate(victim: SimProcess, forMs: number, direction: Direction): void {
    for (const link of this.#linksOf(victim, direction, 100))
      link.cutUntilMs = this.#context.world.nowMs + forMs;
  }

  beforeStart(process: SimProcess): void {
    const { faultProfile, isFaultPhase, random, world } = this.#context;
    const percent = lateNetworkPercent[faultProfile.lateNetwork];
    if (!isFaultPhase || percent === 0 || !random.chance(percent)) return;
    this.#context.recordFault('lateNetwork', process.id);
    this.isolate(process, this.#pickUntilMs() - world.nowMs, 'both');
  }

  tick(): void {
    const context = this.#context;
    const { random } = context;
    const oneWay = (): Direction => random.pick(['in', 'out']);
    const anyWay = (): Direction => random.pick(['in', 'out', 'both']);
    if (context.shouldInject('isolate')) this.#impair('isolate', 'cutUntilMs', 'both');
    if (context.shouldInject('oneWayPartition'))
      this.#impair('oneWayPartition', 'cutUntilMs', oneWay());
    if (context.shouldInject('largePacketLoss'))
      this.#impair('largePacketLoss', 'dropsLargePacketsUntilMs', anyWay());
    if (context.shouldInject('hangingDial'))
      this.#impair('hangingDial', 'dropsDialsUntilMs', anyWay());
    if (context.shouldInject('slowLink'))
      for (const link of this.#impair('slowLink', 'slowUntilMs', anyWay()))
        link.extraLatencyMs = 5 + random.nextInt(400);
    if (context.shouldInject('partition')) this.#partition();
    if (context.shouldInject('flap')) this.#flap(3 + random.nextInt(15));
    for (const kind of ['connectionReset', 'halfOpen'] as const)
      if (context.shouldInject(kind)) this.#breakConnections(kind);
    if (context.shouldInject('dnsFailure')) this.#failLookups();
  }

  /** Severed connections stay severed. The nodes must notice them by themselves. */
  heal(): void {
    this.#context.network.healLinks();
    this.#dnsOutages.clear();
  }

  #latencyMs(): number {
    const { faultProfile, isFaultPhase, random } = this.#context;
    if (!isFaultPhase) return 0.1;
    let delayMs = 0.1 + random.nextInt(20) / 10;
    if (faultProfile.heavyTail === 0) return delayMs;
    // A heavy-tailed distribution: each further doubling is half as likely.
    for (let i = 0; i < 9 && random.chance(50); i += 1) delayMs *= 2;
    if (delayMs > 200) this.#context.recordFault('heavyTail', 0);
    return delayMs;
  }

  /** The links between a node and about `percent` of the other hosts, including clients. */
  #linksOf({ host }: SimProcess, direction: Direction, percent: number): Link[] {
    const { network, random } = this.#context;
    const others = network.hosts.filter((other) => other !== host && random.chance(percent));
    return others.flatMap((other) => [
      ...(direction === 'in' ? [] : [network.link(host, other)]),
      ...(direction === 'out' ? [] : [network.link(other, host)]),
    ]);
  }

  /** Most of these faults end before a connection times out, and some after. */
  #pickUntilMs(): number {
    const { random, world } = this.#context;
    return world.nowMs + 100 + random.nextInt(random.pick([1_000, 2_500, 2_500, 7_000]));
  }

  #impair(kind: FaultKind, field: keyof Link & `${string}UntilMs`, direction: Direction): Link[] {
    const victim = this.#context.pickVictim();
    const untilMs = this.#pickUntilMs();
    const links = this.#linksOf(victim, direction, 75);
    this.#context.recordFault(kind, victim.id);
    for (const link of links) link[field] = untilMs;
    return links;
  }

  #partition(): void {
    const { network, random } = this.#context;
    const untilMs = this.#pickUntilMs();
    const side = new Set(network.hosts.filter(() => random.chance(50)));
    for (const a of network.hosts) {
      for (const b of network.hosts)
        if (side.has(a) !== side.has(b)) network.link(a, b).cutUntilMs = untilMs;
    }
    this.#context.recordFault('partition', side.size);
  }

  #flap(times: number): void {
    const { random, world } = this.#context;
    const victim = this.#context.pickVictim();
    this.#context.recordFault('flap', victim.id);
    const flapOnce = (remaining: number): void => {
      if (remaining === 0 || !this.#context.isFaultPhase) return;
      this.isolate(victim, 30 + random.nextInt(200), 'both');
      world.schedule(60 + random.nextInt(500), () => flapOnce(remaining - 1));
    };
    flapOnce(times);
  }

  /** Hits some of a node's connections to peers and clients. */
  #breakConnections(kind: 'connectionReset' | 'halfOpen'): void {
    const { network, random } = this.#context;
    const { host, id } = this.#context.pickVictim();
    const percent = random.pick([20, 100]);
    this.#context.recordFault(kind, id);
    for (const connection of network.connections) {
      if (!connection.ends.some((end) => end.host === host) || !random.chance(percent)) continue;
      connection.isSevered = true;
      // A half-open connection is reset at one end, or at neither.
      const resetEnds = kind === 'halfOpen' ? [random.pick(connection.ends)] : connection.ends;
      if (kind !== 'halfOpen' || random.chance(50))
        for (const end of resetEnds) end.abort('ECONNRESET');
    }
  }

  #failLookups(): void {
    const { allProcesses, network, random } = this.#context;
    const victim = this.#context.pickVictim();
    const answer = random.pick<Partial<NameAnswer>>([
      { ip: undefined, code: 'ENOTFOUND' },
      { ip: undefined, code: 'EAI_AGAIN', delayMs: 5_000 },
      { delayMs: random.nextInt(6_000) },
      { ip: random.pick(allProcesses).host.ip }, // An outdated record that leads to another node.
    ]);
    const outage = { answer, untilMs: this.#pickUntilMs() };
    const hosts = random.chance(30) ? network.hosts : [victim.host];
    this.#context.recordFault('dnsFailure', victim.id);
    for (const host of hosts) this.#dnsOutages.set(host, outage);
    // A node looks up its own name to listen.
    for (const { expectedStartErrorCodes, host } of allProcesses)
      if (hosts.includes(host)) expectedStartErrorCodes.add('RSL_LISTEN_FAILED');
  }
}
