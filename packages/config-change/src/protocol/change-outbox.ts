/** Collects, in order, the messages and other effects of one step of the chain's protocol. */
import type { ReplicaId } from '@rsl/core';
import { EffectBuffer } from '@rsl/core/protocol';
import type { ChangeNotification, ConfigMessage } from '../messages.ts';

export class ChangeOutbox extends EffectBuffer {
  send(to: ReplicaId, message: ConfigMessage): void {
    this.add({ kind: 'change-send', to, message });
  }

  /** Like `send`, but the message is held until all earlier log records are durable. */
  sendWhenDurable(to: ReplicaId, message: ConfigMessage): void {
    this.add({ kind: 'change-send-durable', to, message });
  }

  /** Sends a notification to the `ChangeService`. */
  sendToApplication(notification: ChangeNotification): void {
    this.add({ kind: 'change-notification', notification });
  }
}
