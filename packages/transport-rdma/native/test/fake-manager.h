// The connection manager of the fake verbs library. Included only by fake-verbs.cc.
#pragma once

namespace {

struct Id;
struct CmEvent : rdma_cm_event {
  std::vector<uint8_t> payload;
};

struct EventChannel : rdma_event_channel {
  std::deque<CmEvent *> waiting;
  int ids = 0;
};

struct Id : rdma_cm_id {
  Id *other = nullptr;
  uint16_t port = 0;
  /** -1 stands for the default of the port. */
  int traffic_class = -1;
  int unacknowledged = 0;
  /** False for an inbound id that is not accepted yet, which gets no device removal event. */
  bool gets_events = true;
  std::vector<uint8_t> payload;
};

std::vector<Id *> ids;
std::map<uint16_t, Id *> listeners;
uint16_t next_port = 40'000;
/** The traffic class of the route that was resolved last. */
int routed_traffic_class = -1;

/** Queues an event for `id`. Pads `payload` to a length of `bytes`, as a real device does. */
void post_event(Id *id, rdma_cm_event_type type, int status = 0,
                const std::vector<uint8_t> *payload = nullptr, size_t bytes = 0) {
  auto *event = new CmEvent{};
  event->id = id;
  event->event = type;
  event->status = status;
  if (payload != nullptr) {
    event->payload = *payload;
    event->payload.resize(bytes);
    event->param.conn.private_data = event->payload.data();
    event->param.conn.private_data_len = static_cast<uint8_t>(bytes);
  }
  auto *channel = static_cast<EventChannel *>(id->channel);
  channel->waiting.push_back(event);
  signal_once(channel->fd);
}

uint16_t port_of(const sockaddr *address) {
  return ntohs(reinterpret_cast<const sockaddr_in *>(address)->sin_port);
}

/** The fabric consists of the addresses in 127.0.0.0/8. */
bool is_on_fabric(const sockaddr *address) {
  const auto *v4 = reinterpret_cast<const sockaddr_in *>(address);
  return address->sa_family == AF_INET && ntohl(v4->sin_addr.s_addr) >> 24 == 127;
}

uint16_t find_free_port() {
  do next_port = next_port == 65'535 ? 40'000 : next_port + 1;
  while (listeners.count(next_port) != 0 && listeners[next_port] != nullptr);
  return next_port;
}

std::vector<uint8_t> payload_of(const rdma_conn_param *parameters) {
  const auto *from = static_cast<const uint8_t *>(parameters->private_data);
  return {from, from + parameters->private_data_len};
}

/** Disconnects both sides. The remote side gets one event. */
void disconnect(Id *id) {
  Id *other = id->other;
  if (id->qp != nullptr) static_cast<Pair *>(id->qp)->flush();
  if (other == nullptr) return;
  id->other = other->other = nullptr;
  post_event(other, RDMA_CM_EVENT_DISCONNECTED);
}

Id *new_id(rdma_event_channel *channel, void *context) {
  Id *id = track(new Id{});
  id->channel = channel;
  id->context = context;
  static_cast<EventChannel *>(channel)->ids += 1;
  ids.push_back(id);
  return id;
}

void free_id(Id *id) {
  static_cast<EventChannel *>(id->channel)->ids -= 1;
  ids.erase(std::find(ids.begin(), ids.end(), id));
  if (id->verbs != nullptr) close_device(id->verbs);
  destroy(id);
}

/** Drops the undelivered connect requests of a listener that is going away. */
void drop_connect_requests(Id *listener) {
  auto &waiting = static_cast<EventChannel *>(listener->channel)->waiting;
  for (CmEvent *&event : waiting) {
    if (event->event != RDMA_CM_EVENT_CONNECT_REQUEST || event->listen_id != listener) continue;
    auto *inbound = static_cast<Id *>(event->id);
    disconnect(inbound);
    free_id(inbound);
    delete event;
    event = nullptr;
  }
  waiting.erase(std::remove(waiting.begin(), waiting.end(), nullptr), waiting.end());
}

/** True if the id has no device, or its device was removed. */
bool lacks_device(const rdma_cm_id *id) { return id->verbs == nullptr || is_removed(id->verbs); }

void connect_pairs(Id *one, Id *two) {
  auto *first = static_cast<Pair *>(one->qp), *second = static_cast<Pair *>(two->qp);
  first->other = second;
  second->other = first;
}

}  // namespace

