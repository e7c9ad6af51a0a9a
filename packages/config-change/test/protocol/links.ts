import type { ReplicaId } from '@rsl/core/protocol';
import type { ChainNode } from './chain-node.ts';

/** Which replicas keep a connection, and whether anything gets through. */
export class Links {
  readonly #nodes: ReadonlyMap<ReplicaId, ChainNode>;
  readonly #apart = new Set<ReplicaId>();
  /** Somebody keeps other connections than before. */
  isDirty = false;

  constructor(nodes: ReadonlyMap<ReplicaId, ChainNode>) {
    this.#nodes = nodes;
  }

  isolate(id: ReplicaId): void {
    this.#apart.add(id);
    this.isDirty = true;
  }

  rejoin(id: ReplicaId): void {
    this.#apart.delete(id);
    this.isDirty = true;
  }

  /** One of them keeps the connection, and both use it. */
  isConnected(a: ReplicaId, b: ReplicaId): boolean {
    if (this.#apart.has(a) || this.#apart.has(b)) return false;
    const [one, other] = [this.#nodes.get(a), this.#nodes.get(b)];
    if (one?.chain === undefined || other?.chain === undefined) return false;
    return keeps(one, b) || keeps(other, a);
  }

  /** Both sides hear of connections that stand now, or have ended. */
  settle(nowMs: number): void {
    if (!this.isDirty) return;
    this.isDirty = false;
    for (const node of this.#nodes.values()) {
      if (node.chain === undefined) continue;
      for (const id of this.#nodes.keys()) {
        const up = id !== node.id && this.isConnected(node.id, id);
        if (up === node.connected.has(id)) continue;
        if (up) node.connected.add(id);
        else node.connected.delete(id);
        node.runTurn({ kind: 'connection', peer: id, up }, nowMs);
      }
    }
  }
}

const keeps = ({ membership, extraPeers }: ChainNode, id: ReplicaId): boolean =>
  extraPeers.includes(id) || membership.members.some((m) => m.id === id);
