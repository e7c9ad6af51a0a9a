// An in-process fake of libibverbs and librdmacm, for machines without an RDMA device. It models
// the behavior that exposes bugs: a thread reads send buffers asynchronously, receiver-not-ready
// errors are counted, queues have exactly the requested size, and destroying an object that is in
// use aborts. Tests can make any call, completion queue or device fail, can remove and restore the
// device, and can move its address to another device.
#include <arpa/inet.h>
#include <infiniband/verbs.h>
#include <rdma/rdma_cma.h>
#include <sys/eventfd.h>
#include <unistd.h>

#include <algorithm>
#include <cerrno>
#include <condition_variable>
#include <cstdio>
#include <cstdlib>
#include <cstring>
#include <deque>
#include <map>
#include <mutex>
#include <thread>
#include <vector>
#undef ibv_reg_mr
#undef ibv_query_port

#include "fake-memory.h"

namespace {

// Never destroyed, because the device thread runs until the process exits.
std::mutex &fabric_mutex = *new std::mutex;
std::condition_variable &work_posted = *new std::condition_variable;
/** Counts down to the injected failure; 0 disables it. */
int calls_until_failure = 0;
int live_objects = 0;
int receivers_not_ready = 0;
bool is_fork_protected = false;

bool should_fail(int error = EIO) {
  if (calls_until_failure == 0 || --calls_until_failure > 0) return false;
  errno = error;
  return true;
}

/** Whether the environment variable RSL_FAKE_VERBS selects this kind of host. */
bool is_host(const char *kind) {
  const char *selected = std::getenv("RSL_FAKE_VERBS");
  return selected != nullptr && std::strcmp(selected, kind) == 0;
}

/** Whether to simulate a host that lacks `prerequisite`. If so, also sets errno. */
bool is_missing(const char *prerequisite, int error) {
  if (!is_host(prerequisite)) return false;
  errno = error;
  return true;
}

[[noreturn]] void abort_with(const char *message) {
  std::fprintf(stderr, "fake verbs: %s\n", message);
  std::abort();
}

void signal_once(int descriptor) {
  const uint64_t one = 1;
  if (write(descriptor, &one, sizeof one) != sizeof one) abort_with("failed to signal an event");
}

bool take_signal(int descriptor) {
  uint64_t one = 0;
  return read(descriptor, &one, sizeof one) == sizeof one;
}

struct Queue : ibv_cq {
  std::deque<ibv_wc> done;
  bool armed = false;
  int unacknowledged = 0;
  size_t pinned_bytes = 0;
  /** A queue in error drops its completions. With `fails_poll`, polling it also fails. */
  bool is_in_error = false;
  bool fails_poll = false;

  void push(const ibv_wc &entry) {
    if (is_in_error) return;
    if (static_cast<int>(done.size()) >= cqe) abort_with("completion queue overrun");
    done.push_back(entry);
    if (!armed) return;
    armed = false;
    signal_once(channel->fd);
  }
};

// A completion channel. This fake supports only one queue for each channel.
struct CompletionChannel : ibv_comp_channel {
  Queue *queue = nullptr;
};

struct Region : ibv_mr {
  size_t pinned_bytes = 0;
};

struct Send {
  ibv_send_wr work;
  ibv_sge sge;
  std::vector<uint8_t> inlined;
};
struct Receive {
  uint64_t wr_id;
  ibv_sge sge;
};

struct Pair : ibv_qp {
  ibv_qp_cap cap = {};
  size_t pinned_bytes = 0;
  Pair *other = nullptr;
  bool broken = false;
  /** The device was removed, so posted requests never complete. */
  bool removed = false;
  std::deque<Send> sends;
  std::deque<Receive> receives;
  /**
   * The IDs of the sends that occupy the send queue. A send leaves the queue when its completion,
   * or the completion of a later send, is polled.
   */
  std::deque<uint64_t> occupied;

  Queue &done() { return *static_cast<Queue *>(send_cq); }

  void complete(uint64_t wr_id, ibv_wc_status status, ibv_wc_opcode opcode, uint32_t bytes) {
    if (removed) return;
    ibv_wc entry = {};
    entry.wr_id = wr_id;
    entry.status = status;
    entry.opcode = opcode;
    entry.byte_len = bytes;
    entry.qp_num = qp_num;
    done().push(entry);
  }

  /** Breaks the pair and fails all posted requests. Only the first send reports `status`. */
  void flush(ibv_wc_status status = IBV_WC_WR_FLUSH_ERR) {
    broken = true;
    for (const Send &send : sends) {
      complete(send.work.wr_id, status, IBV_WC_SEND, 0);
      status = IBV_WC_WR_FLUSH_ERR;
    }
    for (const Receive &receive : receives)
      complete(receive.wr_id, IBV_WC_WR_FLUSH_ERR, IBV_WC_RECV, 0);
    sends.clear();
    receives.clear();
  }