extern "C" {

rdma_event_channel *rdma_create_event_channel() {
  std::lock_guard<std::mutex> lock(fabric_mutex);
  const bool has_device = !is_missing("device", ENODEV) && !is_missing("uverbs", ENODEV);
  if (!has_device || is_missing("permission", EACCES) || is_missing("rdma_ucm", ENOENT))
    return nullptr;
  if (should_fail(ENODEV)) return nullptr;
  auto *channel = track(new EventChannel{});
  channel->fd = eventfd(0, EFD_SEMAPHORE);
  return channel;
}
void rdma_destroy_event_channel(rdma_event_channel *base) {
  std::lock_guard<std::mutex> lock(fabric_mutex);
  auto *channel = static_cast<EventChannel *>(base);
  if (channel->ids != 0) abort_with("event channel destroyed before its ids");
  ::close(channel->fd);
  destroy(channel);
}
int rdma_create_id(rdma_event_channel *channel, rdma_cm_id **id, void *context, rdma_port_space) {
  std::lock_guard<std::mutex> lock(fabric_mutex);
  if (should_fail()) return -1;
  *id = new_id(channel, context);
  return 0;
}
int rdma_destroy_id(rdma_cm_id *base) {
  std::lock_guard<std::mutex> lock(fabric_mutex);
  auto *id = static_cast<Id *>(base);
  if (id->unacknowledged != 0) abort_with("id has unacknowledged events; this would hang");
  if (id->qp != nullptr) abort_with("id destroyed before its queue pair");
  disconnect(id);
  const auto delete_if_own = [id](CmEvent *event) {
    if (event->id != id) return false;
    delete event;
    return true;
  };
  drop_connect_requests(id);
  auto &waiting = static_cast<EventChannel *>(id->channel)->waiting;
  waiting.erase(std::remove_if(waiting.begin(), waiting.end(), delete_if_own), waiting.end());
  if (listeners[id->port] == id) listeners.erase(id->port);
  free_id(id);
  return 0;
}
int rdma_bind_addr(rdma_cm_id *id, sockaddr *address) {
  std::lock_guard<std::mutex> lock(fabric_mutex);
  if (should_fail(EADDRNOTAVAIL)) return -1;
  // The connection manager does not know EFA devices.
  if (!is_on_fabric(address) || is_host("efa")) {
    errno = ENODEV;
    return -1;
  }
  id->verbs = open_device();
  if (id->verbs == nullptr) return -1;
  id->port_num = 1;
  static_cast<Id *>(id)->port = port_of(address) != 0 ? port_of(address) : find_free_port();
  return 0;
}
int rdma_listen(rdma_cm_id *base, int) {
  std::lock_guard<std::mutex> lock(fabric_mutex);
  if (lacks_device(base) || should_fail()) return -1;
  auto *id = static_cast<Id *>(base);
  if (listeners.count(id->port) != 0 && listeners[id->port] != nullptr) {
    errno = EADDRINUSE;
    return -1;
  }
  listeners[id->port] = id;
  return 0;
}
uint16_t rdma_get_src_port(rdma_cm_id *id) { return htons(static_cast<Id *>(id)->port); }

int rdma_resolve_addr(rdma_cm_id *id, sockaddr *from, sockaddr *to, int) {
  std::lock_guard<std::mutex> lock(fabric_mutex);
  if (should_fail()) return -1;
  if (from != nullptr && from->sa_family != to->sa_family) {
    errno = EINVAL;
    return -1;
  }
  id->verbs = open_device();
  if (id->verbs == nullptr) return -1;
  static_cast<Id *>(id)->port = port_of(to);
  if (is_on_fabric(to)) post_event(static_cast<Id *>(id), RDMA_CM_EVENT_ADDR_RESOLVED);
  else post_event(static_cast<Id *>(id), RDMA_CM_EVENT_ADDR_ERROR, -ETIMEDOUT);
  return 0;
}
int rdma_resolve_route(rdma_cm_id *id, int) {
  std::lock_guard<std::mutex> lock(fabric_mutex);
  if (lacks_device(id) || should_fail()) return -1;
  routed_traffic_class = static_cast<Id *>(id)->traffic_class;
  post_event(static_cast<Id *>(id), RDMA_CM_EVENT_ROUTE_RESOLVED);
  return 0;
}
int rdma_set_option(rdma_cm_id *id, int level, int name, void *value, size_t bytes) {
  std::lock_guard<std::mutex> lock(fabric_mutex);
  if (level != RDMA_OPTION_ID || bytes != 1) abort_with("unknown option");
  if (name == RDMA_OPTION_ID_TOS)
    static_cast<Id *>(id)->traffic_class = *static_cast<uint8_t *>(value);
  return 0;
}

int rdma_create_qp(rdma_cm_id *id, ibv_pd *domain, ibv_qp_init_attr *attributes) {
  std::lock_guard<std::mutex> lock(fabric_mutex);
  static uint32_t next_qp_number = 1;
  if (lacks_device(id) || should_fail(ENOMEM)) return -1;
  if (id->verbs != domain->context) abort_with("queue pair created on another device");
  // Broadcom's provider does not set errno.
  if (is_host("broadcom") && attributes->cap.max_inline_data > 96) return -1;
  if (is_missing("queue pairs", EOPNOTSUPP)) return -1;
  const size_t pinned_bytes = try_pin(queue_pair_bytes(attributes->cap));
  if (pinned_bytes == 0) return -1;
  auto *pair = track(new Pair{});
  pair->pinned_bytes = pinned_bytes;
  pair->context = id->verbs;
  pair->pd = domain;
  pair->send_cq = pair->recv_cq = attributes->send_cq;
  pair->cap = attributes->cap;
  pair->qp_num = next_qp_number++;
  pairs.push_back(pair);
  id->qp = pair;
  return 0;
}
void rdma_destroy_qp(rdma_cm_id *id) {
  std::lock_guard<std::mutex> lock(fabric_mutex);
  auto *pair = static_cast<Pair *>(id->qp);
  if (pair->other != nullptr) pair->other->other = nullptr;
  pairs.erase(std::find(pairs.begin(), pairs.end(), pair));
  id->qp = nullptr;
  pinned_total -= pair->pinned_bytes;
  destroy(pair);
}
int rdma_connect(rdma_cm_id *base, rdma_conn_param *parameters) {
  std::lock_guard<std::mutex> lock(fabric_mutex);
  if (lacks_device(base) || should_fail()) return -1;
  auto *id = static_cast<Id *>(base);
  if (parameters->private_data_len > 56) abort_with("connect private data exceeds 56 bytes");
  const auto position = listeners.find(id->port);
  if (position == listeners.end() || position->second == nullptr ||
      !static_cast<Device *>(position->second->verbs)->has_address) {
    post_event(id, RDMA_CM_EVENT_REJECTED, 8);  // IB_CM_REJ_INVALID_SERVICE_ID
    return 0;
  }
  Id *inbound = new_id(position->second->channel, position->second->context);
  inbound->gets_events = false;
  inbound->verbs = position->second->verbs;
  static_cast<Device *>(inbound->verbs)->users += 1;
  auto *from = reinterpret_cast<sockaddr_in *>(&inbound->route.addr.dst_addr);
  from->sin_family = AF_INET;
  from->sin_addr.s_addr = htonl(INADDR_LOOPBACK);
  inbound->other = id;
  id->other = inbound;
  const std::vector<uint8_t> payload = payload_of(parameters);
  post_event(inbound, RDMA_CM_EVENT_CONNECT_REQUEST, 0, &payload, 56);
  static_cast<EventChannel *>(inbound->channel)->waiting.back()->listen_id = position->second;
  return 0;
}
int rdma_accept(rdma_cm_id *base, rdma_conn_param *parameters) {
  std::lock_guard<std::mutex> lock(fabric_mutex);
  if (lacks_device(base) || should_fail()) return -1;
  auto *id = static_cast<Id *>(base);
  if (parameters->private_data_len > 196) abort_with("accept private data exceeds 196 bytes");
  if (id->other == nullptr) {
    errno = EINVAL;
    return -1;
  }
  id->gets_events = true;
  connect_pairs(id, id->other);
  const std::vector<uint8_t> payload = payload_of(parameters);
  post_event(id->other, RDMA_CM_EVENT_ESTABLISHED, 0, &payload, 196);
  post_event(id, RDMA_CM_EVENT_ESTABLISHED);
  return 0;
}
int rdma_reject(rdma_cm_id *base, const void *, uint8_t) {
  std::lock_guard<std::mutex> lock(fabric_mutex);
  auto *id = static_cast<Id *>(base);
  if (id->other == nullptr) return 0;
  Id *other = id->other;
  id->other = other->other = nullptr;
  post_event(other, RDMA_CM_EVENT_REJECTED, 28);  // IB_CM_REJ_CONSUMER_DEFINED
  return 0;
}
int rdma_disconnect(rdma_cm_id *id) {
  std::lock_guard<std::mutex> lock(fabric_mutex);
  disconnect(static_cast<Id *>(id));
  return 0;
}
int rdma_get_cm_event(rdma_event_channel *base, rdma_cm_event **event) {
  auto *channel = static_cast<EventChannel *>(base);
  while (take_signal(channel->fd)) {
    std::lock_guard<std::mutex> lock(fabric_mutex);
    // Skip stale signals. Destroying an id removes its events but does not reset the eventfd.
    if (channel->waiting.empty()) continue;
    auto *first = channel->waiting.front();
    channel->waiting.pop_front();
    static_cast<Id *>(first->id)->unacknowledged += 1;
    *event = first;
    return 0;
  }
  return -1;
}
int rdma_ack_cm_event(rdma_cm_event *event) {
  std::lock_guard<std::mutex> lock(fabric_mutex);
  static_cast<Id *>(event->id)->unacknowledged -= 1;
  delete static_cast<CmEvent *>(event);
  return 0;
}

/** Drops all outstanding work and sends a removal event to every id that can receive one. */
void fake_remove_device() {
  std::lock_guard<std::mutex> lock(fabric_mutex);
  ibv_context *device = remove_device();
  if (device == nullptr) return;
  for (Pair *pair : pairs) {
    pair->broken = pair->removed = true;
    pair->sends.clear();
    pair->receives.clear();
  }
  for (const auto &[port, id] : listeners) {
    if (id != nullptr && id->verbs == device) drop_connect_requests(id);
  }
  for (Id *id : ids) {
    if (id->verbs != device) continue;
    id->other = nullptr;
    if (id->gets_events) post_event(id, RDMA_CM_EVENT_DEVICE_REMOVAL);
  }
}
void fake_return_device() {
  std::lock_guard<std::mutex> lock(fabric_mutex);
  is_unplugged = false;
}
/** Moves all addresses to another device. Linux reports this only if a bond has failed over. */
void fake_move_address(bool is_bond) {
  std::lock_guard<std::mutex> lock(fabric_mutex);
  Device *previous = current_device;
  current_device = nullptr;
  previous->has_address = false;
  for (Id *id : ids) {
    if (id->verbs != previous) continue;
    id->other = nullptr;
    if (is_bond && id->gets_events) post_event(id, RDMA_CM_EVENT_ADDR_CHANGE);
    if (id->qp != nullptr) static_cast<Pair *>(id->qp)->flush(IBV_WC_RETRY_EXC_ERR);
  }
  free_if_unused(previous);
}
int fake_traffic_class() {
  std::lock_guard<std::mutex> lock(fabric_mutex);
  return routed_traffic_class;
}

}  // extern "C"
