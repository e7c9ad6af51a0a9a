// An endpoint holds all of a transport's connections (lanes) on one RDMA device. The lanes share a
// completion queue, a connection manager and the slab, a block of registered memory that is divided
// into message buffers (slots). The endpoint produces a list of events. It never blocks, starts a
// thread or calls JavaScript.
#pragma once

#include <netinet/in.h>

#include <chrono>
#include <functional>
#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "device-events.h"
#include "lane.h"
#include "verbs.h"

namespace rsl {

/** Must match `eventKinds` in src/native.ts. */
enum EventKind : uint32_t {
  kConnectRequest = 1,  // a peer is dialing us
  kEstablished,         // our dial was accepted
  kMessage,             // arg1: offset in the slab, arg2: length
  kRetained,            // JavaScript overwrites kMessage with this to keep the slot
  kWritable,            // a partial send can continue
  kRemoteEnded,         // the peer has ended its stream
  kFinished,            // the peer has received everything up to our end of stream
  kClosed,              // arg1: CloseReason, arg2: a negated errno, or a status code of the device
  kDeviceLost,          // arg1: CloseReason. All lanes are closed and the endpoint is unusable.
};

/** Must match `closeReasons` in src/native.ts. */
enum CloseReason : uint32_t {
  kRefused = 1,
  kUnreachable,
  kDisconnected,
  kBroken,
  kViolation,
  kRemoved,
  kAddressMoved,
  kDeviceFailed,
  kNoLockedMemory,
};

struct Event {
  uint32_t kind, lane, arg1, arg2;
};

struct Settings {
  std::string library_folder;
  sockaddr_storage listen = {};
  Layout layout = {};
  uint32_t lanes_max = 0;
  /** An unacknowledged send is retried after 4.096 us * 2^ack_timeout, up to `retries` times. */
  uint8_t ack_timeout = 0;
  uint8_t retries = 0;
  /** The type-of-service byte of our connections. If unset, the port's default applies. */
  std::optional<uint8_t> traffic_class;
  /** How long to busy-poll after a completion. */
  std::chrono::microseconds spin{0};
};

template <typename T>
using Owned = std::unique_ptr<T, std::function<void(T *)>>;

class Endpoint {
 public:
  /** Starts listening. Throws Error, also if the device cannot hold `lanes_max` lanes. */
  explicit Endpoint(const Settings &settings);
  ~Endpoint();
  Endpoint(const Endpoint &) = delete;
  Endpoint &operator=(const Endpoint &) = delete;

  int cm_descriptor() const { return cm_channel_->fd; }
  int cq_descriptor() const { return cq_channel_->fd; }
  uint16_t port() const { return ntohs(verbs_.rdma_get_src_port(listener_.get())); }
  /** The device that has the listen address, and the number of its port that has it. */
  ibv_context *device() const { return listener_->verbs; }
  uint8_t device_port() const { return listener_->port_num; }
  /** The memory of all slots. It may outlive the endpoint. */
  std::shared_ptr<uint8_t> slab() const { return slab_; }
  size_t slab_bytes() const { return settings_.layout.lane_bytes() * lanes_.size(); }

  // Called from JavaScript. `token` is a lane's ID. Calls for a closed lane are ignored.

  /** Starts connecting and returns the token. kEstablished or kClosed follows. Throws Error. */
  uint32_t dial(const sockaddr_storage &to, std::vector<uint8_t> private_data);
  /** Accepts a kConnectRequest. */
  void accept(uint32_t token, const std::vector<uint8_t> &private_data);
  /** Enables sending. The peer has `credits` receive slots of `slot_bytes` each. */
  void start(uint32_t token, uint32_t credits, uint32_t slot_bytes);
  /** Returns the number of bytes accepted. After a partial send, kWritable follows. */
  size_t send(uint32_t token, const uint8_t *bytes, size_t length);
  /** Ends our side of the stream. */
  void end(uint32_t token);
  /** Frees the slot of a retained message. */
  void release(uint32_t token, uint32_t offset);
  /** Closes the lane immediately. The caller must ignore its remaining events. */
  void close(uint32_t token);
  const std::vector<uint8_t> *private_data(uint32_t token);
  /** Returns the peer's address as host:port. */
  std::string remote(uint32_t token);
  /** Reads the device's asynchronous events. If it has failed, kDeviceLost follows. */
  void check_device();

  // Called from the event loop.

  void on_cm_readable();
  void on_cq_readable();
  /** Polls until the completion queue is empty or the batch of events is full. */
  void poll();
  /** Whether `poll` or `deliver` must run even if no descriptor becomes readable. */
  bool has_work() const { return needs_poll_ || closed_lanes_ > 0 || !events_.empty(); }
  /** Passes all events to the callback, then frees the slots of messages not marked kRetained. */
  void deliver(const std::function<void(std::vector<Event> &)> &callback);

  Counts counts;

 private:
  void listen();
  void open_device();
  void reserve_slab();
  void check_queue_pairs();
  Owned<rdma_cm_id> bind(sockaddr_storage address);
  bool set_traffic_class(rdma_cm_id *id) const;
  [[noreturn]] void fail(const std::string &call, const char *code = "failed") const;
  /** Like `fail`, for a call that needs locked memory. */
  [[noreturn]] void fail_allocation(const std::string &call) const;

  void on_cm_event(rdma_cm_event *event);
  void on_device_lost(CloseReason reason);
  void on_connect_request(rdma_cm_id *id, std::vector<uint8_t> private_data);
  void on_lane_event(Lane &lane, rdma_cm_event_type type, int status,
                     std::vector<uint8_t> private_data);
  void connect(Lane &lane);
  /** Creates the lane's queue pair. If that fails, closes the lane and returns false. */
  bool try_open(Lane &lane);
  void on_completion(const ibv_wc &wc);

  Lane *find_free_lane();
  Lane *lane_of(uint32_t token);
  uint32_t offset_of(const Lane &lane, uint32_t slot) const;
  uint32_t slot_at(uint32_t offset) const;
  /** Closes the lane and reports kClosed. */
  void fail_lane(Lane &lane, CloseReason reason, int status);
  void close(Lane &lane);
  void reap();

  const Settings settings_;
  const Verbs verbs_;
  // Declared in dependency order, because members are destroyed in reverse.
  std::shared_ptr<uint8_t> slab_;
  Owned<rdma_event_channel> cm_channel_;
  Owned<rdma_cm_id> listener_;
  Owned<ibv_pd> domain_;
  Owned<ibv_comp_channel> cq_channel_;
  Owned<ibv_cq> completions_;
  std::optional<DeviceEvents> device_events_;
  Owned<ibv_mr> region_;
  std::vector<Lane> lanes_;
  std::vector<Event> events_;
  bool is_device_lost_ = false;
  /** The number of closed lanes whose resources `reap` has yet to free. */
  uint32_t closed_lanes_ = 0;
  bool needs_poll_ = false;
  /** True if the next completion will make `cq_descriptor()` readable. */
  bool armed_ = true;
  std::chrono::steady_clock::time_point spin_until_;
};

}  // namespace rsl