  /** Transfers one message, or fails the pair if its peer is gone. False if it did neither. */
  bool step() {
    if (sends.empty() || broken) return false;
    if (other == nullptr || other->broken) {
      flush(IBV_WC_RETRY_EXC_ERR);
      return true;
    }
    if (other->receives.empty()) {
      receivers_not_ready += 1;
      return false;
    }
    const Send send = sends.front();
    const Receive into = other->receives.front();
    sends.pop_front();
    other->receives.pop_front();
    if (send.sge.length > into.sge.length) abort_with("message exceeds its receive slot");
    const void *from = send.inlined.empty() ? reinterpret_cast<void *>(send.sge.addr)
                                            : static_cast<const void *>(send.inlined.data());
    if (send.sge.length > 0)
      std::memcpy(reinterpret_cast<void *>(into.sge.addr), from, send.sge.length);
    other->complete(into.wr_id, IBV_WC_SUCCESS, IBV_WC_RECV, send.sge.length);
    if ((send.work.send_flags & IBV_SEND_SIGNALED) != 0)
      complete(send.work.wr_id, IBV_WC_SUCCESS, IBV_WC_SEND, 0);
    return true;
  }
};

std::vector<Pair *> pairs;
std::vector<Queue *> live_queues;

/** The device thread. */
void run_device() {
  std::unique_lock<std::mutex> lock(fabric_mutex);
  for (;;) {
    bool moved = false;
    for (size_t i = 0; i < pairs.size(); i++) moved = pairs[i]->step() || moved;
    if (moved) {
      lock.unlock();
      std::this_thread::yield();
      lock.lock();
    } else {
      work_posted.wait(lock);
    }
  }
}

int post_send(ibv_qp *qp, ibv_send_wr *work, ibv_send_wr **bad_work) {
  std::lock_guard<std::mutex> lock(fabric_mutex);
  auto &pair = *static_cast<Pair *>(qp);
  *bad_work = work;
  // As in the providers, the error is the result, and errno holds something else.
  if (should_fail(EAGAIN) || is_missing("sends", EAGAIN)) return ENOMEM;
  if (pair.occupied.size() >= pair.cap.max_send_wr) abort_with("send queue overrun");
  Send send = {*work, *work->sg_list, {}};
  if ((work->send_flags & IBV_SEND_INLINE) != 0) {
    if (send.sge.length > pair.cap.max_inline_data) abort_with("too much inline data");
    const auto *from = reinterpret_cast<uint8_t *>(send.sge.addr);
    send.inlined.assign(from, from + send.sge.length);
  }
  pair.occupied.push_back(work->wr_id);
  if (pair.broken) pair.complete(work->wr_id, IBV_WC_WR_FLUSH_ERR, IBV_WC_SEND, 0);
  else pair.sends.push_back(send);
  work_posted.notify_one();
  return 0;
}

int post_receive(ibv_qp *qp, ibv_recv_wr *work, ibv_recv_wr **bad_work) {
  std::lock_guard<std::mutex> lock(fabric_mutex);
  auto &pair = *static_cast<Pair *>(qp);
  *bad_work = work;
  if (should_fail(EAGAIN)) return ENOMEM;
  if (pair.receives.size() >= pair.cap.max_recv_wr) abort_with("receive queue overrun");
  if (pair.broken) pair.complete(work->wr_id, IBV_WC_WR_FLUSH_ERR, IBV_WC_RECV, 0);
  else pair.receives.push_back({work->wr_id, *work->sg_list});
  work_posted.notify_one();
  return 0;
}

int poll_queue(ibv_cq *cq, int count_max, ibv_wc *entries) {
  std::lock_guard<std::mutex> lock(fabric_mutex);
  auto &queue = *static_cast<Queue *>(cq);
  if (queue.fails_poll) return -EINVAL;
  int count = 0;
  for (; count < count_max && !queue.done.empty(); count++) {
    entries[count] = queue.done.front();
    queue.done.pop_front();
    if (entries[count].opcode != IBV_WC_SEND) continue;
    for (Pair *pair : pairs) {
      auto &occupied = pair->occupied;
      if (pair->qp_num != entries[count].qp_num) continue;
      const auto position = std::find(occupied.begin(), occupied.end(), entries[count].wr_id);
      if (position != occupied.end()) occupied.erase(occupied.begin(), position + 1);
    }
  }
  return count;
}

int arm_queue(ibv_cq *cq, int) {
  std::lock_guard<std::mutex> lock(fabric_mutex);
  if (should_fail()) return EIO;
  auto &queue = *static_cast<Queue *>(cq);
  queue.armed = true;
  return 0;
}

template <typename T>
T *track(T *object) {
  live_objects += 1;
  return object;
}

template <typename T>
int destroy(T *object) {
  live_objects -= 1;
  delete object;
  return 0;
}

}  // namespace

