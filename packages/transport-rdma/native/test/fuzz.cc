// Sends random and nearly valid messages to an endpoint over raw verbs. The endpoint must deliver
// only data that lies within one receive buffer (slot), track credits correctly, and close the
// connection (lane) on a protocol violation.
//
// Build with sanitizers. Arguments: the directory of the fake libraries, the number of rounds, and
// a seed. For a real device, pass "" as the directory and append the device's address.
#include <fcntl.h>

#include <chrono>
#include <functional>
#include <random>
#include <thread>

#include "two-sides.h"

namespace {

using rsl::Event;

std::mt19937 rng;
uint32_t random_below(uint32_t limit) { return rng() % limit; }

/** Connects with raw verbs and sends arbitrary messages. */
class RawClient {
 public:
  /** `turn` runs one event loop turn of the endpoint under test. */
  RawClient(const rsl::Verbs &verbs, const sockaddr_storage &to, const std::function<void()> &turn)
      : verbs_(verbs), turn_(turn) {
    channel_ = verbs_.rdma_create_event_channel();
    fcntl(channel_->fd, F_SETFL, O_NONBLOCK);
    verbs_.rdma_create_id(channel_, &id_, nullptr, RDMA_PS_TCP);
    sockaddr_storage address = to;
    verbs_.rdma_resolve_addr(id_, nullptr, reinterpret_cast<sockaddr *>(&address), 1000);
    await(RDMA_CM_EVENT_ADDR_RESOLVED);
    verbs_.rdma_resolve_route(id_, 1000);
    await(RDMA_CM_EVENT_ROUTE_RESOLVED);
    open();
    rdma_conn_param parameters = {};
    parameters.private_data = "any";
    parameters.private_data_len = 3;
    verbs_.rdma_connect(id_, &parameters);
    await(RDMA_CM_EVENT_ESTABLISHED);
  }

  ~RawClient() {
    rdma_cm_event *event = nullptr;
    while (verbs_.rdma_get_cm_event(channel_, &event) == 0) verbs_.rdma_ack_cm_event(event);
    verbs_.rdma_disconnect(id_);
    verbs_.rdma_destroy_qp(id_);
    verbs_.rdma_destroy_id(id_);
    verbs_.ibv_destroy_cq(completions_);
    verbs_.ibv_destroy_comp_channel(cq_channel_);
    verbs_.ibv_dereg_mr(region_);
    verbs_.ibv_dealloc_pd(domain_);
    verbs_.rdma_destroy_event_channel(channel_);
  }

  void send(const std::vector<uint8_t> &message) {
    std::copy(message.begin(), message.end(), buffer_);
    ibv_sge sge = make_sge(buffer_, static_cast<uint32_t>(message.size()));
    ibv_send_wr work = {}, *bad_work = nullptr;
    work.wr_id = ++last_send_id_;
    work.sg_list = &sge;
    work.num_sge = 1;
    work.opcode = IBV_WR_SEND;
    work.send_flags = IBV_SEND_SIGNALED;
    ibv_post_send(id_->qp, &work, &bad_work);
    // Wait for the completion, successful or not, before reusing the buffer.
    ibv_wc done = {};
    const auto deadline = std::chrono::steady_clock::now() + timeout;
    while (std::chrono::steady_clock::now() < deadline) {
      if (ibv_poll_cq(completions_, 1, &done) > 0 && done.wr_id == last_send_id_) return;
      std::this_thread::sleep_for(std::chrono::microseconds(20));
    }
    rsl::fail_test("a message arrived with no receive slot posted");
  }

 private:
  static constexpr std::chrono::seconds timeout{20};

  void await(rdma_cm_event_type type) {
    const auto deadline = std::chrono::steady_clock::now() + timeout;
    while (std::chrono::steady_clock::now() < deadline) {
      rdma_cm_event *event = nullptr;
      turn_();
      if (verbs_.rdma_get_cm_event(channel_, &event) != 0) continue;
      const rdma_cm_event_type actual = event->event;
      verbs_.rdma_ack_cm_event(event);
      if (actual == type) return;
    }
    rsl::fail_test("the raw client failed to connect");
  }

  void open() {
    domain_ = verbs_.ibv_alloc_pd(id_->verbs);
    region_ = verbs_.ibv_reg_mr(domain_, buffer_, sizeof buffer_, IBV_ACCESS_LOCAL_WRITE);
    cq_channel_ = verbs_.ibv_create_comp_channel(id_->verbs);
    completions_ = verbs_.ibv_create_cq(id_->verbs, 4096, nullptr, cq_channel_, 0);
    ibv_qp_init_attr attributes = {};
    attributes.send_cq = attributes.recv_cq = completions_;
    attributes.qp_type = IBV_QPT_RC;
    attributes.cap = {1024, 1024, 1, 1, 0};
    verbs_.rdma_create_qp(id_, domain_, &attributes);
    for (int i = 0; i < 100; i++) {
      ibv_sge sge = make_sge(buffer_ + half_buffer_bytes, half_buffer_bytes);
      ibv_recv_wr work = {}, *bad_work = nullptr;
      work.sg_list = &sge;
      work.num_sge = 1;
      ibv_post_recv(id_->qp, &work, &bad_work);
    }
  }

