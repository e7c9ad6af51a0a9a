/**
 * Matches the results of watched boards with the moves that caused them. A move is *delivered* to a
 * board by the first result that shows it or a later move.
 */
import { LatencyHistogram } from '../../load/latency-histogram.ts';

interface Move {
  readonly updatedAt: number;
  readonly dueMs: number;
}

export class Deliveries {
  readonly latencies = new LatencyHistogram();
  /** By project and then by viewer, the moves that a board has not shown yet, oldest first. */
  readonly #pending = new Map<number, Map<number, Move[]>>();

  addBoard(project: number, viewer: number): void {
    this.#pending.set(project, (this.#pending.get(project) ?? new Map()).set(viewer, []));
  }

  removeBoard(project: number, viewer: number): void {
    this.#pending.get(project)?.delete(viewer);
  }

  onMove(project: number, move: Move): void {
    for (const moves of this.#pending.get(project)?.values() ?? []) moves.push(move);
  }

  /** `newest` is the greatest `updatedAt` on the board. */
  onResult(project: number, viewer: number, newest: number, nowMs: number): void {
    const moves = this.#pending.get(project)?.get(viewer) ?? [];
    while ((moves[0]?.updatedAt ?? Infinity) <= newest)
      this.latencies.record(nowMs - (moves.shift() as Move).dueMs);
  }

  get undeliveredCount(): number {
    return [...this.#pending.values()].flatMap((boards) => [...boards.values()].flat()).length;
  }
}