#include "fake-device.h"
#include "fake-manager.h"

extern "C" {

/** Makes the nth call from now fail, once. */
void fake_fail_after(int calls) {
  std::lock_guard<std::mutex> lock(fabric_mutex);
  calls_until_failure = calls;
}
/** Whether the injected failure has occurred. */
bool fake_has_failed() {
  std::lock_guard<std::mutex> lock(fabric_mutex);
  return calls_until_failure == 0;
}
int fake_objects() {
  std::lock_guard<std::mutex> lock(fabric_mutex);
  return live_objects;
}
int fake_receivers_not_ready() {
  std::lock_guard<std::mutex> lock(fabric_mutex);
  return receivers_not_ready;
}

/** Breaks all completion queues, which report it in an event or else when they are polled. */
void fake_fail_queues(bool has_event) {
  std::lock_guard<std::mutex> lock(fabric_mutex);
  for (Queue *queue : live_queues) {
    queue->is_in_error = true;
    queue->fails_poll = !has_event;
    if (has_event) post_async_event(queue->context, IBV_EVENT_CQ_ERR, queue);
    else signal_once(queue->channel->fd);
  }
}
/** Breaks all completion queues, and reports one failure of the device. */
void fake_fail_device() {
  std::lock_guard<std::mutex> lock(fabric_mutex);
  for (Queue *queue : live_queues) queue->is_in_error = true;
  post_async_event(current_device, IBV_EVENT_DEVICE_FATAL, nullptr);
}

int ibv_get_async_event(ibv_context *context, ibv_async_event *event) {
  while (take_signal(context->async_fd)) {
    std::lock_guard<std::mutex> lock(fabric_mutex);
    auto &waiting = static_cast<Device *>(context)->async_events;
    // Skip stale signals. Destroying a queue removes its events but does not reset the eventfd.
    if (waiting.empty()) continue;
    *event = waiting.front();
    waiting.pop_front();
    if (event->element.cq != nullptr) static_cast<Queue *>(event->element.cq)->unacknowledged += 1;
    return 0;
  }
  return -1;
}
void ibv_ack_async_event(ibv_async_event *event) {
  std::lock_guard<std::mutex> lock(fabric_mutex);
  if (event->element.cq != nullptr) static_cast<Queue *>(event->element.cq)->unacknowledged -= 1;
}

int ibv_fork_init() {
  std::lock_guard<std::mutex> lock(fabric_mutex);
  is_fork_protected = true;
  return 0;
}

ibv_pd *ibv_alloc_pd(ibv_context *context) {
  std::lock_guard<std::mutex> lock(fabric_mutex);
  if (is_removed(context) || should_fail()) return nullptr;
  auto *domain = track(new ibv_pd{});
  domain->context = context;
  return domain;
}
int ibv_dealloc_pd(ibv_pd *domain) {
  std::lock_guard<std::mutex> lock(fabric_mutex);
  return destroy_on(domain->context, domain);
}
ibv_mr *ibv_reg_mr(ibv_pd *domain, void *memory, size_t length, int access) {
  std::lock_guard<std::mutex> lock(fabric_mutex);
  if (access != IBV_ACCESS_LOCAL_WRITE) abort_with("memory registered with remote access");
  if (is_removed(domain->context) || should_fail(ENOMEM) || is_missing("memory", ENOMEM))
    return nullptr;
  if (!is_fork_protected) abort_with("memory registered before ibv_fork_init, which would fail");
  const size_t pinned_bytes = try_pin(length);
  if (pinned_bytes == 0) return nullptr;
  auto *region = track(new Region{});
  region->pinned_bytes = pinned_bytes;
  region->context = domain->context;
  region->pd = domain;
  region->addr = memory;
  region->length = length;
  return region;
}
int ibv_dereg_mr(ibv_mr *base) {
  std::lock_guard<std::mutex> lock(fabric_mutex);
  auto *region = static_cast<Region *>(base);
  pinned_total -= region->pinned_bytes;
  return destroy_on(region->context, region);
}
ibv_comp_channel *ibv_create_comp_channel(ibv_context *context) {
  std::lock_guard<std::mutex> lock(fabric_mutex);
  if (is_removed(context) || should_fail()) return nullptr;
  auto *channel = track(new CompletionChannel{});
  channel->context = context;
  channel->fd = eventfd(0, EFD_SEMAPHORE);
  return channel;
}
int ibv_destroy_comp_channel(ibv_comp_channel *base) {
  std::lock_guard<std::mutex> lock(fabric_mutex);
  auto *channel = static_cast<CompletionChannel *>(base);
  if (channel->refcnt != 0) {
    if (!is_removed(channel->context)) abort_with("completion channel destroyed before its queue");
    // Destroying the queue failed. As in libibverbs, the channel and its descriptor stay open.
    leak(channel);
    return EBUSY;
  }
  ::close(channel->fd);
  return destroy(channel);
}
ibv_cq *ibv_create_cq(ibv_context *context, int entries, void *, ibv_comp_channel *channel, int) {
  std::lock_guard<std::mutex> lock(fabric_mutex);
  if (is_removed(context) || should_fail()) return nullptr;
  const size_t pinned_bytes = try_pin(completion_queue_bytes(entries));
  if (pinned_bytes == 0) return nullptr;
  auto *queue = live_queues.emplace_back(track(new Queue{}));
  queue->pinned_bytes = pinned_bytes;
  queue->context = context;
  queue->channel = channel;
  queue->cqe = entries;
  channel->refcnt += 1;
  static_cast<CompletionChannel *>(channel)->queue = queue;
  return queue;
}
int ibv_destroy_cq(ibv_cq *cq) {
  std::lock_guard<std::mutex> lock(fabric_mutex);
  auto *queue = static_cast<Queue *>(cq);
  if (queue->unacknowledged != 0) abort_with("queue has unacknowledged events; this would hang");
  for (Pair *pair : pairs)
    if (pair->send_cq == cq) abort_with("completion queue destroyed before its queue pairs");
  if (!is_removed(cq->context)) cq->channel->refcnt -= 1;
  pinned_total -= queue->pinned_bytes;
  live_queues.erase(std::find(live_queues.begin(), live_queues.end(), queue));
  auto &events = static_cast<Device *>(cq->context)->async_events;
  const auto is_own = [cq](const ibv_async_event &event) { return event.element.cq == cq; };
  events.erase(std::remove_if(events.begin(), events.end(), is_own), events.end());
  return destroy_on(cq->context, queue);
}
int ibv_get_cq_event(ibv_comp_channel *channel, ibv_cq **queue, void **context) {
  if (!take_signal(channel->fd)) return -1;
  std::lock_guard<std::mutex> lock(fabric_mutex);
  Queue *signaled = static_cast<CompletionChannel *>(channel)->queue;
  signaled->unacknowledged += 1;
  *queue = signaled;
  *context = nullptr;
  return 0;
}
void ibv_ack_cq_events(ibv_cq *cq, unsigned count) {
  std::lock_guard<std::mutex> lock(fabric_mutex);
  static_cast<Queue *>(cq)->unacknowledged -= static_cast<int>(count);
}
int ibv_modify_qp(ibv_qp *, ibv_qp_attr *, int) { return 0; }
const char *ibv_wc_status_str(ibv_wc_status) { return "a status"; }
int ibv_query_device(ibv_context *, ibv_device_attr *attributes) {
  *attributes = {};
  attributes->max_cqe = 32'767;
  attributes->phys_port_cnt = is_host("cable in second port") ? 2 : 1;
  return 0;
}
int ibv_query_port(ibv_context *, uint8_t number, _compat_ibv_port_attr *base) {
  auto *attributes = reinterpret_cast<ibv_port_attr *>(base);
  const bool is_down = is_host("cable") || (is_host("cable in second port") && number == 1);
  attributes->state = is_down ? IBV_PORT_DOWN : IBV_PORT_ACTIVE;
  attributes->link_layer = IBV_LINK_LAYER_ETHERNET;
  attributes->gid_tbl_len = 4;
  return 0;
}
int ibv_query_gid(ibv_context *, uint8_t, int position, ibv_gid *entry) {
  // As on RoCE: a link-local entry, then the address once per RoCE version.
  const char *table[] = {"fe80::1", "::ffff:127.0.0.1", "::ffff:127.0.0.1", "::"};
  return inet_pton(AF_INET6, table[position], entry->raw) == 1 ? 0 : -1;
}
ibv_device **ibv_get_device_list(int *count) {
  if (is_missing("uverbs", ENOSYS)) return nullptr;
  std::lock_guard<std::mutex> lock(fabric_mutex);
  auto **list = new ibv_device *[3]{};
  *count = 0;
  if (is_host("forbidden second device")) list[(*count)++] = &forbidden_model;
  if (!is_host("device") && !is_unplugged) list[(*count)++] = selected_model();
  return list;
}
void ibv_free_device_list(ibv_device **list) { delete[] list; }
const char *ibv_get_device_name(ibv_device *model) { return model->name; }
ibv_context *ibv_open_device(ibv_device *model) {
  std::lock_guard<std::mutex> lock(fabric_mutex);
  errno = EACCES;
  return is_host("permission") || model == &forbidden_model ? nullptr : open_device();
}
int ibv_close_device(ibv_context *context) {
  std::lock_guard<std::mutex> lock(fabric_mutex);
  close_device(context);
  return 0;
}

}  // extern "C"