  ibv_sge make_sge(uint8_t *from, uint32_t length) const {
    return {reinterpret_cast<uintptr_t>(from), length, region_->lkey};
  }

  static constexpr uint32_t half_buffer_bytes = 512;

  const rsl::Verbs &verbs_;
  const std::function<void()> turn_;
  rdma_event_channel *channel_ = nullptr;
  rdma_cm_id *id_ = nullptr;
  ibv_pd *domain_ = nullptr;
  ibv_mr *region_ = nullptr;
  ibv_comp_channel *cq_channel_ = nullptr;
  ibv_cq *completions_ = nullptr;
  uint64_t last_send_id_ = 0;
  /** The first half is for sending and the second for receiving. */
  uint8_t buffer_[2 * half_buffer_bytes] = {};
};

/** Returns a message that is usually valid, sometimes slightly wrong, and sometimes random. */
std::vector<uint8_t> random_message() {
  const uint32_t data = random_below(rsl::layout.slot_bytes - rsl::Header::bytes) + 1;
  std::vector<uint8_t> message(random_below(60) == 0 ? random_below(8) : rsl::Header::bytes + data);
  for (uint8_t &byte : message) byte = static_cast<uint8_t>(rng());
  if (message.size() >= rsl::Header::bytes && random_below(50) != 0) {
    const auto kind = static_cast<rsl::Kind>(random_below(60) == 0 ? random_below(5) : 1);
    const auto credits = static_cast<uint16_t>(random_below(60) == 0 ? random_below(3) : 0);
    rsl::Header{kind, credits}.write(message.data());
  }
  return message;
}

struct Target {
  rsl::Endpoint endpoint;
  uint32_t lane = 0;
  bool is_closed = false;
  uint64_t received = 0;
  std::vector<uint32_t> retained = {};

  void turn() {
    endpoint.on_cm_readable();
    endpoint.on_cq_readable();
    endpoint.deliver([this](std::vector<Event> &events) {
      for (Event &event : events) on_event(event);
    });
  }

  void on_event(Event &event) {
    if (event.kind == rsl::kConnectRequest) {
      lane = event.lane;
      is_closed = false;
      endpoint.accept(lane, {1});
      endpoint.start(lane, rsl::layout.credits, rsl::layout.slot_bytes);
    } else if (event.kind == rsl::kClosed) {
      is_closed = true;
    } else if (event.kind == rsl::kMessage) {
      // `arg1` is the data's offset in the endpoint's buffer memory, and `arg2` is its length.
      const uint32_t slot_offset = event.arg1 % rsl::layout.slot_bytes;
      const bool fits = slot_offset == rsl::Header::bytes && event.arg2 > 0;
      if (!fits || slot_offset + event.arg2 > rsl::layout.slot_bytes)
        rsl::fail_test("a message extends beyond its slot");
      received += 1;
      // Retain some messages, as a slow reader would.
      if (random_below(3) != 0) return;
      event.kind = rsl::kRetained;
      retained.push_back(event.arg1);
    }
  }
};

}  // namespace

constexpr bool is_written_as(rsl::Kind kind, uint8_t first) {
  uint8_t bytes[rsl::Header::bytes] = {};
  rsl::Header{kind, 0x0504}.write(bytes);
  return sizeof bytes == 4 && bytes[0] == first && bytes[1] == 0 && bytes[2] == 4 && bytes[3] == 5;
}
static_assert(is_written_as(rsl::Kind::data, 1) && is_written_as(rsl::Kind::credit, 2) &&
                  is_written_as(rsl::Kind::end, 3),
              "the header of a message is part of the wire format");

int main(int count, char **arguments) {
  const char *folder = arguments[1];
  const bool is_fake = folder[0] != '\0';
  const int rounds = std::atoi(arguments[2]);
  rng.seed(static_cast<uint32_t>(std::atoi(arguments[3])));
  const rsl::Settings settings = rsl::make_settings(folder, count > 4 ? arguments[4] : "127.0.0.1");
  const rsl::Verbs verbs(folder);
  uint64_t received = 0;
  int closed = 0;
  {
    Target target{rsl::Endpoint(settings)};
    sockaddr_storage to = settings.listen;
    reinterpret_cast<sockaddr_in *>(&to)->sin_port = htons(target.endpoint.port());
    for (int round = 0; round < rounds; round++) {
      target.retained.clear();
      RawClient client(verbs, to, [&target] { target.turn(); });
      for (int i = 0; i < 200 && !target.is_closed; i++) {
        client.send(random_message());
        if (random_below(2) == 0) target.turn();
        if (target.retained.empty() || random_below(2) == 0) continue;
        target.endpoint.release(target.lane, target.retained.back());
        target.retained.pop_back();
      }
      closed += target.is_closed ? 1 : 0;
      target.endpoint.close(target.lane);
      target.is_closed = true;
      target.turn();
    }
    received = target.received;
  }
  if (is_fake && rsl::fake<int (*)()>(folder, "fake_objects")() != 0)
    rsl::fail_test("objects leaked");
  if (received == 0 || closed == 0)
    rsl::fail_test("the run delivered no messages or closed no lanes");
  std::printf("%s messages received, %d lanes closed\n", std::to_string(received).c_str(), closed);
}
