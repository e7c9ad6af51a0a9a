// Takes lanes through their whole life, so that their contracts see every step. The argument is the
// directory of the fake libraries.
#include "two-sides.h"

namespace {

using rsl::layout;

/** Ends a lane whose peer keeps sending, while none of the lane's own sends complete. */
void end_with_full_send_queue(const char *folder) {
  ibv_context device = {};
  device.ops.post_send = [](ibv_qp *, ibv_send_wr *, ibv_send_wr **) { return 0; };
  device.ops.post_recv = [](ibv_qp *, ibv_recv_wr *, ibv_recv_wr **) { return 0; };
  ibv_qp pair = {};
  pair.context = &device;
  rdma_cm_id id = {};
  id.qp = &pair;
  rsl::Verbs verbs(folder);
  verbs.rdma_create_qp = [](rdma_cm_id *, ibv_pd *, ibv_qp_init_attr *) { return 0; };

  std::vector<uint8_t> memory(layout.lane_bytes()), data(2 * layout.lane_bytes());
  rsl::Counts counts;
  rsl::Lane lane;
  lane.init(0, memory.data(), 0, layout, counts);
  lane.id = &id;
  lane.open(verbs, nullptr, nullptr);
  lane.start(/*credits=*/1'000, layout.slot_bytes);
  lane.send(data.data(), data.size());
  rsl::Header{rsl::Kind::data, 0}.write(lane.receive_slot(0));
  // Each half of the credits is returned in a message, so these would take every spare slot.
  for (uint32_t i = 0; i < rsl::Layout::spare_sends * layout.credits / 2; i++) {
    if (lane.on_receive(0, rsl::Header::bytes + 1) != rsl::ReceiveResult::data)
      rsl::fail_test("a message was refused");
    lane.release(0);
    lane.return_credits();
  }
  lane.end();
}

void transfer(const char *folder) {
  constexpr size_t bytes = 60'000;
  const rsl::Settings settings = rsl::make_settings(folder);
  rsl::TestSide one(settings, bytes), two(settings, bytes);
  one.dial(two);
  while (!one.is_done() || !two.is_done()) {
    one.turn();
    two.turn();
  }
  if (one.received != bytes || two.received != bytes) rsl::fail_test("data was lost");
}

}  // namespace

int main(int, char **arguments) {
  end_with_full_send_queue(arguments[1]);
  transfer(arguments[1]);
}
