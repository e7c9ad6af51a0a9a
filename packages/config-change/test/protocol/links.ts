/** Tracks which replicas of a `TestCluster` are connected. */
import type { ReplicaId } from '@rsl/core';
import type { ChainNode } from './chain-node.ts';

export class Links {
  readonly #nodes: ReadonlyMap<ReplicaId, ChainNode>;
  readonly #isolated = new Set<ReplicaId>();
  /** Connections may have changed since the last `settle`. */
  isDirty = false;

  constructor(nodes: ReadonlyMap<ReplicaId, ChainNode>) {
    this.#nodes = nodes;
  }

  isolate(id: ReplicaId): void {
    this.#isolated.add(id);
    this.isDirty = true;
  }

  rejoin(id: ReplicaId): void {
    this.#isolated.delete(id);
    this.isDirty = true;
  }

  /** It is enough for one side to open the connection, which both then use. */
  isConnected(a: ReplicaId, b: ReplicaId): boolean {
    if (this.#isolated.has(a) || this.#isolated.has(b)) return false;
    const [nodeA, nodeB] = [this.#nodes.get(a), this.#nodes.get(b)];
    if (nodeA?.chain === undefined || nodeB?.chain === undefined) return false;
    return connectsTo(nodeA, b) || connectsTo(nodeB, a);
  }

  /** Notifies both sides of each connection that has opened or closed. */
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

const connectsTo = ({ membership, extraPeers }: ChainNode, id: ReplicaId): boolean =>
  extraPeers.includes(id) || membership.members.some((member) => member.id === id);
