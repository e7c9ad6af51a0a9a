// Connection management and completion handling for an open endpoint. A lane is one connection. Its
// token is a numeric ID that changes whenever the `Lane` object is reused. A slot is one of a
// lane's message buffers.
#include "endpoint.h"

#include <arpa/inet.h>

#include <cerrno>

namespace rsl {

namespace {

constexpr int resolve_ms = 2000;
constexpr size_t events_max = 1024;
constexpr uint32_t index_mask = 0xffff;  // The bits of a token that index `lanes_`.
/** The retry delay after a receiver-not-ready error. 12 encodes 0.64 ms; the default is 655 ms. */
constexpr uint8_t receiver_not_ready_timer = 12;

/**
 * Returns the context value for a lane's `rdma_cm_id`. The value is the lane's token rather than a
 * pointer, so that late events for a closed lane match no lane.
 */
void *context_of(const Lane &lane) { return reinterpret_cast<void *>(uintptr_t{lane.token}); }

rdma_conn_param make_parameters(const std::vector<uint8_t> &private_data, uint8_t retries) {
  rdma_conn_param parameters = {};
  parameters.private_data = private_data.data();
  parameters.private_data_len = static_cast<uint8_t>(private_data.size());
  parameters.retry_count = retries;
  // 7 means retry forever. Flow control guarantees that a receive buffer becomes available.
  parameters.rnr_retry_count = 7;
  return parameters;
}

}  // namespace

uint32_t Endpoint::dial(const sockaddr_storage &to, std::vector<uint8_t> private_data) {
  if (is_device_lost_) throw Error("failed", "there is no RDMA device");
  Lane *lane = find_free_lane();
  if (lane == nullptr) throw Error("full", "all lanes are in use (lanesMax)");
  if (verbs_.rdma_create_id(cm_channel_.get(), &lane->id, context_of(*lane), RDMA_PS_TCP) != 0)
    fail("rdma_create_id");
  sockaddr_storage from = settings_.listen, target = to;
  reinterpret_cast<sockaddr_in *>(&from)->sin_port = 0;
  lane->is_outbound = true;
  lane->private_data = std::move(private_data);
  // The class must be set before the route is resolved. The peer then uses it as well.
  if (!set_traffic_class(lane->id) ||
      verbs_.rdma_resolve_addr(lane->id, reinterpret_cast<sockaddr *>(&from),
                               reinterpret_cast<sockaddr *>(&target), resolve_ms) != 0) {
    const int error = errno;
    close(*lane);
    errno = error;
    fail("rdma_resolve_addr");
  }
  return lane->token;
}

void Endpoint::accept(uint32_t token, const std::vector<uint8_t> &private_data) {
  Lane *lane = lane_of(token);
  if (lane == nullptr) return;
  rdma_conn_param parameters = make_parameters(private_data, settings_.retries);
  if (try_open(*lane) && verbs_.rdma_accept(lane->id, &parameters) != 0)
    fail_lane(*lane, kBroken, -errno);
}

void Endpoint::start(uint32_t token, uint32_t credits, uint32_t slot_bytes) {
  if (Lane *lane = lane_of(token)) lane->start(credits, slot_bytes);
}

size_t Endpoint::send(uint32_t token, const uint8_t *bytes, size_t length) {
  Lane *lane = lane_of(token);
  const int64_t taken = lane == nullptr ? 0 : lane->send(bytes, length);
  if (taken < 0) fail_lane(*lane, kBroken, -errno);
  return taken < 0 ? 0 : static_cast<size_t>(taken);
}

void Endpoint::end(uint32_t token) {
  Lane *lane = lane_of(token);
  if (lane != nullptr && !lane->end()) fail_lane(*lane, kBroken, -errno);
}

void Endpoint::release(uint32_t token, uint32_t offset) {
  Lane *lane = lane_of(token);
  if (lane == nullptr) return;
  if (!lane->release(slot_at(offset)) || !lane->return_credits())
    fail_lane(*lane, kBroken, -errno);
}

void Endpoint::close(uint32_t token) {
  if (Lane *lane = lane_of(token)) close(*lane);
}

const std::vector<uint8_t> *Endpoint::private_data(uint32_t token) {
  Lane *lane = lane_of(token);
  return lane == nullptr ? nullptr : &lane->private_data;
}

std::string Endpoint::remote(uint32_t token) {
  Lane *lane = lane_of(token);
  if (lane == nullptr) return "unknown:0";
  const sockaddr *address = rdma_get_peer_addr(lane->id);
  const auto *v4 = reinterpret_cast<const sockaddr_in *>(address);
  const auto *v6 = reinterpret_cast<const sockaddr_in6 *>(address);
  const bool is_v6 = address->sa_family == AF_INET6;
  char text[INET6_ADDRSTRLEN] = "unknown";
  inet_ntop(address->sa_family, is_v6 ? static_cast<const void *>(&v6->sin6_addr) : &v4->sin_addr,
            text, sizeof text);
  const std::string host = is_v6 ? "[" + std::string(text) + "]" : text;
  return host + ":" + std::to_string(ntohs(v4->sin_port));
}

void Endpoint::check_device() {
  if (device_events_->poll_failure()) on_device_lost(kDeviceFailed);
}

void Endpoint::on_cm_readable() {
  for (rdma_cm_event *event = nullptr;;) {
    // librdmacm reports its own failures as status -1, and sets errno. The kernel's -1 is EPERM.
    errno = EPERM;
    if (verbs_.rdma_get_cm_event(cm_channel_.get(), &event) != 0) return;
    if (event->status == -1) event->status = -errno;
    on_cm_event(event);
  }
}

void Endpoint::on_cq_readable() {
  ibv_cq *queue = nullptr;
  void *context = nullptr;
  // Read only one event. The queue raises one event each time it is armed.
  if (verbs_.ibv_get_cq_event(cq_channel_.get(), &queue, &context) == 0)
    verbs_.ibv_ack_cq_events(completions_.get(), 1);
  // Arm before polling, so that a completion arriving in between raises an event. Busy polling
  // needs no event.
  armed_ = settings_.spin.count() == 0 && ibv_req_notify_cq(completions_.get(), 0) == 0;
  counts.wake_ups += 1;
  poll();
}

void Endpoint::poll() {
  using clock = std::chrono::steady_clock;
  ibv_wc wc[32];
  needs_poll_ = !is_device_lost_;
  while (!is_device_lost_ && events_.size() < events_max) {
    const int count = ibv_poll_cq(completions_.get(), 32, wc);
    if (count < 0) return on_device_lost(kDeviceFailed);
    for (int i = 0; i < count; i++) on_completion(wc[i]);
    if (count > 0) {
      if (settings_.spin.count() > 0) spin_until_ = clock::now() + settings_.spin;
      continue;
    }
    if (armed_) {
      needs_poll_ = false;
      return;
    }
    // While busy polling, return and poll again in the next event loop turn, so that other I/O and
    // timers still run.
    if (settings_.spin.count() > 0 && clock::now() < spin_until_) return;
    // Arm and poll once more. If arming fails, poll again in the next turn.
    armed_ = ibv_req_notify_cq(completions_.get(), 0) == 0;
    if (!armed_) return;
  }
}

/**
 * Passes the queued events to `callback`, then releases the buffer of each `kMessage` event, whose
 * offset is in `arg1`. To keep a buffer until `release`, the callback marks its event `kRetained`.
 */
void Endpoint::deliver(const std::function<void(std::vector<Event> &)> &callback) {
  std::vector<Event> events;
  events.swap(events_);
  if (!events.empty()) callback(events);
  for (const Event &event : events) {
    Lane *lane = event.kind == kMessage ? lane_of(event.lane) : nullptr;
    if (lane != nullptr && !lane->release(slot_at(event.arg1))) fail_lane(*lane, kBroken, -errno);
  }
  for (const Event &event : events) {
    Lane *lane = event.kind == kMessage ? lane_of(event.lane) : nullptr;
    if (lane != nullptr && !lane->return_credits()) fail_lane(*lane, kBroken, -errno);
  }
  reap();
}

// Connection manager events.

void Endpoint::on_cm_event(rdma_cm_event *event) {
  const rdma_cm_event_type type = event->event;
  const int status = event->status;
  rdma_cm_id *id = event->id;
  std::vector<uint8_t> private_data;
  const bool has_data =
      type == RDMA_CM_EVENT_CONNECT_REQUEST || type == RDMA_CM_EVENT_ESTABLISHED;
  if (has_data && event->param.conn.private_data != nullptr) {
    const auto *from = static_cast<const uint8_t *>(event->param.conn.private_data);
    private_data.assign(from, from + event->param.conn.private_data_len);
  }
  // Acknowledge first: destroying an id blocks while it has unacknowledged events.
  verbs_.rdma_ack_cm_event(event);
  if (type == RDMA_CM_EVENT_CONNECT_REQUEST) {
    on_connect_request(id, std::move(private_data));
    return;
  }
  if (type == RDMA_CM_EVENT_DEVICE_REMOVAL && id == listener_.get())
    return on_device_lost(kRemoved);
  // A bond has failed over. The listener stays on its device, which no longer receives requests.
  if (type == RDMA_CM_EVENT_ADDR_CHANGE) return on_device_lost(kAddressMoved);
  Lane *lane = lane_of(static_cast<uint32_t>(reinterpret_cast<uintptr_t>(id->context)));
  if (lane != nullptr && lane->id == id)
    on_lane_event(*lane, type, status, std::move(private_data));
}

/** Closes all lanes and reports the loss. The endpoint is now unusable and must be replaced. */
void Endpoint::on_device_lost(CloseReason reason) {
  if (is_device_lost_) return;
  is_device_lost_ = true;
  needs_poll_ = false;
  // Close every lane here, because the kernel sends no event for requests not yet accepted.
  for (Lane &lane : lanes_) {
    if (lane.id != nullptr && !lane.closed) fail_lane(lane, reason, 0);
  }
  events_.push_back({kDeviceLost, 0, reason, 0});
}

void Endpoint::on_connect_request(rdma_cm_id *id, std::vector<uint8_t> private_data) {
  Lane *lane = is_device_lost_ ? nullptr : find_free_lane();
  if (lane == nullptr) {
    if (!is_device_lost_) counts.refused_no_free_lane += 1;
    verbs_.rdma_reject(id, nullptr, 0);
    verbs_.rdma_destroy_id(id);
    return;
  }
  lane->id = id;
  id->context = context_of(*lane);
  lane->private_data = std::move(private_data);
  events_.push_back({kConnectRequest, lane->token, 0, 0});
}

void Endpoint::on_lane_event(Lane &lane, rdma_cm_event_type type, int status,
                             std::vector<uint8_t> private_data) {
  switch (type) {
    case RDMA_CM_EVENT_ADDR_RESOLVED:
      // The kernel sends no event if our address moves to another device other than in a bond.
      if (lane.id->verbs != device()) return on_device_lost(kAddressMoved);
      if (verbs_.rdma_resolve_route(lane.id, resolve_ms) != 0)
        fail_lane(lane, kUnreachable, -errno);
      return;
    case RDMA_CM_EVENT_ROUTE_RESOLVED:
      return connect(lane);
    case RDMA_CM_EVENT_ESTABLISHED: {
      ibv_qp_attr attributes = {};
      attributes.min_rnr_timer = receiver_not_ready_timer;
      verbs_.ibv_modify_qp(lane.id->qp, &attributes, IBV_QP_MIN_RNR_TIMER);
      if (!lane.is_outbound) return;
      lane.private_data = std::move(private_data);
      events_.push_back({kEstablished, lane.token, 0, 0});
      return;
    }
    case RDMA_CM_EVENT_ADDR_ERROR:
    case RDMA_CM_EVENT_ROUTE_ERROR:
    case RDMA_CM_EVENT_CONNECT_ERROR:
    case RDMA_CM_EVENT_UNREACHABLE:
      return fail_lane(lane, kUnreachable, status);
    case RDMA_CM_EVENT_REJECTED:
      return fail_lane(lane, kRefused, status);
    case RDMA_CM_EVENT_DISCONNECTED:
      // Messages sent before the disconnect are already in the completion queue. Deliver them.
      poll();
      if (!lane.closed) fail_lane(lane, kDisconnected, status);
      return;
    case RDMA_CM_EVENT_DEVICE_REMOVAL:
      return fail_lane(lane, kRemoved, status);
    default:
      return;
  }
}

void Endpoint::connect(Lane &lane) {
  rdma_conn_param parameters = make_parameters(lane.private_data, settings_.retries);
  if (try_open(lane) && verbs_.rdma_connect(lane.id, &parameters) != 0)
    fail_lane(lane, kUnreachable, -errno);
}

bool Endpoint::try_open(Lane &lane) {
  uint8_t timeout = settings_.ack_timeout;
  // Ignore a failure: older kernels reject this option and use their default timeout.
  verbs_.rdma_set_option(lane.id, RDMA_OPTION_ID, RDMA_OPTION_ID_ACK_TIMEOUT, &timeout, 1);
  if (lane.open(verbs_, domain_.get(), completions_.get())) return true;
  if (errno == ENOMEM && lane.id->qp == nullptr) fail_lane(lane, kNoLockedMemory, 0);
  else fail_lane(lane, kBroken, -errno);
  return false;
}

// Completions.

void Endpoint::on_completion(const ibv_wc &wc) {
  Lane *lane = lane_of(static_cast<uint32_t>(wc.wr_id >> 32));
  if (lane == nullptr) return;
  if (wc.status != IBV_WC_SUCCESS) return fail_lane(*lane, kBroken, wc.status);
  const uint32_t number = static_cast<uint32_t>(wc.wr_id) & Lane::number_mask;
  if ((wc.wr_id & Lane::receive_flag) == 0) {
    if (lane->on_send_complete(number)) events_.push_back({kFinished, lane->token, 0, 0});
    if (!lane->return_credits()) return fail_lane(*lane, kBroken, -errno);
  } else {
    counts.messages_in += 1;
    switch (lane->on_receive(number, wc.byte_len)) {
      case ReceiveResult::violation:
        return fail_lane(*lane, kViolation, 0);
      case ReceiveResult::broken:
        return fail_lane(*lane, kBroken, -errno);
      case ReceiveResult::data:
        events_.push_back({kMessage, lane->token, offset_of(*lane, number) + Header::bytes,
                           wc.byte_len - Header::bytes});
        break;
      case ReceiveResult::end:
        events_.push_back({kRemoteEnded, lane->token, 0, 0});
        break;
      case ReceiveResult::nothing:
        break;
    }
  }
  if (lane->became_writable()) events_.push_back({kWritable, lane->token, 0, 0});
}

// Lanes.

Lane *Endpoint::find_free_lane() {
  for (Lane &lane : lanes_) {
    if (lane.id == nullptr) return &lane;
  }
  return nullptr;
}

Lane *Endpoint::lane_of(uint32_t token) {
  const uint32_t index = token & index_mask;
  if (index >= lanes_.size()) return nullptr;
  Lane &lane = lanes_[index];
  return lane.token == token && lane.id != nullptr && !lane.closed ? &lane : nullptr;
}

uint32_t Endpoint::offset_of(const Lane &lane, uint32_t slot) const {
  return static_cast<uint32_t>(lane.receive_slot(slot) - slab_.get());
}

uint32_t Endpoint::slot_at(uint32_t offset) const {
  const auto in_lane = static_cast<uint32_t>(offset % settings_.layout.lane_bytes());
  return in_lane / settings_.layout.slot_bytes;
}

void Endpoint::fail_lane(Lane &lane, CloseReason reason, int status) {
  events_.push_back({kClosed, lane.token, reason, static_cast<uint32_t>(status)});
  close(lane);
}

void Endpoint::close(Lane &lane) {
  // A lane without a queue pair is an unanswered connect request or an abandoned dial.
  if (lane.id->qp != nullptr) verbs_.rdma_disconnect(lane.id);
  else if (!lane.is_outbound) verbs_.rdma_reject(lane.id, nullptr, 0);
  lane.closed = true;
  closed_lanes_ += 1;
}

/** Frees the resources of closed lanes. */
void Endpoint::reap() {
  if (closed_lanes_ == 0) return;
  for (Lane &lane : lanes_) {
    if (!lane.closed) continue;
    if (lane.id->qp != nullptr) verbs_.rdma_destroy_qp(lane.id);
    RSL_CONTRACT(lane.id->qp == nullptr,
                 "rdma-endpoint-1: a lane's slots are reused only after its queue pair is gone");
    verbs_.rdma_destroy_id(lane.id);
    lane.reset();
  }
  closed_lanes_ = 0;
  // Drain old completions before the lanes are reused, or the completion queue could overflow.
  if (completions_ != nullptr) poll();
}

}  // namespace rsl
