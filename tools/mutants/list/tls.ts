/** Mutants of the checks that TLS adds to peer links and client connections. */
import { inFile, type Mutant } from '../mutant.ts';

const peersTest = 'packages/transport-tcp/test/tls/peers.test.ts';
const clientsTest = 'packages/transport-tcp/test/tls/clients.test.ts';
const optionsTest = 'packages/transport-tcp/test/tls/options.test.ts';
const nodeTest = 'packages/node/test/integration/tls.test.ts';

export const tlsMutants: readonly Mutant[] = [
  ...inFile(
    'packages/peering/src/transport/peer-transport.ts',
    [peersTest],
    [
      {
        name: "accepts a join with another member's certificate",
        rule: 'TLS',
        find: 'if (problem !== undefined) return link.refuse(join, problem.reason);',
        replace: 'void problem;',
      },
    ],
  ),
  ...inFile(
    'packages/peering/src/transport/peer.ts',
    [peersTest],
    [
      {
        name: "joins a process with another member's certificate",
        rule: 'TLS',
        find: 'checkCertificate(link.votesLane, local.group, this.id, context);',
        replace:
          'checkCertificate(link.votesLane, local.group, this.id, context) ' +
          '&& checkCertificate(link.votesLane, local.group, 3, context);',
      },
    ],
  ),
  ...inFile(
    'packages/peering/src/link/link-manager.ts',
    [peersTest],
    [
      {
        name: 'lets a process ID affect a link with another certificate',
        rule: 'TLS',
        find: '`${processId} ${security?.fingerprint}`',
        replace: '`${processId} ${security?.isEncrypted}`',
      },
    ],
  ),
  ...inFile(
    'packages/peering/src/link/link-renewal.ts',
    [peersTest],
    [
      {
        name: 'renews a link before the previous one is back',
        rule: 'TLS',
        find: 'if (time.nowMs < current.deadlineMs) return;',
        replace: 'if (time.nowMs < current.deadlineMs) return this.stop();',
      },
    ],
  ),
  ...inFile(
    'packages/peering/src/connection/connection.ts',
    [peersTest],
    [
      {
        name: 'takes a completed TLS write as a sign of life',
        rule: 'TLS',
        find: 'this.#ticksSinceWrite >= 2;',
        replace: 'this.#ticksSinceWrite >= 0;',
      },
    ],
  ),
  ...inFile(
    'packages/transport-tcp/src/tls/identity.ts',
    [peersTest],
    [
      {
        name: "accepts a client's certificate that has the subject of a member",
        rule: 'TLS',
        find: "hasOnlyClientUris && identity.kind === 'member'",
        replace: "hasOnlyClientUris && identity.kind === 'client'",
      },
      {
        name: "ignores the group in a member's certificate",
        rule: 'TLS',
        find: '(group === undefined || isValidInGroup(identity, group)) &&',
        replace: "(group === undefined || group !== '') &&",
      },
      {
        name: 'matches the subject of a certificate that no CA has signed',
        rule: 'TLS',
        find:
          'const subject = isSigned ? parseSubject(certificate.subject ' +
          "?? '', '\\n') : undefined;",
        replace: "const subject = parseSubject(certificate.subject ?? '', '\\n');",
      },
      {
        name: 'keeps the names in certificates although members are listed',
        rule: 'TLS',
        find: '...uriIdentities.filter(({ kind }) => rules[kind] === undefined),',
        replace: '...uriIdentities,',
      },
      {
        name: "ignores the group in a client's certificate",
        rule: 'TLS',
        find: "identity.kind === 'client' && isValidInGroup(identity, group)",
        replace: "identity.kind === 'client' && group !== ''",
        killers: [clientsTest],
      },
      {
        name: 'takes an identity from a name that is not a URI',
        rule: 'TLS',
        find: "if (type !== 'URI') return [];",
        replace: 'if (type === undefined) return [];',
        killers: [optionsTest],
      },
    ],
  ),
  ...inFile(
    'packages/transport-tcp/src/tls/certificate-check.ts',
    [peersTest],
    [
      {
        name: "relies on the handshake's verdict after the CAs have changed",
        rule: 'TLS',
        find: 'if (opensslError === undefined && nowMs < expiresAtMs)',
        replace: 'if (opensslError === undefined)',
      },
    ],
  ),
  ...inFile(
    'packages/transport-tcp/src/tls/session.ts',
    [peersTest],
    [
      {
        name: 'accepts plaintext in the mode tls-only',
        rule: 'TLS',
        find:
          "if (this.isEncrypted || this.#owner.settings.mode !== 'tls-o" +
          "nly') return this.problem;",
        replace: "if (this.isEncrypted || this.remote !== '') return this.problem;",
      },
      {
        name: 'accepts TLS 1.2 from a peer',
        rule: 'TLS',
        find: "handshake.version !== 'TLSv1.3'",
        replace: 'handshake.version === null',
      },
      {
        name: 'accepts a client without a required certificate',
        rule: 'TLS',
        find:
          'if (lacksCertificate && this.#owner.settings.requiresClientCertific' +
          'ate) return noCertificate;',
        replace: 'void lacksCertificate;',
        killers: [clientsTest],
      },
    ],
  ),
  ...inFile(
    'packages/transport-tcp/src/tls/context.ts',
    [peersTest],
    [
      {
        name: 'accepts a certificate when the authorize hook fails',
        rule: 'TLS',
        find: "return { reason: 'authorize-failed', detail };",
        replace: "return detail === '' ? [] : request.identities;",
      },
      {
        name: 'keeps a connection whose certificate has expired',
        rule: 'TLS',
        find: 'if (nowMs >= session.expiresAtMs) this.#close(session, expired);',
        replace: 'if (nowMs < 0) this.#close(session, expired);',
      },
      {
        name: 'keeps a connection whose certificate has lost an identity',
        rule: 'TLS',
        find: 'else if (lostIdentity !== undefined) {',
        replace: "else if (lostIdentity === '') {",
      },
    ],
  ),
  ...inFile(
    'packages/transport-tcp/src/tls/dial.ts',
    [clientsTest],
    [
      {
        name: 'lets a client accept a member of another group',
        rule: 'TLS',
        find: 'session.checkMember(group);',
        replace: 'session.checkMember(group && undefined);',
      },
    ],
  ),
  ...inFile(
    'packages/transport-tcp/src/tls/handshakes.ts',
    [peersTest],
    [
      {
        name: 'does not bound the size of a TLS handshake',
        rule: 'TLS',
        find: 'entry.socket.bytesRead > handshakeBytesMax',
        replace: 'entry.socket.bytesRead < 0',
      },
    ],
  ),
  ...inFile(
    'packages/transport-tcp/src/tls/settings.ts',
    [clientsTest],
    [
      {
        name: 'allows TLS renegotiation',
        rule: 'TLS',
        find: ' | constants.SSL_OP_NO_RENEGOTIATION',
        replace: '',
      },
    ],
  ),
  ...inFile(
    'packages/transport-tcp/src/security-options.ts',
    [optionsTest],
    [
      {
        name: 'reloads a certificate that peers would refuse',
        rule: 'TLS',
        find: "if (this.#usedBy === 'member') checkRotation(",
        replace: "if (this.#usedBy === 'client') checkRotation(",
      },
    ],
  ),
  ...inFile(
    'packages/node/src/network.ts',
    [nodeTest],
    [
      {
        name: 'accepts tls together with a replaced transport',
        rule: 'TLS',
        find: 'if (customSide !== undefined && options.tls !== undefined) {',
        replace: "if (customSide === 'clients' && options.tls !== undefined) {",
      },
    ],
  ),
];
