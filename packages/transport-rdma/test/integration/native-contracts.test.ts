/** Shows that the contracts of the C++ endpoint detect bugs in its use of credits and buffers. */
import { fileURLToPath } from 'node:url';
import { type NativeBug, testNativeContracts } from '@rsl/fixtures/native-contracts.ts';
import { buildFakeVerbs } from '../fake-verbs.ts';

const bugs: readonly NativeBug[] = [
  {
    contract: 'rdma-lane-1',
    name: 'the generation does not advance',
    edit: ['lane.h', 'listener.\n    token +=', 'listener.\n    if (!BUG) token +='],
  },
  {
    contract: 'rdma-lane-2',
    name: 'a lane is started twice',
    edit: [
      'endpoint.cc',
      'lane->start(credits, slot_bytes);',
      'for (int i = 0; i <= BUG; i++) lane->start(credits, slot_bytes);',
    ],
  },
  {
    contract: 'rdma-lane-3',
    name: 'a slot is released twice',
    edit: [
      'endpoint.cc',
      'if (lane != nullptr && !lane->release(',
      'if (BUG && lane) lane->release(slot_at(event.arg1));\n' +
        'if (lane != nullptr && !lane->release(',
    ],
  },
  {
    contract: 'rdma-lane-4',
    name: 'sending ignores the credits',
    edit: ['lane.h', '&& credits_ > 0 &&', '&& (BUG || credits_ > 0) &&'],
  },
  {
    contract: 'rdma-lane-5',
    name: 'the stream is ended twice',
    edit: [
      'endpoint.cc',
      'if (lane != nullptr && !lane->end())',
      'if (BUG && lane) lane->end();\nif (lane != nullptr && !lane->end())',
    ],
  },
  {
    contract: 'rdma-lane-6',
    name: 'sending ignores the free slots',
    edit: [
      'lane.h',
      '&& free_sends() > Layout::spare_sends)',
      '&& (BUG || free_sends() > Layout::spare_sends))',
    ],
  },
  {
    contract: 'rdma-lane-6',
    name: 'a credit message takes the last slot',
    edit: ['lane.h', 'free_sends() <= 1', 'free_sends() <= (BUG ? 0 : 1)'],
  },
  {
    contract: 'rdma-lane-7',
    name: 'a released slot is not posted',
    edit: ['lane.h', 'return post_receive(slot);', 'return BUG || post_receive(slot);'],
  },
  {
    contract: 'rdma-lane-8',
    name: 'the send slots do not wrap around',
    edit: ['lane.h', 'head_ % layout_.sends()', 'BUG ? head_ : head_ % layout_.sends()'],
  },
  {
    contract: 'rdma-lane-8',
    name: 'the payload leaves no room for the header',
    edit: [
      'lane.h',
      'layout_.slot_bytes) - Header::bytes',
      'layout_.slot_bytes) - (BUG ? 0 : Header::bytes)',
    ],
  },
  {
    contract: 'rdma-lane-9',
    name: 'a slot is posted before its message is read',
    edit: [
      'lane.h',
      'return ReceiveResult::data;',
      'if (BUG) post_receive(slot);\nreturn ReceiveResult::data;',
    ],
  },
  {
    contract: 'rdma-endpoint-1',
    name: 'the queue pair is not destroyed',
    edit: [
      'endpoint.cc',
      'verbs_.rdma_destroy_qp(lane.id);',
      'if (!BUG) verbs_.rdma_destroy_qp(lane.id);',
    ],
  },
  {
    contract: 'rdma-endpoint-2',
    name: 'closing does not free the lanes',
    edit: ['endpoint-open.cc', 'reap();', 'if (!BUG) reap();'],
  },
];

testNativeContracts({
  packageFolder: fileURLToPath(new URL('../../', import.meta.url)),
  sources: ['test/lane-life.cc', 'endpoint.cc', 'endpoint-open.cc'],
  args: () => [buildFakeVerbs()],
  bugs,
});
