/**
 * The hooks through which the engine's event loop drives its components. A component implements
 * those that it needs, and is added to the list in `components.ts`. If a hook throws, the replica
 * stops with that error.
 */
import type { RslError } from '../errors/errors.ts';
import type { Membership } from '../paxos/membership.ts';
import type { Slot } from '../paxos/slot.ts';
import type { PeerIdentity } from '../ports/transport.ts';

export interface Component {
  /** Runs periodic work. Ticks slow down, and then stop, while every component is idle. */
  onTick?(nowMs: number): void;
  /** False while the component has work that needs ticks. Omit it if there is never any. */
  readonly isIdle?: boolean;
  /** Called when the ticks stop, because the whole group is idle. */
  onQuiesce?(): void;
  /** Called when this replica enters a configuration. */
  onMembership?(membership: Membership): void;
  /** Called when a peer that may read the log connects or disconnects. */
  onPeer?(peer: PeerIdentity, isUp: boolean): void;
  /** Called when a peer's snapshot of `slot` has replaced the state. */
  onSnapshotInstalled?(slot: Slot): void;
  /** Called once, when the engine stops. `failure` is undefined after a normal close. */
  close?(failure: RslError | undefined): void;
}

/** Calls a hook of all components, in the order in which they were added. */
export class ComponentList implements Required<Component> {
  readonly #all: Component[] = [];
  // The two frequent hooks have lists of their own, so that they skip the other components.
  readonly #ticking: Component[] = [];
  readonly #idling: Component[] = [];

  add(component: Component): void {
    this.#all.push(component);
    if ('onTick' in component) this.#ticking.push(component);
    if ('isIdle' in component) this.#idling.push(component);
  }

  onTick(nowMs: number): void {
    for (const component of this.#ticking) component.onTick?.(nowMs);
  }

  get isIdle(): boolean {
    for (const component of this.#idling) if (component.isIdle === false) return false;
    return true;
  }

  onQuiesce(): void {
    for (const component of this.#all) component.onQuiesce?.();
  }

  onMembership(membership: Membership): void {
    for (const component of this.#all) component.onMembership?.(membership);
  }

  onPeer(peer: PeerIdentity, isUp: boolean): void {
    for (const component of this.#all) component.onPeer?.(peer, isUp);
  }

  onSnapshotInstalled(slot: Slot): void {
    for (const component of this.#all) component.onSnapshotInstalled?.(slot);
  }

  close(failure: RslError | undefined): void {
    for (const component of this.#all) component.close?.(failure);
  }
}
