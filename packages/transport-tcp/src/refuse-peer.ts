/** Builds the reply to a peer (another replica) that is refused before its handshake is read. */
import { encodeHandshake, protocolVersion, refusalReasons } from '@rsl/peering';
import type { Refusal } from './protocol-detector.ts';

export function createPeerRefusal(reason: keyof typeof refusalReasons): Refusal {
  const reply = encodeHandshake({
    kind: 'refusal',
    reason: refusalReasons[reason].code,
    versionMin: protocolVersion,
    versionMax: protocolVersion,
    // The remaining fields are placeholders.
    lane: 'votes',
    flags: 0,
    frameBytesMax: 0,
    link: 0,
    processId: '0'.repeat(16),
  });
  return { reason, reply };
}
